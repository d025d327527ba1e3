"""What keeps large charts quick to lint, and their snapshots short."""

from pathlib import Path
from unittest.mock import Mock

import pytest

from chartproof import Chart
from chartproof.chart.helm import helm_sdk
from chartproof.chart.helm.archive import unpack_files
from tests.support.command_line import Run, runner
from tests.support.inline import write_chart
from tests.support.inline_crds import TEXT, crd, record, version
from tests.support.inline_templates import BAD_MOUNT, CRASH, when

HIDDEN_BUGS = {
    "values.yaml": "{a: false, b: false, unread: 1}",
    "templates/a.yaml": when(".Values.a", CRASH),
    "templates/b.yaml": when(".Values.b", BAD_MOUNT),
    "ci/typo-values.yaml": "typo: 1",
    "chartproof.yaml": """
waivers:
  - {rule: mount-names-a-volume, reason: later}
  - {rule: override-is-read, reason: later}
""",
}


@pytest.fixture
def run(tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]) -> Run:
    monkeypatch.chdir(tmp_path)
    return runner(monkeypatch, capsys)


def test_quick_lint_checks_only_written_cases_and_says_so(run: Run) -> None:
    write_chart(Path("shop"), HIDDEN_BUGS)
    full = run("lint", "shop")
    assert "1 error, 1 warning" in full.out
    assert "2 waived" in full.out

    quick = run("lint", "shop", "--quick", "--strict")
    assert (quick.code, "in 2 cases" in quick.out) == (0, True), quick.out
    assert "--quick skipped generated cases, and the checks for unread values" in quick.err

    write_chart(Path("shop"), {"ci/a-values.yaml": "a: true"})
    assert run("lint", "shop", "--quick").code == 1


def test_quick_lint_renders_each_case_once(run: Run, monkeypatch: pytest.MonkeyPatch) -> None:
    secret = "apiVersion: v1\nkind: Secret\nmetadata: {name: a}\nimmutable: true"
    write_chart(Path("shop"), {**HIDDEN_BUGS, "templates/secret.yaml": secret})
    render = Mock(wraps=helm_sdk._render_with_capabilities)
    monkeypatch.setattr(helm_sdk, "_render_with_capabilities", render)

    assert run("lint", "shop", "--quick").code == 0
    archive = Chart.load(Path("shop")).archive
    charts = [unpack_files(call.args[0]).keys() for call in render.mock_calls]
    assert charts.count(unpack_files(archive).keys()) == 2


def test_quick_lint_neither_writes_the_baseline_nor_calls_it_outdated(run: Run) -> None:
    write_chart(Path("shop"), HIDDEN_BUGS)
    assert "wrote" in run("lint", "shop", "--update-baseline").err

    assert run("lint", "shop", "--quick", "--update-baseline").code == 2
    assert "no longer found" not in run("lint", "shop", "--quick").err


def test_long_schema_of_a_templated_crd_is_a_digest_whose_change_fails(run: Run) -> None:
    long = record(**{f"field{number}": TEXT for number in range(100)})
    template = crd(version(long), version(record(readable=TEXT), "v2"))
    write_chart(Path("shop"), {"templates/crd.yaml": template})
    assert run("test", "shop", "--update").code == 0

    (snapshot,) = Path("tests").rglob("*.yaml")
    assert "readable" in snapshot.read_text()
    assert "field7" not in snapshot.read_text()

    Path("shop/templates/crd.yaml").write_text(template.replace("field77", "renamed"))
    failed = run("test", "shop")
    assert failed.code == 1
    assert "shops.example.org-customresourcedefinition.yaml, from templates/crd.yaml" in failed.out
