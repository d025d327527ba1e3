"""The same values mean the same in a clone, and in the chart that the release workflow packages."""

import re
import subprocess
from pathlib import Path
from typing import Any, NamedTuple

import pytest
import yaml

from chartproof import Chart, Release, RenderOptions, ValuesError, load_values, render
from chartproof.chart.rendering.pinning import FIXED, render_pinned
from chartproof.chart.values import merge
from chartproof.paths import dig
from devcluster import CHART
from tests.chart.support.parents import with_aliases
from tests.chartproof.ci.release_job import VERSION, package_release
from tests.support.command_line import runner
from tests.support.default_images import default_image
from tests.support.helm import HELMS, Helm
from tests.support.reconciler_pod import pod_spec

REGISTRY = "ghcr.io/acme/mq"
OURS = f"{REGISTRY}/rabbitmq-workers"
DIGEST = "sha256:" + "ab" * 32
PINNED = f"{OURS}:{VERSION}@{DIGEST}"
TAG_URL = f"https://example.com/acme/mq/blob/rabbitmq-workers-{VERSION}/"

NEXT_VERSION = re.sub(r"\d+$", lambda patch: str(int(patch[0]) + 1), VERSION)
NEXT_DIGEST = "sha256:" + "cd" * 32
USERS_DIGEST = "sha256:" + "ef" * 32

PYTHON = default_image("python")
PYTHON_TAG = PYTHON.rpartition(":")[2]
BROKER_TAG = default_image("rabbitmq").rpartition(":")[2]
MIRROR = {"global": {"imageRegistry": "m.example"}}


def unpacked_release(folder: Path, digest: str, version: str) -> Chart:
    archive = package_release(folder / "checkout", REGISTRY, digest, version)
    subprocess.run(["tar", "-xzf", archive], cwd=folder, check=True)
    return Chart.load(folder / "rabbitmq-workers")


@pytest.fixture(scope="module")
def published(tmp_path_factory: pytest.TempPathFactory) -> Chart:
    return unpacked_release(tmp_path_factory.mktemp("published"), DIGEST, VERSION)


@pytest.fixture(scope="module")
def patch_release(tmp_path_factory: pytest.TempPathFactory) -> Chart:
    return unpacked_release(tmp_path_factory.mktemp("patch"), NEXT_DIGEST, NEXT_VERSION)


def image(section: str = "workerDefaults", **fields: str | None) -> dict[str, Any]:
    """Return values that set these fields of a section's image."""
    return {section: {"image": fields}}


def image_of(release: Release, component: str) -> str:
    return str(pod_spec(release, component)["containers"][0]["image"])


class Row(NamedTuple):
    """Values, and the image that a component must run. `published` is set only if it differs."""

    values: dict[str, Any]
    clone: str
    published: str = ""
    component: str = "consumer"


SHOP = image(repository="harbor.example/shop", tag="v1")
ROWS = {
    "nothing": Row({}, PYTHON, PINNED),
    "always pulled": Row(image(pullPolicy="Always"), PYTHON, PINNED),
    "mirror": Row(
        MIRROR, PYTHON.replace("docker.io", "m.example"), PINNED.replace("ghcr.io", "m.example")
    ),
    "tag": Row(image(tag="0.4.0"), "rabbitmq-workers:0.4.0", f"{OURS}:0.4.0"),
    "never pulled": Row(
        image(pullPolicy="Never"), f"rabbitmq-workers:{VERSION}", f"{OURS}:{VERSION}"
    ),
    "digest": Row(
        image(digest=USERS_DIGEST),
        f"rabbitmq-workers:{VERSION}@{USERS_DIGEST}",
        f"{OURS}:{VERSION}@{USERS_DIGEST}",
    ),
    "empty registry": Row(image(registry=""), PYTHON),
    "local build": Row(image(registry="", tag="dev", pullPolicy="Never"), "rabbitmq-workers:dev"),
    "registry": Row(image(registry="harbor.example"), f"harbor.example/rabbitmq-workers:{VERSION}"),
    "copy of our image": Row(
        image(registry="harbor.example", tag="v1", digest=DIGEST),
        f"harbor.example/rabbitmq-workers:v1@{DIGEST}",
    ),
    "full name": Row(SHOP, "harbor.example/shop:v1"),
    "full name, mirror": Row(SHOP | MIRROR, "m.example/shop:v1"),
    "Docker Hub": Row(image(repository="acme/shop", tag="v1"), "acme/shop:v1"),
    "port": Row(image(repository="localhost:5000/shop", tag="v1"), "localhost:5000/shop:v1"),
    "consumer's local build": Row(
        image("consumer", repository="rabbitmq-workers", tag="dev", pullPolicy="Never"),
        "rabbitmq-workers:dev",
    ),
    "broker, full name": Row(
        image("broker", repository="harbor.example/mq/rabbitmq"),
        f"harbor.example/mq/rabbitmq:{BROKER_TAG}",
        component="broker",
    ),
    "broker, localhost": Row(
        image("broker", repository="localhost/rabbitmq"),
        f"localhost/rabbitmq:{BROKER_TAG}",
        component="broker",
    ),
    "broker, dot in the path": Row(
        image("broker", repository="acme/rabbit.mq"),
        f"docker.io/acme/rabbit.mq:{BROKER_TAG}",
        component="broker",
    ),
    "broker, proxy": Row(
        image("broker", registry="proxy.example", repository="docker.io/library/rabbitmq"),
        f"proxy.example/docker.io/library/rabbitmq:{BROKER_TAG}",
        component="broker",
    ),
    "broker, already on the mirror": Row(
        image("broker", repository="m.example/mq/rabbitmq") | MIRROR,
        f"m.example/mq/rabbitmq:{BROKER_TAG}",
        component="broker",
    ),
    "broker, null registry": Row(
        image("broker", registry=None, repository="acme/rabbitmq"),
        f"acme/rabbitmq:{BROKER_TAG}",
        component="broker",
    ),
    "broker, null registry, mirror": Row(
        image("broker", registry=None) | MIRROR,
        f"m.example/library/rabbitmq:{BROKER_TAG}",
        component="broker",
    ),
    "reconciler, null registry": Row(
        image("reconciler", registry=None, repository="harbor.example/python"),
        f"harbor.example/python:{PYTHON_TAG}",
        component="reconciler",
    ),
    "reconciler, full name": Row(
        image("reconciler", repository="harbor:5000/base/python"),
        f"harbor:5000/base/python:{PYTHON_TAG}",
        component="reconciler",
    ),
}


@pytest.mark.parametrize("row", ROWS.values(), ids=ROWS)
def test_clone_runs_the_image_that_the_values_name(chart: Chart, row: Row) -> None:
    assert image_of(render(chart, row.values), row.component) == row.clone


@pytest.mark.parametrize("row", ROWS.values(), ids=ROWS)
def test_published_chart_runs_the_image_that_the_values_name(published: Chart, row: Row) -> None:
    assert image_of(render(published, row.values), row.component) == (row.published or row.clone)


@pytest.mark.parametrize("repository", ["harbor.example/shop:v1", "shop:5000", f"shop@{DIGEST}"])
def test_repository_with_a_tag_or_digest_is_refused_with_advice(
    chart: Chart, published: Chart, repository: str
) -> None:
    for each in (chart, published):
        with pytest.raises(ValuesError, match=r"consumer\.image\.repository: .* in `tag`"):
            render(each, image("consumer", repository=repository, tag="v1"))


def test_published_chart_has_the_default_values_of_the_clone(published: Chart) -> None:
    assert load_values([published.path / "values.yaml"]) == load_values([CHART / "values.yaml"])


@pytest.mark.parametrize(
    ("edits", "expected"),
    [({}, f"{OURS}:{NEXT_VERSION}@{NEXT_DIGEST}"), (SHOP, "harbor.example/shop:v1")],
    ids=["our image", "own image"],
)
def test_upgrade_with_a_copy_of_the_old_defaults_keeps_nothing_of_the_old_release(
    published: Chart, patch_release: Chart, edits: dict[str, Any], expected: str
) -> None:
    old_defaults = published.path / "values.yaml"
    values = load_values([old_defaults], ["monitoring.prometheusRule.enabled=true"], edits)

    release = render(patch_release, values)

    assert image_of(release, "consumer") == expected
    assert DIGEST not in str(release)
    alerts_page = f"{TAG_URL.replace(VERSION, NEXT_VERSION)}docs/operations/alerts.md"
    assert set(re.findall('runbook_url: "(.*)#', str(release))) == {alerts_page}


# The row that each alias of the subchart gets.
ALIASES = {"orders": ROWS["nothing"], "mails": ROWS["full name"], "jobs": ROWS["empty registry"]}


def test_each_aliased_subchart_runs_the_image_that_its_values_name(
    published: Chart, tmp_path: Path
) -> None:
    parent = with_aliases(published, tmp_path, *ALIASES)

    release = render(parent, {alias: row.values for alias, row in ALIASES.items()})

    for alias, row in ALIASES.items():
        pod = release.get("Deployment", f"{alias}-consumer").body["spec"]["template"]["spec"]
        assert pod["containers"][0]["image"] == (row.published or row.clone), alias


@pytest.mark.needs("helm3", "helm4")
@pytest.mark.parametrize("version", HELMS)
def test_real_helm_tells_a_null_registry_from_an_empty_one(
    published: Chart, tmp_path: Path, version: str
) -> None:
    """Helm's versions differ in where they keep a null, especially in subcharts."""
    helm = Helm(HELMS[version], tmp_path)
    parent = with_aliases(published, tmp_path / "shop", "mq")
    copied_defaults = Row(load_values([published.path / "values.yaml"]), PYTHON, PINNED)
    file = tmp_path / "values.yaml"

    for row in (*ALIASES.values(), copied_defaults):
        for chart, values in ((published, row.values), (parent, {"mq": row.values})):
            file.write_text(yaml.safe_dump(values))
            manifests = helm("template", chart.path, "--values", file)
            found = re.findall(r'- name: "?consumer"?\n +image: "(.*)"', manifests)
            assert found == [row.published or row.clone]


def test_diff_accepts_a_published_patch_release(
    published: Chart,
    patch_release: Chart,
    monkeypatch: pytest.MonkeyPatch,
    capsys: pytest.CaptureFixture[str],
) -> None:
    diff = runner(monkeypatch, capsys, "diff")

    # Without --case, diff would also search for values that reach each changed link.
    result = diff(published.path, patch_release.path, "--strict", "--case=defaults")

    assert result.code == 0, result.out + result.err
    assert "verdict: patch" in result.out


def lines_without_links(chart: Chart, values: dict[str, Any]) -> list[str]:
    """Render manifests and notes, with paths in place of the links to the docs.

    The reconciler's code has such links, so hide its checksum.
    """
    release = render_pinned(chart, values, RenderOptions(), FIXED)
    text = f"{release}{release.notes}".replace(TAG_URL, "")
    return re.sub("checksum/code: .*", "checksum/code", text).splitlines()


@pytest.mark.parametrize(
    "file",
    sorted([*CHART.glob("ci/*.yaml"), *CHART.glob("profiles/*.yaml")]),
    ids=lambda file: file.name,
)
def test_published_chart_differs_from_the_clone_only_in_its_default_image_and_links(
    chart: Chart, published: Chart, file: Path
) -> None:
    values = for_clone = load_values([file])
    if not dig(values, "workerDefaults", "image"):
        for_clone = merge(values, image(registry=REGISTRY, digest=DIGEST))

    assert lines_without_links(published, values) == lines_without_links(chart, for_clone)
