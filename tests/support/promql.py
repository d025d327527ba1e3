"""Extracts metrics and labels from PromQL expressions."""

import re
from collections.abc import Iterator
from dataclasses import dataclass, field

import promql_parser

# The variables that Grafana replaces before it sends an expression to Prometheus.
DURATION = "$__rate_interval"
VARIABLE = re.compile(r"\$[a-z]\w*")


@dataclass
class Query:
    """The metrics and labels that an expression uses."""

    metrics: set[str] = field(default_factory=set)
    labels: set[str] = field(default_factory=set)


def filled(expression: str) -> str:
    """Expand Grafana's variables in a dashboard expression."""
    return VARIABLE.sub("chosen", expression.replace(DURATION, "5m"))


def query(expression: str) -> Query:
    """Return an expression's metrics and labels. Raises ValueError if it is invalid."""
    found = Query()
    made: set[str] = set()

    def visit(part: promql_parser.Expr) -> None:
        if isinstance(part, promql_parser.VectorSelector):
            found.metrics.add(str(part.name))
            found.labels |= {each.name for each in part.matchers.matchers}
        elif isinstance(part, promql_parser.AggregateExpr) and part.modifier:
            found.labels |= set(part.modifier.labels)
        elif isinstance(part, promql_parser.Call) and part.func.name == "label_replace":
            made.add(str(part.args[1]).strip('"'))

    promql_parser.walk(promql_parser.parse(expression), visit)
    found.labels -= made
    return found


def variable_queries(definition: str) -> Iterator[str]:
    """Turn a Grafana variable's `label_values(...)` into PromQL with the same metric and label."""
    if match := re.fullmatch(r"label_values\((.+), (\w+)\)", definition):
        yield f"count by ({match[2]}) ({match[1]})"
