"""`make mutate-rules`: break every check in turn, and tell which test goes red.

A condition is forced to True and to False, an operand of `and` or `or` is left out, a severity
becomes another one, a check finds nothing. With names of modules or packages, as in `make
mutate-rules MODULES="chartproof.kubernetes.ports"`, it breaks those alone. It ends with 1 where a
mutant survives that equivalent.yaml does not explain, or where an explanation is of none.
"""

from __future__ import annotations

import sys
from collections.abc import Iterable, Mapping, Sequence
from difflib import get_close_matches
from pathlib import Path

import pytest
import yaml

from tests.mutation.trial import Result, Trial, modules_of

_LINT = ("tests/chartproof/lint/rules",)
_SNAPSHOTS = ("tests/chartproof/testing/test_*.py",)
TESTS = {
    "chartproof.lint.rules": _LINT,
    "chartproof.lint.nearest_pods": _LINT,
    "chartproof.lint.value_origin": _LINT,
    "chartproof.kubernetes": (*_LINT, "tests/chartproof/kubernetes/test_schemas.py"),
    "chartproof.testing.snapshots": _SNAPSHOTS,
    "chartproof.chart.nondeterminism": _SNAPSHOTS,
    "chartproof.lint.probe": _LINT,
    "chartproof.testing.coverage": ("tests/chartproof/testing/coverage",),
    "chartproof.chart.template": ("tests/chartproof/testing/coverage",),
}
"""The packages and modules that are broken, and the tests that are to notice."""
# It holds a page against its source, and does not tell a bad check.
NOT_TESTS = (
    "tests/chartproof/lint/rules/test_rules_page.py::test_the_page_is_what_make_docs_makes",
)
LONGEST_S = 180  # a test that a mutant makes run for ever has noticed it
EQUIVALENT = Path(__file__).with_name("equivalent.yaml")


def main() -> int:
    """Run, and print a line for each mutant. Returns the exit code."""
    there = modules_of(TESTS)
    try:
        broken = chosen(sys.argv[1:], there)
    except ValueError as error:
        print(error, file=sys.stderr)
        return 2
    reasons: Mapping[str, str] = yaml.safe_load(EQUIVALENT.read_text()) or {}

    def tell(result: Result) -> None:
        print(told(result, reasons), flush=True)

    trial = Trial(broken, tell)
    if not is_finished(trial):
        print(trial.fault or "ended before its time", file=sys.stderr)
        return 2
    survivors = {result.mutant.key for result in trial.results if not result.killer}
    unexplained = survivors - reasons.keys()
    explained = (key for key in reasons if key not in survivors)
    stale = [it for it in explained if is_within_any(it, broken) or not is_within_any(it, there)]
    for key in stale:
        print(f"{EQUIVALENT.name} explains what does not survive: {key}")
    killed = sum(bool(result.killer) for result in trial.results)
    print(
        f"{killed} of {len(trial.results)} mutants killed, {len(unexplained)} survive unexplained"
    )
    return 1 if unexplained or stale else 0


def is_finished(trial: Trial) -> bool:
    """Run the tests that are to notice, and tell whether they got to the end."""
    left_out = [f"--deselect={test}" for test in NOT_TESTS]
    options = ["-p", "no:cacheprovider", f"--timeout={LONGEST_S}"]
    code = pytest.main([*suites_of(trial.names), *left_out, *options], plugins=[trial])
    return not trial.fault and code in (pytest.ExitCode.OK, pytest.ExitCode.TESTS_FAILED)


def chosen(words: Sequence[str], modules: Sequence[str]) -> Sequence[str]:
    """Give the modules that a command line means: all, or named ones.

    Raises ValueError where a name means none.
    """
    for word in words:
        if not any(is_within(module, word) for module in modules):
            near = get_close_matches(word, [*modules, *TESTS], n=1)
            known = f"did you mean {near[0]}?" if near else f"there are {', '.join(TESTS)}"
            raise ValueError(f"{word}: no such module or package is broken here, {known}")
    return [module for module in modules if not words or is_within_any(module, words)]


def suites_of(modules: Sequence[str]) -> list[str]:
    """Give the files and folders of the tests that are to notice faults in these modules."""
    patterns = dict.fromkeys(
        pattern
        for broken, tests in TESTS.items()
        if any(is_within(module, broken) for module in modules)
        for pattern in tests
    )
    return [str(path) for pattern in patterns for path in sorted(Path().glob(pattern))]


def is_within(name: str, outer: str) -> bool:
    """Tell whether a module, or a mutant by its key, is in this module or package."""
    return f"{name.partition(':')[0]}.".startswith(f"{outer}.")


def is_within_any(name: str, outers: Iterable[str]) -> bool:
    """Tell whether it is in one of them."""
    return any(is_within(name, outer) for outer in outers)


def told(result: Result, reasons: Mapping[str, str]) -> str:
    """Write the line of a mutant."""
    mutant = result.mutant
    if result.killer:
        return f"killed by {result.killer}: {mutant.key}"
    return f"{'equivalent' if mutant.key in reasons else 'SURVIVED'}: {mutant.key}"


if __name__ == "__main__":
    sys.exit(main())
