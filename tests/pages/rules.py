"""docs/rules.md, made from the rules themselves and from examples: `make docs`."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

from chartproof.lint.explanations import EXPLAINED
from chartproof.lint.rules import RULES, Documented
from tests.pages.examples import examples

ROOT = Path(__file__).parents[2]
PAGE = ROOT / "docs" / "rules.md"

_HEAD = """\
# Lint rules

Each `chartproof lint` finding ends with a rule id in brackets, and `chartproof lint --explain ID`
prints that rule's description. Errors fail the run, warnings fail it with `--strict`, and notes
never do. To accept a finding, add a waiver with a reason to the chart's `chartproof.yaml`:

```yaml
waivers:
  - rule: reference-names-an-object
    object: Deployment/*-web # Kind/name; also: field, case
    reason: the Secret is made by the platform team
```

Results are cached in `lint/` in chartproof's cache folder until the chart's files or location, the
cases, chartproof or its libraries change. `--no-cache` bypasses the cache. It keeps each chart's
last result, and you can delete it at any time.

Three rules change values one at a time and render again. On a large chart they start with the
likeliest problems, stop after a fixed amount of work, and say how much they skipped. `--deep`
removes the limit.

Helm takes up to a second to generate a key, certificate or hash, so lint uses precomputed ones when
it tries different values.

In the examples, minus lines show the mistake and plus lines the fix, followed by lint's message.
`make docs` generates this page from the rules and runs the examples.
"""


def main() -> None:
    """Write the page."""
    PAGE.write_text(page())


def page() -> str:
    """Make the text of the page."""
    contents = [f"| [{it.id}](#{it.id}) | {_levels(it)} | {_summary(it)} |" for it in _all()]
    table = "\n".join(["| id | severity | requirement |", "|---|---|---|", *contents])
    return "\n".join([_HEAD, table, *map(_section, _all())])


def _all() -> Iterator[Documented]:
    yield from EXPLAINED.values()


def _levels(one: Documented) -> str:
    return ", ".join(one.severities)


def _summary(one: Documented) -> str:
    return one.documentation.partition("\n\n")[0].replace("\n", " ").removesuffix(".")


def _section(one: Documented) -> str:
    head = f"\n## {one.id}\n\n*{_levels(one)}*\n\n{one.documentation}\n"
    return head + (_example(one.id) if one.id in RULES else "")


def _example(rule: str) -> str:
    example = examples()[rule]
    finding = example.findings()[0]
    hint = f"; did you mean {finding.hint}?" if finding.hint else ""
    told = f"{finding.severity}: {finding.message}{hint}"
    shown = ["", "```diff", *example.difference(), "```", "", "```text", told, "```", ""]
    return "\n".join(shown)


if __name__ == "__main__":
    main()
