"""Snapshots shorten a downloaded chart's files and version labels, and hide nothing else."""

import shutil
from collections.abc import Mapping
from pathlib import Path

import pytest

from chartproof.chart.helm.archive import pack_files
from tests.support.clones import commit
from tests.support.command_line import Run, runner
from tests.support.inline import CHART_YAML, write_chart

SCRIPT = "echo line\n" * 100
GET = '.Files.Get "run.sh"'
HEAD = "kind: Job\nmetadata:\n  name: web\n"
LABELS = """\
  labels:
    helm.sh/chart: {{ .Chart.Name }}-{{ .Chart.Version | replace "+" "_" }}
    chart: {{ .Chart.Name }}-{{ .Chart.Version | replace "+" "_" }}
    app.kubernetes.io/version: {{ quote .Chart.AppVersion }}
"""


def part(
    body: str, version: str = "1.0.0", app: str = "7.0", script: str = SCRIPT
) -> dict[str, str]:
    """Return the files of the chart `part`, whose only object ends with `body`."""
    return {
        "Chart.yaml": f"apiVersion: v2\nname: part\nversion: {version}\nappVersion: '{app}'",
        "templates/job.yaml": HEAD + body,
        "run.sh": script,
    }


def argument(expression: str) -> str:
    return f"spec:\n  args:\n    - {{{{ {expression} | toJson }}}}\n"


def depend(fields: str, chart_type: str = "application") -> None:
    dependency = f"dependencies: [{{name: part, version: '>=0.0.0-0', {fields}}}]"
    Path("shop/Chart.yaml").write_text(f"{CHART_YAML}type: {chart_type}\n{dependency}")


def download(files: Mapping[str, str]) -> None:
    archive = pack_files((f"part/{name}", text.encode()) for name, text in files.items())
    Path("shop/charts/part-1.0.0.tgz").write_bytes(archive)


def configure(setting: str) -> None:
    with Path("shop/chartproof.yaml").open("a") as file:
        print(setting, file=file)


def stored(test: Run) -> str:
    """Update the snapshots, and return the Job's snapshot."""
    result = test("--update")
    assert result.code == 0, result
    return Path("tests/shop/snapshots/default/web-job.yaml").read_text()


@pytest.fixture
def run(tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]) -> Run:
    """Run `chartproof test` on `shop`, a wrapper chart around the published chart `part`."""
    monkeypatch.chdir(tmp_path)
    Path("shop/charts").mkdir(parents=True)
    depend("repository: 'https://charts.example.com'")
    return runner(monkeypatch, capsys, "test", "shop")


@pytest.fixture(params=["wrapper chart", "values folder"])
def test(request: pytest.FixtureRequest, run: Run) -> Run:
    """Run `chartproof test` on each kind of folder that can use a published chart."""
    if request.param == "values folder":
        depend("repository: 'https://charts.example.com'", "library")
        configure("chart: part")
    return run


@pytest.mark.parametrize("pipeline", ["", "| trim", "| b64enc", "| trim | b64enc"])
def test_long_copy_is_one_line_that_changes_with_the_file(test: Run, pipeline: str) -> None:
    download(part(argument(GET + pipeline)))
    assert "run.sh sha256:" in stored(test).splitlines()[-1]

    download(part(argument(GET + pipeline), script=SCRIPT + "rm data"))

    assert test().code == 1


@pytest.mark.parametrize("pipeline", ["| trim", "| b64enc", '| print " "'])
def test_other_rendering_of_the_same_file_fails(test: Run, pipeline: str) -> None:
    download(part(argument(GET)))
    stored(test)
    download(part(argument(GET + pipeline)))

    assert test().code == 1


@pytest.mark.parametrize(
    "files",
    [
        part(argument(GET), script=SCRIPT[:999]),
        part(argument(f"tpl ({GET}) ."), script=SCRIPT + "{{ .Release.Name }}"),
        part(argument(f'print ({GET}) "more"')),
    ],
    ids=["short", "filled in", "extended"],
)
def test_text_that_is_no_long_copy_stays(test: Run, files: dict[str, str]) -> None:
    download(files)
    assert stored(test).count("echo line") == 100


def test_masked_copy_leaves_no_checksum(test: Run) -> None:
    download(part(argument(GET)))
    configure("masks: [{object: Job/web, paths: [/spec/args/0]}]")

    assert stored(test).endswith("- '<masked>'\n")


@pytest.mark.parametrize(
    ("version", "app"), [("1.1.0", "7.1"), ("1.1.0-rc.1+build", "v8"), ("2.0.0", "2.0.0")]
)
def test_new_version_in_an_objects_labels_passes(test: Run, version: str, app: str) -> None:
    download(part(LABELS))
    assert "helm.sh/chart: 'part-<version>'" in stored(test)
    download(part(LABELS, version, app))

    assert test().code == 0


def test_chart_version_in_the_app_version_label_is_replaced(test: Run) -> None:
    download(part(LABELS.replace("AppVersion", "Version")))
    assert "app.kubernetes.io/version: '<version>'" in stored(test)


@pytest.mark.parametrize(
    "body",
    [
        "spec: {template: {metadata: {labels: {chart: part-{{ .Chart.Version }} }}}}",
        "spec: {selector: {matchLabels: {chart: part-{{ .Chart.Version }} }}}",
        "spec: {image: 'web:{{ .Chart.AppVersion }}'}",
        "  annotations: {chart: part-{{ .Chart.Version }} }",
        "  labels: {version: {{ .Chart.Version }} }",
    ],
)
def test_new_version_anywhere_else_fails(test: Run, body: str) -> None:
    download(part(body))
    stored(test)
    download(part(body, "1.1.0", "7.1"))

    assert test().code == 1


OTHER_LABELS = {
    "plus sign": part(LABELS.replace('| replace "+" "_"', ""), "1.1.0+build"),
    "too long with the name": part(LABELS, "1.1.0-" + "a" * 55),
    "invalid app version": part(LABELS, app="7.1 beta"),
    "empty app version": part(LABELS, app=""),
    "number": part(LABELS.replace("quote", "")),
    "other name": part(LABELS.replace(".Chart.Name", "`other`")),
    "other version": part(LABELS.replace(".Chart.Version", "`11.0.0`")),
    "forgotten version": part(LABELS.replace(".Chart.Version", "`1.0.0`"), "1.1.0"),
}


@pytest.mark.parametrize("name", OTHER_LABELS)
def test_label_that_is_invalid_or_not_the_charts_version_fails(test: Run, name: str) -> None:
    download(part(LABELS))
    stored(test)
    download(OTHER_LABELS[name])

    assert "@ metadata.labels" in test().out


def test_versions_stay_without_pin_version_and_copies_are_still_short(test: Run) -> None:
    download(part(LABELS + argument(GET)))
    configure("snapshots: {pinVersion: false}")

    snapshot = stored(test)

    assert "chart: part-1.0.0" in snapshot
    assert "version: '7.0'" in snapshot
    assert "echo line" not in snapshot


def test_subchart_of_a_downloaded_chart_is_shortened_by_its_own_version(test: Run) -> None:
    inner = part(LABELS + argument(GET), "3.0.0", "9")
    inner["Chart.yaml"] = inner["Chart.yaml"].replace("part", "inner")
    files = {f"charts/inner/{name}": text for name, text in inner.items()}
    alias = "\ndependencies: [{name: inner, version: 3.0.0, alias: cache}]"
    download({"Chart.yaml": part("")["Chart.yaml"] + alias, **files})

    snapshot = stored(test)

    assert "cache-<version>" in snapshot
    assert "charts/inner/run.sh sha256:" in snapshot


@pytest.mark.parametrize(
    ("folder", "repository"),
    [("part", "file://../part"), ("shop/charts/part", ""), ("shop/charts/other-name", "")],
)
def test_file_stays_readable_once_the_subchart_is_the_maintainers_own(
    run: Run, folder: str, repository: str
) -> None:
    download(part(argument(GET)))
    assert "echo line" not in stored(run)

    shutil.rmtree("shop/charts")
    write_chart(Path(folder), part(argument(GET)))
    depend(f"repository: '{repository}'")
    commit(Path.cwd())

    assert "echo line" in stored(run)


def test_packed_copy_of_a_local_dependency_is_no_download(run: Run) -> None:
    depend("repository: 'file://../elsewhere'")
    download(part(argument(GET)))

    assert "echo line" in stored(run)


def test_wrappers_own_file_and_label_stay_even_if_the_download_has_the_same(
    run: Run,
) -> None:
    download({**part(""), "templates/job.yaml": ""})
    own = part("  labels: {chart: part-1.0.0}\n" + argument(GET))
    write_chart(Path("shop"), {**own, "Chart.yaml": Path("shop/Chart.yaml").read_text()})

    snapshot = stored(run)

    assert "echo line" in snapshot
    assert "chart: part-1.0.0" in snapshot


def test_download_is_shortened_if_the_wrapper_has_the_same_name(run: Run) -> None:
    metadata = Path("shop/Chart.yaml")
    metadata.write_text(metadata.read_text().replace("shop", "part"))
    download(part(argument(GET)))

    assert "<charts/part/run.sh sha256:" in stored(run)
