"""The lint rules. Every module in this package is a rule.

The module's name is the rule's id, and its docstring is the documentation. It defines
`check(release)`, which runs for each case, `check_chart(context)`, which runs once, or both.
`SEVERITIES` lists the severities it reports, worst first, and defaults to errors only.
"""

from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass, replace
from importlib import import_module
from pkgutil import iter_modules
from types import ModuleType

from chartproof.chart.rendering.release import Release
from chartproof.lint.findings import Finding, Severity
from chartproof.lint.values.context import LintContext


@dataclass(frozen=True)
class Documented:
    """A check's id, documentation and possible severities, worst first."""

    id: str
    documentation: str
    severities: tuple[Severity, ...]


@dataclass(frozen=True)
class Rule(Documented):
    """A check of rendered objects, or of a chart."""

    check: Callable[[Release], Iterator[Finding]]
    check_chart: Callable[[LintContext], Iterator[Finding]]

    @classmethod
    def from_module(cls, module: ModuleType) -> Rule:
        """Create a rule from its module."""
        return cls(
            id=module.__name__.rpartition(".")[2].replace("_", "-"),
            documentation=(module.__doc__ or "").strip(),
            severities=getattr(module, "SEVERITIES", (Severity.ERROR,)),
            check=getattr(module, "check", _no_findings),
            check_chart=getattr(module, "check_chart", _no_findings),
        )

    def findings(self, release: Release) -> Iterator[Finding]:
        """Check a release, and tag the findings with the rule's id."""
        for finding in self.check(release):
            yield replace(finding, rule=self.id)

    def findings_of_chart(self, context: LintContext) -> Iterator[Finding]:
        """Check a whole chart. A finding without cases applies to all of them."""
        for finding in self.check_chart(context):
            yield replace(finding, rule=self.id)


def _no_findings(_: object) -> Iterator[Finding]:
    return iter(())


_MODULES = (import_module(f"{__name__}.{module.name}") for module in iter_modules(__path__))
RULES: Mapping[str, Rule] = {rule.id: rule for rule in map(Rule.from_module, _MODULES)}
"""Every rule by id, in alphabetical order."""
