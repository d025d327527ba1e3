"""Subchart values in the tables, and READMEs without tables."""

from pathlib import Path

import pytest

from chartproof.docs import document, uses_tables
from chartproof.docs.page import BEGIN, END
from chartproof.errors import InputError
from tests.support.inline import write_chart

PARENT = """\
apiVersion: v2
name: shop
version: 0.1.0
dependencies: [{name: redis, alias: cache, version: 1.0.0}]
"""
REDIS_VALUES = """\
global:
  # -- Registry of all images
  registry: ""
# -- Port of Redis
port: 6379
# -- Number of pods
replicas: 1
# -- Requests and limits
resources: {requests: {cpu: 1}}
undocumented: 1
"""
SUBCHARTS = {
    "charts/redis/Chart.yaml": "{apiVersion: v2, name: redis, version: 1.0.0}",
    "charts/redis/values.yaml": REDIS_VALUES,
    "charts/redis/charts/exporter/Chart.yaml": "{apiVersion: v2, name: exporter, version: 1.0.0}",
    "charts/redis/charts/exporter/values.yaml": "# -- Seconds between scrapes\ninterval: 30\n",
}
VALUES = """\
global: {registry: example.com}
cache:
  port: 7000
  # -- Our own words
  replicas: 2
  resources: {limits: {cpu: 2}}
  exporter: {interval: 5}
  typo: 1
"""


def readme(folder: Path, values: str, *markers: str) -> str:
    """Return the generated README of a chart with a table for each marker."""
    page = "".join(f"<!-- chartproof:values {marker} -->\n{END}\n" for marker in markers)
    files = {"Chart.yaml": PARENT, "values.yaml": values, "README.md": page}
    write_chart(folder, {**SUBCHARTS, **files})
    (edit,) = document(folder).edits
    return edit.new


def test_value_without_comment_gets_the_description_of_the_subchart(tmp_path: Path) -> None:
    write_chart(tmp_path, {**SUBCHARTS, "Chart.yaml": PARENT, "values.yaml": VALUES})
    documentation = document(tmp_path)
    assert {value.name: value.description for value in documentation.values} == {
        "global.registry": "Registry of all images",
        "cache.port": "Port of Redis",
        "cache.replicas": "Our own words",
        "cache.resources.limits.cpu": "Requests and limits",
        "cache.exporter.interval": "Seconds between scrapes",
        "cache.typo": "",
    }
    assert documentation.warnings == [f"{tmp_path}/values.yaml:8: cache.typo has no description"]


def test_subchart_values_are_listed_only_on_request(tmp_path: Path) -> None:
    assert "cache.undocumented" not in readme(tmp_path, VALUES, "")
    page = readme(tmp_path, VALUES, "+subcharts")
    assert "`cache.undocumented` | int | `1` |" in page
    assert '`cache.resources` | object | `{"requests":{"cpu":1},"limits":{"cpu":2}}`' in page
    assert page.count("`cache.port`") == 1


def test_marker_with_a_path_gives_a_subchart_its_own_table(tmp_path: Path) -> None:
    own, subchart, _ = readme(tmp_path, "name: a\n", "", "cache +subcharts").split(END)
    assert "`name`" in own
    assert "cache" not in own
    assert "`cache.exporter.interval` | int | `30` | Seconds between scrapes |" in subchart


def test_listing_a_missing_subchart_is_an_error(tmp_path: Path) -> None:
    page = f"<!-- chartproof:values +subcharts -->\n{END}\n"
    write_chart(tmp_path, {"Chart.yaml": PARENT, "README.md": page})
    with pytest.raises(InputError, match=r"README.md:1: .* lacks redis; run `helm dependency"):
        document(tmp_path)


@pytest.mark.parametrize(
    ("content", "expected"),
    [
        (None, False),
        (b"## Values\n\n| Key |\n", False),
        (b"\xff", False),
        (f"```\n{BEGIN}\n{END}\n```\n".encode(), False),
        (f"{BEGIN}\n{END}\n".encode(), True),
    ],
)
def test_chart_uses_tables_only_if_its_readme_has_markers(
    tmp_path: Path, content: bytes | None, expected: bool
) -> None:
    if content is not None:
        (tmp_path / "README.md").write_bytes(content)
    assert uses_tables(tmp_path) is expected
