"""The commands of the Makefile, as README.md and other pages type them."""

from __future__ import annotations

import json
import re
from importlib.util import find_spec
from pathlib import Path

import pytest

from chartproof import yamlio
from tests.docs.conftest import REPOSITORY
from tests.support import make as commands


def make(*words: str, folder: Path = REPOSITORY) -> str:
    """Run make, expect that it succeeds, and return what it printed."""
    done = commands.make(*words, folder=folder)
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout


def test_make_help_lists_the_commands() -> None:
    assert re.search(r"^  make test-all +every test", make("help"), re.M)


def test_make_up_passes_args_to_devcluster() -> None:
    assert "--context" in make("up", "ARGS=--help")


def test_failed_pip_install_is_one_line_with_the_next_step(tmp_path: Path) -> None:
    for file in ("Makefile", "pyproject.toml"):
        (tmp_path / file).symlink_to(REPOSITORY / file)
    (tmp_path / ".venv").mkdir()
    offline = {"PIP_NO_INDEX": "1", "PIP_FIND_LINKS": str(tmp_path)}
    recipe = "--eval=try: ; @$(call PIP_INSTALL,no-such-package)"
    done = commands.make(recipe, "try", folder=tmp_path, **offline)
    ours, _makes = done.stderr.splitlines()
    assert re.fullmatch("cannot install the Python packages: .*no-such-package.* continue", ours)


def pytest_runs(target: str) -> list[str]:
    """Return the pytest commands of a target, which must lint first."""
    steps = make("--dry-run", target)
    before, _, _ = steps.partition(" --numprocesses=")
    assert make("--dry-run", "lint") in before
    runs = [line for line in steps.splitlines() if " -m pytest " in line]
    return [run for run in runs if " --collect-only " not in run]


def test_make_test_runs_lint_and_every_test_that_is_not_slow() -> None:
    (run,) = pytest_runs("test")
    assert run.endswith(' --no-loadscope-reorder -m "not slow"')


def test_make_test_all_runs_lint_and_the_tests_of_code_and_cluster() -> None:
    code, cluster = pytest_runs("test-all")
    assert code.endswith(" --no-loadscope-reorder --ignore=tests/cluster")
    assert cluster.endswith(" --no-loadscope-reorder tests/cluster")


@pytest.mark.parametrize("minutes", [0, 1000])
def test_a_tier_over_its_time_says_so_and_still_passes(minutes: int) -> None:
    said = make("--silent", "test", "LINT_AND_COMPILE=", "PYTEST=true", f"MINUTES={minutes}")
    assert ("it should take" in said) == (minutes == 0)


def test_make_runs_what_is_named() -> None:
    assert make("--dry-run", "test", "ONLY=tests/chart -k tls").endswith(" tests/chart -k tls\n")
    assert make("--dry-run", "faults", "ONLY=queue").endswith(
        ' tests/rabbitmq_workers/faults -k "queue"\n'
    )
    assert make("--dry-run", "drills", "ONLY=disk").endswith(' tests/cluster/drills.py -k "disk"\n')


def test_make_docs_writes_what_other_tests_compare() -> None:
    """`make lint` does so with the tables, test_rules_page.py with the page of the rules."""
    *_, tables, page = make("--dry-run", "docs").splitlines()
    assert tables.endswith("chartproof docs chart")
    assert page.endswith("-m scripts.rules_page")


def test_ci_runs_every_test() -> None:
    assert (REPOSITORY / ".ci/run").read_text("utf-8").endswith("exec make --keep-going test-all\n")


def test_github_runs_a_command_that_there_is() -> None:
    workflow = yamlio.load((REPOSITORY / ".github/workflows/ci.yaml").read_text("utf-8"))
    *_, last = workflow["jobs"]["test"]["steps"]
    assert make("--dry-run", *last["run"].split()[1:])


@pytest.mark.parametrize(
    "name",
    [
        "bench-tools",
        "bench-render",
        "bench-move",
        "bench-bad-deploy",
        "bench-reconciler",
        "bench-workers",
        "bench-sizing",
        "chaos",
    ],
)
def test_a_program_is_where_make_runs_it(name: str) -> None:
    _, _, command = make("--dry-run", name).rpartition(" -m ")
    assert find_spec(command.split()[0])


def test_the_make_of_a_test_prints_the_same_when_make_runs_the_tests(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    by_hand = make("--dry-run", "lint")
    monkeypatch.setenv("MAKELEVEL", "1")
    monkeypatch.setenv("MAKEFLAGS", "w")
    assert make("--dry-run", "lint") == by_hand


@pytest.mark.slow
@pytest.mark.needs("broker")
def test_make_soak_workers_loses_nothing_in_a_few_seconds() -> None:
    *_, last = make("soak-workers", "SECONDS=5", "SEED=1").splitlines()
    figures = json.loads(last)
    assert figures["confirmed"] > 0
    assert figures["lost"] == 0


@pytest.mark.slow
def test_make_coverage_tells_what_the_tests_that_are_named_run(clone: Path) -> None:
    told = make("coverage", "ONLY=tests/rabbitmq_workers/consume/test_dedup.py", folder=clone)
    assert re.search(r"^apps/rabbitmq_workers/consume/runners/deadline.py +\d+ +\d+", told, re.M)
    assert "apps/rabbitmq_workers/dedup.py" not in told, "what is whole is not listed"
