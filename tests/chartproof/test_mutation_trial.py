"""A trial tells which test notices a mutant, and which mutants nobody notices."""

import sys
from pathlib import Path

import pytest

from tests.mutation.rules import chosen, suites_of

ROOT = Path(__file__).parents[2]
MODULE = """
def is_long(word: str) -> bool:
    return len(word) > 3


def never_called(word: str) -> bool:
    return len(word) > 5
"""
CONFTEST = """
from tests.mutation.trial import Trial

def tell(result):
    print(result.mutant.key, "by", result.killer, flush=True)

def pytest_configure(config):
    trial = Trial(["words"], tell)
    trial.pytest_configure()
    config.pluginmanager.register(trial)
    config.add_cleanup(lambda: print("fault:", trial.fault and trial.fault.splitlines()[0]))
"""
SHORT = "from words import is_long\ndef test_short(): assert not is_long('ab')\n"
LONG = "def test_long(): assert is_long('abcd')\n"


@pytest.fixture(autouse=True)
def _small_project(pytester: pytest.Pytester, monkeypatch: pytest.MonkeyPatch) -> None:
    """Make a module and a conftest.py that tries its mutants."""
    monkeypatch.setenv("PYTHONPATH", f"{ROOT}:{ROOT / 'tools'}:{pytester.path}")
    pytester.makeini("[pytest]\naddopts = -s")
    pytester.makeconftest(CONFTEST)
    (pytester.path / "words.py").write_text(MODULE)


def run(pytester: pytest.Pytester, tests: str) -> list[str]:
    """Return the lines that the trial printed."""
    (pytester.path / "test_words.py").write_text(tests)
    lines = pytester.runpytest_subprocess().outlines
    return [line for line in lines if line.startswith(("words.", "fault:"))]


def test_a_mutant_is_killed_by_the_test_that_goes_red(pytester: pytest.Pytester) -> None:
    assert run(pytester, SHORT + LONG) == [
        "words.is_long: len(word) > 3 -> True by test_words.py::test_short",
        "words.is_long: len(word) > 3 -> False by test_words.py::test_long",
        "words.never_called: len(word) > 5 -> True by None",
        "words.never_called: len(word) > 5 -> False by None",
        "fault: None",
    ]


def test_a_test_that_fails_by_itself_ends_the_trial(pytester: pytest.Pytester) -> None:
    assert run(pytester, SHORT.replace("not ", "")) == [
        "fault: test_words.py::test_short fails without a mutant:"
    ]


def test_modules_are_chosen_by_their_names_and_those_of_their_packages() -> None:
    modules = ["shop.cart", "shop.cart_items", "till.drawer"]
    assert chosen([], modules) == modules
    assert chosen(["shop.cart"], modules) == ["shop.cart"]
    assert chosen(["till", "shop.cart"], modules) == ["shop.cart", "till.drawer"]
    with pytest.raises(ValueError, match=r"^shop\.crat: .* did you mean shop\.cart\?$"):
        chosen(["shop.crat"], modules)


def test_the_suites_of_a_module_are_those_of_its_package(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(ROOT)
    assert suites_of(["chartproof.kubernetes.ports"])[0] == "tests/chartproof/lint/rules"
    assert "tests/chartproof/lint/rules" not in suites_of(["chartproof.testing.snapshots.items"])


COMMAND = """
import sys
from pathlib import Path
from tests.mutation import rules

rules.TESTS = {"words": ("test_*.py",)}
rules.EQUIVALENT = Path("equivalent.yaml")
sys.exit(rules.main())
"""


def test_the_command_ends_with_1_where_a_mutant_survives_that_nothing_explains(
    pytester: pytest.Pytester,
) -> None:
    (pytester.path / "conftest.py").unlink()
    pytester.makepyfile(run=COMMAND, test_words=SHORT + LONG)
    explained = Path("equivalent.yaml")
    explained.write_text('"words.gone: a -> True": it is gone\n')
    done = pytester.run(sys.executable, "run.py")
    survivors = [f"words.never_called: len(word) > 5 -> {value}" for value in ("True", "False")]
    assert done.ret == 1
    assert {f"SURVIVED: {each}" for each in survivors} <= set(done.outlines)
    assert done.outlines[-2:] == [
        "equivalent.yaml explains what does not survive: words.gone: a -> True",
        "2 of 4 mutants killed, 2 survive unexplained",
    ]
    explained.write_text("".join(f'"{each}": nobody calls it\n' for each in survivors))
    assert pytester.run(sys.executable, "run.py").ret == 0
