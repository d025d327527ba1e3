"""The exit codes and input errors of `chartproof diff`."""

import json
from collections.abc import Sequence
from pathlib import Path

import pytest

from tests.chartproof.diff.planted import planted
from tests.support.command_line import Run, runner
from tests.support.inline import write_chart


@pytest.fixture
def run(monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]) -> Run:
    """Provide a function that runs `chartproof diff`."""
    return runner(monkeypatch, capsys, "diff")


@pytest.fixture
def charts(tmp_path: Path) -> Sequence[Path]:
    """Write an upgrade whose version bump is too small."""
    upgrade = planted("removed-port")
    return [
        write_chart(tmp_path / side, files).path
        for side, files in (("old", upgrade.old), ("new", upgrade.new))
    ]


def test_too_small_bump_fails_only_with_strict(run: Run, charts: Sequence[Path]) -> None:
    assert run(*charts).code == 0
    strict = run(*charts, "--strict")
    assert (strict.code, strict.out) == (1, planted("removed-port").says)


def test_sufficient_bump_passes_strict(run: Run, charts: Sequence[Path]) -> None:
    chart = charts[1] / "Chart.yaml"
    chart.write_text(chart.read_text().replace("1.1.0", "2.0.0"))
    assert run(*charts, "--strict").code == 0


def test_every_format_has_the_verdict(run: Run, charts: Sequence[Path]) -> None:
    assert json.loads(run(*charts, "--output", "json").out)["level"] == "major"
    assert run(*charts, "-o", "markdown").out.startswith("<!-- chartproof diff shop -->\n### shop")
    assert run(*charts, "-o", "yaml").code == 2


def test_given_values_form_one_case(run: Run, charts: Sequence[Path], tmp_path: Path) -> None:
    values = tmp_path / "mine.yaml"
    values.write_text("a: 1\n")
    shown = run(*charts, "-f", values, "--set", "b=2")
    assert shown.out.startswith("shop 1.0.0 -> 1.1.0, 1 case: given values\n")


def test_defaults_are_rendered_with_the_configured_release(run: Run, tmp_path: Path) -> None:
    service = "apiVersion: v1\nkind: Service\nmetadata: {name: web}"
    template = f'{{{{ if eq .Release.Name "live" }}}}{service}{{{{ end }}}}'
    old = write_chart(tmp_path / "old", {"templates/a.yaml": template})
    new = write_chart(tmp_path / "new", {"chartproof.yaml": "defaults: {release: live}"})
    assert "Service/web" in run(old.path, new.path, "--case", "defaults").out


def test_named_case_is_selected_and_overridden_by_given_values(
    run: Run, charts: Sequence[Path]
) -> None:
    (charts[0] / "ci").mkdir()
    (charts[0] / "ci/ha-values.yaml").write_text("")
    shown = run(*charts, "--case", "ha", "--case", "defaults", "--set", "a=1")
    assert shown.out.startswith("shop 1.0.0 -> 1.1.0, 2 cases: ha, defaults\n")
    wrong = run(*charts, "--case", "haa")
    assert (wrong.code, wrong.err) == (
        2,
        "--case: neither chart has a case 'haa', did you mean ha?\n",
    )


def test_chart_with_missing_subcharts_is_an_input_error(run: Run, charts: Sequence[Path]) -> None:
    chart = charts[1] / "Chart.yaml"
    chart.write_text(chart.read_text() + "dependencies: [{name: paint, version: 1.0.0}]\n")
    ended = run(*charts)
    assert (ended.code, ended.out) == (2, "")
    advice = f"run chartproof dependencies {charts[1]}"
    assert ended.err == f"{charts[1]}/charts: lacks paint: {advice}\n"


def test_invalid_schema_is_an_input_error(run: Run, charts: Sequence[Path]) -> None:
    (charts[1] / "values.schema.json").write_text('{"type": 1}')
    ended = run(*charts)
    assert (ended.code, ended.out) == (2, "")
    expected = "values.schema.json of shop: invalid JSON schema at $.type: 1 is not valid"
    assert ended.err.startswith(f"{charts[1]}: {expected}")


def test_unknown_reference_is_an_input_error(run: Run, charts: Sequence[Path]) -> None:
    ended = run("nowhere", charts[1])
    assert (ended.code, ended.out) == (2, "")
    assert ended.err.startswith("nowhere: no such file or folder; expected a folder, an archive,")


def write_hooks(folder: Path, names: str, event: str = "pre-upgrade", image: str = "a") -> Path:
    """Write a chart with a hook for each word in `names`."""
    pods = {
        f"templates/{name}.yaml": "apiVersion: v1\nkind: Pod\n"
        f"metadata: {{name: {name}, annotations: {{helm.sh/hook: {event}}}}}\n"
        f"spec: {{containers: [{{name: main, image: {image}}}]}}"
        for name in names.split()
    }
    return write_chart(folder, pods).path


def test_hook_with_a_new_checksum_in_its_name_shows_its_changes(run: Run, tmp_path: Path) -> None:
    old = write_hooks(tmp_path / "old", "guard-0123abcd")
    new = write_hooks(tmp_path / "new", "guard-4567abcd", "post-upgrade", "other-image")

    report = run(old, new).out

    assert "no longer runs" not in report
    assert "runs at post-upgrade instead of pre-upgrade" in report
    assert "guard-4567abcd" not in report
    assert "other-image" in report


def test_hook_in_which_only_checksums_change_is_not_reported(run: Run, tmp_path: Path) -> None:
    old = write_hooks(tmp_path / "old", "guard-0123abcd", image="a" * 64)
    new = write_hooks(tmp_path / "new", "guard-4567abcd", image="b" * 64)

    assert json.loads(run(old, new, "--output=json").out)["changes"] == []


@pytest.mark.parametrize(
    ("old", "new", "removed"),
    [
        ("guard-0123abcd", "backup-0123abcd", 1),
        ("guard-1", "guard-2", 1),
        ("guard-0123abcd guard-4567abcd", "guard-4567abcd", 1),
        ("guard-0123abcd guard-4567abcd", "guard-89abcdef", 2),
        ("guard-0123abcd", "guard-4567abcd guard-89abcdef", 1),
    ],
)
def test_unrelated_or_ambiguous_hooks_are_not_paired(
    run: Run, tmp_path: Path, old: str, new: str, removed: int
) -> None:
    charts = write_hooks(tmp_path / "old", old), write_hooks(tmp_path / "new", new)
    assert run(*charts, "--output", "json").out.count('"hook-removed"') == removed
