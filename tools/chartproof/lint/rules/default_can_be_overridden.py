"""A value that goes through `default` can still change the result.

`default` treats `false` as unset, so `default true .Values.enabled` is true even if a user sets
`enabled: false`. Put the default in values.yaml, and read the value directly.

`default` also takes the fallback first. With its arguments swapped, `default .Values.port 80` is
always 80. Write `.Values.port | default 80` instead.
"""

import re
from collections.abc import Iterator

from chartproof.chart.case_generation.expressions import Call, Literal, Value, parse, parts_of
from chartproof.chart.templates.lexer import actions
from chartproof.lint.findings import Finding, Severity
from chartproof.lint.values.context import LintContext

SEVERITIES = (Severity.WARNING,)

_PIPELINE = re.compile(
    r"""\{\{-?\s*
    (?:(?:else|if|with|range)\b\s*)*
    (?:\$\w*\s*:?=)?  # an assignment
    (?P<pipeline>.*?)-?\}\}\Z""",
    re.DOTALL | re.VERBOSE,
)
_NEVER_FALSE = "`default true` turns false into true; put the default in values.yaml instead"
_SWAPPED = "`default` ignores this value, because its arguments are swapped; put the fallback first"


def check_chart(context: LintContext) -> Iterator[Finding]:
    """Find calls of `default` that discard what a user sets."""
    for name, text in context.chart.templates.items():
        for action in actions(text):
            if "default" not in action.text:
                continue

            pipeline = _PIPELINE.sub(r"\g<pipeline>", action.text)
            for value, message in _mistakes(pipeline):
                yield Finding(
                    message,
                    Severity.WARNING,
                    field=".".join(value.path),
                    template=str(context.chart.locate(name)),
                    line=text.count("\n", 0, action.start) + 1,
                )


def _mistakes(pipeline: str) -> Iterator[tuple[Value, str]]:
    parts = [*parts_of(parse(pipeline, scope={}))]
    for part in parts:
        match part:
            case Call("default", (Literal(True), Value() as value)):
                message = _NEVER_FALSE
            case Call("default", (Value() as value, Literal(constant))) if constant:
                message = _SWAPPED
            case _:
                continue

        # A second read lets the value through, as in `and .Values.a (default true .Values.a)`.
        if parts.count(value) == 1:
            yield value, message
