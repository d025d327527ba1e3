"""A template that tests whether a value is an integer also accepts a float.

Helm reads `replicas: 3` in a values file as a `float64`, and `--set replicas=3` as an `int64`.
So `kindIs "int64"` passes a test that uses `--set`, and ignores the same number in a file.
"""

import re
from collections.abc import Iterator

from chartproof.lint.findings import Finding, Severity
from chartproof.lint.values.context import LintContext

SEVERITIES = (Severity.WARNING,)

_COMMENT = re.compile(r"\{\{-?\s*/\*.*?\*/\s*-?\}\}", re.DOTALL)
_INTEGER_CHECK = re.compile(r'\b(kindIs|typeIs)\s+"int(?:64)?"\s+\$?\.Values\.([\w.]+)')


def check_chart(context: LintContext) -> Iterator[Finding]:
    """Find integer checks of values, in templates that never mention floats."""
    for name, source in context.chart.templates.items():
        text = _COMMENT.sub(lambda comment: "\n" * comment[0].count("\n"), source)
        if '"float64"' in text:
            continue

        for check in _INTEGER_CHECK.finditer(text):
            function, value = check.groups()
            yield Finding(
                "the check for an integer fails for a number from a values file, which is a float; "
                f'also accept `{function} "float64"`',
                Severity.WARNING,
                field=value,
                template=str(context.chart.locate(name)),
                line=text.count("\n", 0, check.start()) + 1,
            )
