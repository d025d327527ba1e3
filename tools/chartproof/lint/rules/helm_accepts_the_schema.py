"""Helm can load values.schema.json, and accepts it in a subchart.

Helm resolves a relative `$ref` from the root of the file system, not from the chart, so every
install fails. An absolute path is a warning, because every machine that installs needs that file.
A URL is a note: Helm 3.18.5 refuses it, other versions need the network, and chartproof checks no
value against it. References with the same problem are one finding.

Helm passes `global` to every subchart. A schema with `additionalProperties: false` must list it.
That is an error in a subchart, and a warning in a chart that could become one.
"""

import json
import re
from collections.abc import Iterator
from urllib.parse import urlsplit

from chartproof.chart.helm.archive import is_schema
from chartproof.chart.values_schema import (
    ExternalRef,
    Schema,
    embedded_ids,
    resolve,
    used_locations,
)
from chartproof.lint.findings import Finding, Severity
from chartproof.lint.values.context import LintContext
from chartproof.paths import each, fields, format_pointer

SEVERITIES = (Severity.ERROR, Severity.WARNING, Severity.NOTE)


def check_chart(context: LintContext) -> Iterator[Finding]:
    """Find references that Helm can't load, and schemas that refuse `global`."""
    chart = context.chart
    for name in filter(is_schema, chart.files):
        schema = fields(json.loads(chart.files[name]))
        file = str(chart.locate(name))

        yield from _check_references(schema, chart.external_refs.get(name, []), file)

        if _refuses_global(schema):
            is_subchart = "/charts/" in name
            yield Finding(
                "the schema refuses `global`, which Helm passes to every subchart; "
                'add "global": {"type": "object"} to its properties',
                Severity.ERROR if is_subchart else Severity.WARNING,
                field="global",
                template=file,
            )


def _check_references(
    schema: Schema, references: list[ExternalRef], file: str
) -> Iterator[Finding]:
    used = used_locations(schema) if references else set()
    by_problem: dict[tuple[str, Severity], list[ExternalRef]] = {}
    for reference in references:
        if reference.path[:-1] in used and reference.address not in embedded_ids(schema):
            by_problem.setdefault(_problem(reference), []).append(reference)

    for (problem, severity), (first, *others) in by_problem.items():
        field = format_pointer(first.path)
        more = f" (and {len(others)} more like it)" if others else ""
        message = f"{field} is {_without_login(first.text)}, {problem}{more}"
        yield Finding(message, severity, field=field, template=file)


def _problem(reference: ExternalRef) -> tuple[str, Severity]:
    advice = "copy it into the schema's $defs"
    scheme = urlsplit(reference.address).scheme
    if scheme in ("http", "https", "urn"):
        return f"which Helm 3.18.5 refuses and chartproof doesn't check; {advice}", Severity.NOTE
    if scheme == "file" and reference.text.startswith(("/", "file:")):
        return f"which Helm needs on every machine that installs; {advice}", Severity.WARNING
    return f"which Helm can't load, even from the chart; {advice}", Severity.ERROR


def _without_login(url: str) -> str:
    return re.sub(r"(?<=://)[^/]+(?=@)", "***", url)


def _refuses_global(schema: Schema) -> bool:
    root = resolve(schema, schema)
    parts = [schema, root, *(resolve(schema, part) for _, part in each(root, "allOf"))]
    return any(
        part.get("additionalProperties") is False
        and "global" not in fields(part, "properties")
        and not part.get("patternProperties")  # A pattern may match `global`.
        for part in parts
    )
