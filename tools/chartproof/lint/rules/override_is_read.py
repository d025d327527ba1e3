"""Every key that a case or an environment sets is read by a template.

Helm ignores a key that is misspelled, wrongly indented or left over from an older chart, and uses
the default. The rule takes each key that values.yaml doesn't have and no template mentions, changes
its value, and renders again. If no output changes, it names the key that was probably meant.

It skips keys that hold a YAML anchor, and the values that environments share. In a file that other
charts may read too, it reports only what looks like a typo.
"""

from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any, NamedTuple

from chartproof import yamlio
from chartproof.chart.chart import Chart
from chartproof.chart.config.cases import Case
from chartproof.chart.values import load_values, merge, paths, read
from chartproof.errors import is_typo, nearest
from chartproof.lint.context import LintContext
from chartproof.lint.findings import Finding, Severity, across_cases
from chartproof.lint.unread_values import find_unread, is_anchored, leaf_paths
from chartproof.paths import FieldPath, fields, format_path

SEVERITIES = (Severity.WARNING,)


class _Source(NamedTuple):
    """Values that a case sets. `text` is their YAML, if they have a file of their own."""

    values: Mapping[str, Any]
    file: Path | None
    text: str = ""
    is_shared: bool = False


def check_chart(context: LintContext) -> Iterator[Finding]:
    """Find keys that are set without an effect."""
    cases = [case for case in context.cases if case.values]
    if not cases:
        return

    defaults = _defaults(context.chart)
    sources = [(case, source) for case in cases for source in _sources(context.chart, case)]
    leaves = dict.fromkeys(path for _, source in sources for path in leaf_paths(source.values))
    unread = find_unread(context, cases, [path for path in leaves if not _has(defaults, path)])

    yield from across_cases(
        (case, _report(context, defaults, source, unread)) for case, source in sources
    )


def _defaults(chart: Chart) -> dict[str, Any]:
    """Return the defaults with their nulls, and with each subchart's under its alias."""
    subcharts = {key: fields(chart.values, name) for key, name in chart.subcharts.items()}
    return merge(merge(subcharts, chart.values), chart.own_values)


def _sources(chart: Chart, case: Case) -> Iterator[_Source]:
    files = case.files
    if case.is_environment:
        files = tuple(file for file in files if file == case.home)
    elif case.inline or case.sets:
        yield _Source(load_values((), case.sets, case.inline), case.home)

    for file in files:
        if not file.is_file():  # A pipe can't be read again.
            yield _Source(case.values, None)
            continue

        is_own = case.home is None or _belongs_to(chart, file)
        yield _Source(read(file), file, yamlio.read_text(file), is_shared=not is_own)


def _belongs_to(chart: Chart, file: Path) -> bool:
    """Return whether a file is in the chart's folder, or named after it."""
    name, real = chart.path.resolve().name, file.resolve()
    return name in real.parts or name in real.stem


def _report(
    context: LintContext, defaults: Mapping[str, Any], source: _Source, unread: set[FieldPath]
) -> Iterator[Finding]:
    leaves = leaf_paths(source.values)
    dead = [path for path in leaves if path in unread and not is_anchored(source.text, path)]
    alive = {path[:depth] for path in {*leaves} - {*dead} for depth in range(len(path) + 1)}

    def is_known(path: FieldPath) -> bool:
        return path in alive or _has(defaults, path) or context.mentions.has_value(path)

    def first_unknown(leaf: FieldPath) -> FieldPath:
        ancestors = (leaf[:depth] for depth in range(1, len(leaf)))
        return next((path for path in ancestors if not is_known(path)), leaf)

    for path in dict.fromkeys(map(first_unknown, dead)):
        siblings = sorted({*fields(defaults, *path[:-1]), *context.mentions.keys_in(path[:-1])})
        if source.is_shared and not is_typo(str(path[-1]), siblings):
            continue

        likely = _likely_key(path, siblings, defaults)
        yield Finding(
            f"{format_path(path)} is set, but no template reads it",
            Severity.WARNING,
            field=format_path(path),
            template=str(source.file or ""),
            line=yamlio.line_of(source.text, path) if source.text else None,
            hint=format_path(likely) if likely else None,
        )


def _likely_key(
    path: FieldPath, siblings: list[str], defaults: Mapping[str, Any]
) -> FieldPath | None:
    """Return a similar sibling, or the only other place that has this key."""
    key = str(path[-1])
    others = [sibling for sibling in siblings if sibling != key]
    elsewhere = [other for other, _ in paths(defaults) if other[-1] == key]
    if len(elsewhere) == 1 and not is_typo(key, others):
        return elsewhere[0]

    similar = nearest(key, others)
    return (*path[:-1], similar) if similar else None


def _has(values: Mapping[str, Any], path: FieldPath) -> bool:
    return path[-1] in fields(values, *path[:-1])
