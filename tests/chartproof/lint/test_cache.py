"""The lint cache: it returns the same results, and any change of its inputs invalidates it."""

import json
import os
import shutil
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from unittest.mock import DEFAULT, Mock

import pytest

from chartproof.chart import helm_sdk
from chartproof.lint import cache
from chartproof.lint.run import lint_with_waivers
from tests.support.command_line import Run, runner

pytestmark = pytest.mark.slow

FORMATS = ("text", "json", "sarif", "junit", "github")
CHART_YAML = "apiVersion: v2\nname: shop\nversion: 1.0.0\n"
SERVICE = """\
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-web
spec:
  selector: {app: web}
  ports: [{port: {{ .Values.port }}}]
"""
FILES = {
    "Chart.yaml": CHART_YAML,
    "values.yaml": "port: 80\nunused: 1\n",
    "templates/service.yaml": SERVICE,
    "templates/_helpers.tpl": '{{ define "x" }}x{{ end }}',
    "ci/other-values.yaml": "port: 81\n",
    "files/motd.txt": "Welcome.",
    "charts/part/Chart.yaml": CHART_YAML.replace("shop", "part"),
    "charts/part/templates/none.yaml": "# nothing\n",
    "chartproof.yaml": "waivers: [{rule: helm-lint, reason: an icon is no use here}]\n",
    "../chartproof.yaml": "",
    "../more.yaml": "port: 82\n",
    "../object.yaml": "{apiVersion: v1, kind: Secret, metadata: {name: x}}",
}


def write(name: str, text: str) -> None:
    """Write a file of the chart, which is in the current directory."""
    path = Path("chart", name)
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text)


@pytest.fixture
def linted(monkeypatch: pytest.MonkeyPatch) -> Mock:
    """Count the cache misses."""
    spy = Mock(wraps=lint_with_waivers)
    monkeypatch.setattr(cache, "lint_with_waivers", spy)
    return spy


@pytest.fixture
def run(tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]) -> Run:
    """Make a chart in a folder of its own, with a cache, and return how it is linted."""
    monkeypatch.chdir(tmp_path)
    for name, text in FILES.items():
        write(name, text)
    monkeypatch.setattr(cache, "results", lambda: tmp_path / "results")
    return runner(monkeypatch, capsys, "lint", "chart")


def test_cached_results_are_reported_in_every_format(run: Run, linted: Mock) -> None:
    first = run("--output", "json")
    assert {"waived": "an icon is no use here"}.items() <= json.loads(first.out)[-1].items()
    assert first.code == 1
    cached = [run("--output", written) for written in FORMATS]
    assert linted.call_count == 1
    assert cached == [run("--output", written, "--no-cache") for written in FORMATS]
    assert "chart/templates/service.yaml:6: error" in cached[0].out


def test_editing_any_chart_file_invalidates_the_cache(run: Run, linted: Mock) -> None:
    write("chartproof.yaml", "cases: {more: {values: ../more.yaml, objects: ../object.yaml}}")
    changes = {
        "templates/service.yaml": SERVICE.replace("web", "shop"),
        "templates/new.yaml": "",
        "templates/empty/../_helpers.tpl": '{{ define "y" }}y{{ end }}',
        "values.yaml": "port: 80\nunused: 2\n",
        "ci/new-values.yaml": "port: 83\n",
        "charts/part/templates/none.yaml": "# something else\n",
        "chartproof.yaml": "waivers: [{rule: helm-lint, reason: another}]\n",
        os.fsdecode(b"files/\xff"): "",
    }
    Path("chart/templates/empty").mkdir()
    run()
    for count, (name, text) in enumerate(changes.items(), 2):
        write(name, text)
        changed = run()
        assert linted.call_count == count, name
        assert run() == changed
        assert linted.call_count == count
    Path("chart/templates/new.yaml").rename("chart/templates/newer.yaml")
    assert run() == run("--no-cache")
    assert linted.call_count == count + 1


def test_editing_a_file_outside_the_chart_invalidates_the_cache(run: Run, linted: Mock) -> None:
    write("chartproof.yaml", "cases: {more: {values: ../more.yaml, objects: ../object.yaml}}")
    run("-f", "more.yaml")
    write("../more.yaml", "port: 99\n")
    run("-f", "more.yaml")
    assert linted.call_count == 2
    run()
    write("../object.yaml", FILES["../object.yaml"].replace("name: x", "name: y"))
    run()
    assert linted.call_count == 4


def test_other_options_or_chartproof_version_invalidate_the_cache(
    run: Run, linted: Mock, monkeypatch: pytest.MonkeyPatch
) -> None:
    run()
    options = ("--set=port=90", "--case=other", "--kube-version=1.30", "--release=demo")
    for count, option in enumerate(options, 2):
        assert run(option) == run(option)
        assert linted.call_count == count
    monkeypatch.setattr(cache, "_program_identity", lambda: ["a later one"])
    run()
    assert linted.call_count == count + 1


def test_copy_of_a_chart_does_not_share_its_cache(run: Run, linted: Mock) -> None:
    run()
    shutil.copytree("chart", "copy/chart")
    os.chdir("copy")
    run()
    assert linted.call_count == 2


def test_damaged_cache_file_is_a_miss(run: Run, linted: Mock) -> None:
    first = run()
    (entry,) = Path("results").iterdir()
    entry.write_bytes(entry.read_bytes()[:-9])
    assert run() == first
    assert linted.call_count == 2


def test_input_error_is_not_cached(run: Run) -> None:
    write("chartproof.yaml", "waivers: [{rule: no-such-rule, reason: none}]\n")
    assert [run().code, run().code] == [2, 2]
    assert not Path("results").exists()


def test_chart_edited_during_the_run_is_not_cached(run: Run, linted: Mock) -> None:
    def edit(*_: object, **__: object) -> object:
        write("ci/other-values.yaml", "port: 80\n")
        return DEFAULT

    linted.side_effect = edit
    run()
    assert not Path("results").exists()


def test_new_values_from_a_pipe_invalidate_the_cache(run: Run, linted: Mock) -> None:
    os.mkfifo("pipe")
    for count in (1, 2):
        with ThreadPoolExecutor() as pool:
            pool.submit(Path("pipe").write_text, f"port: {count}\n")
            assert "in 1 case: given values" in run("-f", "pipe").out
        assert linted.call_count == count


def test_archive_is_cached_until_it_changes(run: Run, linted: Mock) -> None:
    for version in ("1.0.0", "2.0.0"):
        helm_sdk.package(Path("chart"), Path("dist"), version, None)
    shutil.rmtree("chart")
    Path("dist/shop-1.0.0.tgz").rename("chart")
    assert run() == run()
    assert linted.call_count == 1
    Path("dist/shop-2.0.0.tgz").rename("chart")
    run()
    assert linted.call_count == 2


@pytest.mark.parametrize("target", ["/dev/zero", "/usr", "."])
def test_helmignored_link_is_not_followed(run: Run, linted: Mock, target: str) -> None:
    write(".helmignore", "one\nother\n")
    before = run()
    for name in ("one", "other"):
        Path("chart", name).symlink_to(target)
    assert run() == before
    assert linted.call_count == 1
