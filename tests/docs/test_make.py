"""The Makefile's targets, as README.md and other pages use them."""

import json
import os
import re
import shutil
from importlib.util import find_spec
from pathlib import Path
from subprocess import CompletedProcess

import pytest

from chartproof import yamlio
from chartproof.shell import run
from devcluster.host.programs import Program
from tests.chartproof.ci.release_job import write_script
from tests.docs.conftest import REPOSITORY
from tests.support import make as commands
from tests.support.clones import clone_project
from tests.support.wheels import write_wheel


def make(*words: str, folder: Path = REPOSITORY) -> str:
    """Run make, expect that it succeeds, and return what it printed."""
    done = commands.make(*words, folder=folder)
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout


def test_make_help_starts_with_the_everyday_targets() -> None:
    everyday, _, rest = make("help").partition("Now and then:")
    targets = re.findall(r"^  make (\S+)", everyday, re.M)

    assert {"up", "test", "lint", "format", "docs"} <= set(targets)
    assert len(targets) <= 12
    assert "make bench" in rest


@pytest.mark.parametrize(
    ("script", "mistake", "finding"),
    [
        ("broker/join.sh", "rm -rf $1", "SC2086"),
        ("broker/environment.sh", "[[ -f file ]]", "SC3010"),
        ("broker/new.sh", "#!/bin/bash\nrm -rf $1", "SC2086"),
    ],
)
def test_make_lint_finds_a_mistake_in_a_script_of_the_chart(
    tmp_path: Path, script: str, mistake: str, finding: str
) -> None:
    for name in ("Makefile", ".ci", "tools"):
        (tmp_path / name).symlink_to(REPOSITORY / name)
    runtime = tmp_path / "chart/charts/runtime"
    shutil.copytree(REPOSITORY / "chart/charts/runtime/broker", runtime / "broker")
    with (runtime / script).open("a") as file:
        print(mistake, file=file)

    done = commands.make("lint", folder=tmp_path)

    assert done.returncode == 2
    assert re.search(rf"{Path(script).name} line \d+:\n.*\n.*{finding}", done.stdout)


def test_make_up_passes_args_to_devcluster() -> None:
    assert "--context" in make("up", "ARGS=--help")


def install(folder: Path, pins: str, **variables: str) -> CompletedProcess[str]:
    """Run the Makefile's PIP_INSTALL for the package `shop`, using only the wheels in `folder`."""
    (folder / "Makefile").symlink_to(REPOSITORY / "Makefile")
    (folder / "constraints.lock").write_text(pins)
    (folder / ".venv").mkdir()
    offline = {"PIP_NO_INDEX": "1", "PIP_FIND_LINKS": str(folder)}
    not_in_ci = {"CI": "", "CHARTPROOF_REQUIRE": ""}
    recipe = "--eval=try: ; @$(call PIP_INSTALL,--target packages shop)"
    return commands.make(recipe, "try", folder=folder, **offline | not_in_ci | variables)


def test_failed_pip_install_ends_with_the_reason_and_the_next_step(tmp_path: Path) -> None:
    _warning, ours, _makes = install(tmp_path, "").stderr.splitlines()
    assert re.fullmatch("cannot install the Python packages: .*shop.* continue", ours)


def test_make_installs_the_pinned_version_and_not_a_newer_one(tmp_path: Path) -> None:
    write_wheel(tmp_path, "shop", "1.0")
    write_wheel(tmp_path, "shop", "2.0")

    done = install(tmp_path, "shop==1.0")

    assert (done.returncode, done.stderr) == (0, "")
    assert (tmp_path / "packages/shop-1.0.dist-info").is_dir()


def test_pin_without_a_wheel_warns_and_installs_by_the_range(tmp_path: Path) -> None:
    write_wheel(tmp_path, "shop", "2.0")

    done = install(tmp_path, "shop==1.0")

    (warning,) = done.stderr.splitlines()
    assert re.match("warning: cannot install the versions in constraints.lock: .*shop", warning)
    assert done.returncode == 0
    assert (tmp_path / "packages/shop-2.0.dist-info").is_dir()


@pytest.mark.parametrize(
    "variables", [{"CI": "true"}, {"CHARTPROOF_REQUIRE": "all"}], ids=["GitHub", ".ci/run"]
)
def test_pin_without_a_wheel_fails_in_ci(tmp_path: Path, variables: dict[str, str]) -> None:
    write_wheel(tmp_path, "shop", "2.0")

    done = install(tmp_path, "shop==1.0", **variables)

    ours, _makes = done.stderr.splitlines()
    assert re.match("cannot install the Python packages: .*shop", ours)
    assert not (tmp_path / "packages").exists()


@pytest.mark.slow
@pytest.mark.extended
def test_make_up_with_an_older_python_says_which_python_it_needs(tmp_path: Path) -> None:
    clone = clone_project(tmp_path / "clone")
    python = Program("python3", "python", "3.11.17").path()

    done = run(["make", "up", f"PYTHON={python}"], cwd=clone, env={"MAKEFLAGS": ""}, check=False)

    ours, _makes = done.stderr.splitlines()
    assert re.fullmatch(r"expected Python 3.15 or newer, .* 3.11.17; .* make up PYTHON=\S+", ours)
    assert not (clone / ".venv").exists()


@pytest.mark.parametrize(("exit_code", "chosen"), [(0, "python3"), (1, "python3.15")])
def test_make_takes_python3_unless_it_is_too_old(tmp_path, monkeypatch, exit_code, chosen):
    monkeypatch.delenv("PYTHON", raising=False)
    write_script(tmp_path / "python3", f"exit {exit_code}")
    path = f"{tmp_path}{os.pathsep}{os.environ['PATH']}"

    done = commands.make("--eval=try: ; @echo $(PYTHON)", "try", folder=REPOSITORY, PATH=path)

    assert done.stdout == f"{chosen}\n"


@pytest.mark.slow
@pytest.mark.extended
@pytest.mark.needs("debian")
def test_user_without_root_or_python3_venv_gets_a_virtual_environment_with_pip(
    tmp_path: Path,
) -> None:
    (tmp_path / "Makefile").symlink_to(REPOSITORY / "Makefile")
    write_script(tmp_path / "bin/id", "echo 1000")
    without_ensurepip = 'case "$*" in *--without-pip*) exec /usr/bin/python3 "$@";; esac; exit 1'
    write_script(tmp_path / "bin/python3", without_ensurepip)
    path = f"{tmp_path / 'bin'}{os.pathsep}{os.environ['PATH']}"
    recipe = "--eval=try: ; @$(CREATE_VENV)"

    done = commands.make(recipe, "try", "PYTHON=python3", folder=tmp_path, PATH=path)

    assert done.returncode == 0, done.stderr
    assert "installing python3.15-venv" not in done.stderr
    assert str(tmp_path) in run([tmp_path / ".venv/bin/python", "-m", "pip", "--version"]).stdout


@pytest.mark.parametrize("minutes", [0, 1000])
def test_slow_test_run_warns_and_still_passes(minutes: int) -> None:
    output = make("--silent", "test", "PYTEST=true", f"MINUTES={minutes}")
    assert ("it should take" in output) == (minutes == 0)


def test_make_test_ends_with_the_commands_that_run_the_rest() -> None:
    output = make("--silent", "test", "PYTEST=true")
    advice = output.partition("left out:")[2]
    assert re.findall(r"^  make (\S+)", advice, re.M) == ["test-slow", "test-all"]


def test_github_workflow_runs_lint_and_every_test_that_needs_no_cluster() -> None:
    workflow = yamlio.load((REPOSITORY / ".github/workflows/ci.yaml").read_text("utf-8"))
    job = workflow["jobs"]["test"]
    printed = make("--dry-run", *job["strategy"]["matrix"]["target"])

    assert job["steps"][-1]["run"] == "make ${{ matrix.target }}"
    assert re.search(r"/mypy$", printed, re.M)
    assert re.search(r"/chartproof lint chart$", printed, re.M)
    # The line has no other option that selects tests.
    assert re.search(r"-m pytest( --(?!ignore)\S+)* --ignore=tests/cluster$", printed, re.M)


def test_ci_runs_make_test_first_and_every_later_phase_despite_a_failure() -> None:
    # The variable makes `make test` fail, and --dry-run only prints the commands of the others.
    flags = "--dry-run --old-file=.venv/ready -- WARN_IF_SLOW=$$(error\\ planted)"

    done = run([REPOSITORY / ".ci/run"], env={"MAKEFLAGS": flags}, check=False)

    phases = re.findall(r"^  (\w+) in +\d+ min \d+ s: (make .*)", done.stdout, re.M)
    assert phases[0] == ("FAILED", "make test")
    assert [result for result, _ in phases[1:]] == ["passed"] * 3
    assert done.returncode == 1
    assert re.search(r"/mypy$", done.stdout, re.M)
    selected = re.findall(r' (\S*tests/cluster) -m "not main and not extended"$', done.stdout, re.M)
    assert selected == ["--ignore=tests/cluster", "tests/cluster"]


def test_modules_that_the_makefile_runs_exist() -> None:
    makefile = (REPOSITORY / "Makefile").read_text("utf-8")
    modules = re.findall(r"python -m ((?:tests|scripts)\.[\w.]+)\s", makefile)

    assert modules
    assert [name for name in modules if not find_spec(name)] == []


def test_make_bench_with_an_unknown_name_lists_benchmarks_that_exist() -> None:
    done = commands.make("bench", "NAME=typo")
    (names,) = re.findall(r'NAME is "typo", expected one of: ([a-z -]+)', done.stderr)

    assert done.returncode == 2
    for name in names.split():
        command = make("--dry-run", "bench", f"NAME={name}")
        (module,) = re.findall(r"-m (tests\S+)", command)
        assert find_spec(module)


@pytest.mark.slow
@pytest.mark.needs("broker")
@pytest.mark.extended
def test_soak_benchmark_loses_nothing_in_a_few_seconds() -> None:
    *_, last = make("soak-workers", "SECONDS=5", "SEED=1").splitlines()
    figures = json.loads(last)
    assert figures["confirmed"] > 0
    assert figures["lost"] == 0


@pytest.mark.slow
@pytest.mark.extended
def test_make_coverage_reports_only_partly_covered_files(clone: Path) -> None:
    tests = "tests/rabbitmq_workers/publishing/test_confirms.py"
    report = make("coverage", f"ONLY={tests}", folder=clone)
    assert re.search(r"^apps/rabbitmq_workers/consume/runners/timeouts.py +\d+ +\d+", report, re.M)
    assert "apps/rabbitmq_workers/__init__.py" not in report
