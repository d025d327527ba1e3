"""Loading a chart, and the errors for invalid files, which name the line."""

import shutil
from pathlib import Path

import pytest

from chartproof import Chart
from chartproof.chart.rendering.render import render
from chartproof.errors import InputError
from chartproof.yamlio import read_text
from tests.support.charts import CHARTS, chart
from tests.support.inline import write_chart


def test_chart_exposes_name_version_values_and_schema() -> None:
    strict = chart("strict-schema")
    assert (strict.name, strict.version) == ("strict-schema", "0.1.0")
    assert strict.values["broker"]["replicas"] == 1
    assert strict.schema is not None
    assert strict.schema["additionalProperties"] is False
    assert chart("notes").schema is None


def test_packed_chart_renders_like_its_folder(tmp_path: Path) -> None:
    folder = chart("subcharts-by-condition")
    packed = tmp_path / "packed.tgz"
    packed.write_bytes(folder.archive)
    assert str(render(Chart.load(packed))) == str(render(folder))


def test_values_files_in_ci_are_cases_sorted_by_name() -> None:
    cases = chart("cases").cases()
    assert [(case.name, case.values) for case in cases] == [
        ("one", {"kept": "one"}),
        ("two", {"kept": "two"}),
    ]


def test_unknown_case_is_reported_with_a_suggestion() -> None:
    with pytest.raises(InputError, match=r"cases/ci: no case 'tow', did you mean two\?$"):
        chart("cases").case("tow")
    with pytest.raises(InputError, match=r"notes/ci: no case 'any', it has defaults$"):
        chart("notes").case("any")


def test_path_that_is_not_a_chart_is_refused(tmp_path: Path) -> None:
    with pytest.raises(InputError, match=r"nowhere: no such chart folder$"):
        Chart.load(tmp_path / "nowhere")
    with pytest.raises(InputError, match=r"not a chart, it has no Chart\.yaml$"):
        Chart.load(tmp_path)
    (tmp_path / "chart.tgz").write_text("no archive")
    with pytest.raises(InputError, match=r"chart\.tgz: "):
        Chart.load(tmp_path / "chart.tgz")


@pytest.mark.parametrize(
    ("file", "text", "expected"),
    [
        ("values.yaml", "a: 1\nb: c: d\n", "2:5: mapping values are not allowed in this context"),
        ("Chart.yaml", "name: {\n", "1:8: did not find expected node content"),
    ],
)
def test_chart_with_broken_yaml_is_reported_by_line_and_column(
    tmp_path: Path, file: str, text: str, expected: str
) -> None:
    broken = shutil.copytree(CHARTS / "notes", tmp_path / "chart")
    (broken / file).write_text(text)
    with pytest.raises(InputError) as caught:
        Chart.load(broken)
    assert str(caught.value).startswith(f"{broken / file}:{expected}\n")


def test_chart_without_a_version_is_refused(tmp_path: Path) -> None:
    (tmp_path / "Chart.yaml").write_text("apiVersion: v2\nname: unversioned\n")
    with pytest.raises(InputError, match=r"chart\.metadata\.version is required"):
        Chart.load(tmp_path)


def test_dependency_absent_from_charts_is_reported_as_missing(tmp_path: Path) -> None:
    lacking = shutil.copytree(CHARTS / "library-chart", tmp_path / "chart")
    shutil.rmtree(lacking / "charts")
    with pytest.raises(InputError) as caught:
        render(Chart.load(lacking))
    assert str(caught.value) == (
        f"{lacking}/charts: lacks library, which Chart.yaml depends on: "
        f"run `chartproof dependencies {lacking}`"
    )


def test_aliased_subchart_file_is_located_in_the_subchart_folder() -> None:
    aliased = Chart.load(CHARTS / "valid-clinic")
    located = aliased.locate("clinic/charts/visits/templates/all.yaml")
    assert located == aliased.path / "charts/ledger/templates/all.yaml"
    assert located.is_file()


@pytest.mark.parametrize(
    ("name", "content", "expected"),
    [
        ("values.yaml", b"a: caf\xe9", r"odd/values\.yaml: not UTF-8 text"),
        (".helmignore", b"a\n**/b", r"odd/\.helmignore:2: double-star"),
    ],
)
def test_load_error_names_the_unreadable_file(
    tmp_path: Path, name: str, content: bytes, expected: str
) -> None:
    write_chart(tmp_path / "odd", {})
    (tmp_path / "odd" / name).write_bytes(content)
    with pytest.raises(InputError, match=expected):
        Chart.load(tmp_path / "odd")


@pytest.mark.parametrize(
    ("file", "depth"),
    [
        ("values.yaml", 20_000),  # Helm's limit is 10,000.
        ("values.schema.json", 5000),
    ],
)
def test_excessive_nesting_is_refused_with_the_file_name(
    tmp_path: Path, file: str, depth: int
) -> None:
    nested = '{"a":' * depth + "1" + "}" * depth

    with pytest.raises(InputError, match=rf"{file}.* nest"):
        assert write_chart(tmp_path / "odd", {file: nested}).values


def test_byte_order_mark_is_not_part_of_the_first_comment(tmp_path: Path) -> None:
    marked = write_chart(tmp_path, {"values.yaml": "\ufeff# -- first"})
    assert marked.files["shop/values.yaml"] == read_text(tmp_path / "values.yaml") == "# -- first"
