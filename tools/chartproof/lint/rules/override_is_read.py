"""Every key that a case or an environment sets is read by a template.

Helm ignores a key that is misspelled, wrongly indented, not under its subchart's name or left over
from an older chart, and uses the default. The rule takes each key that values.yaml doesn't have and
no template mentions, changes its value, and renders again. If no output changes, it names the key
that was probably meant.

It skips keys that hold a YAML anchor. It also skips the values that environments share, except in a
values folder. In a file that other charts may read too, it reports only what looks like a typo.
"""

from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any, NamedTuple

from chartproof import yamlio
from chartproof.chart.chart import Chart
from chartproof.chart.config.cases import Case
from chartproof.chart.values import load_values, paths, read
from chartproof.lint.findings import Finding, Severity, across_cases
from chartproof.lint.values.context import LintContext
from chartproof.lint.values.stray_keys import KnownPaths, StrayKey, known_paths, stray_keys
from chartproof.lint.values.unread_values import find_unread, leaf_paths
from chartproof.paths import FieldPath, format_path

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

    known = KnownPaths(known_paths(context) | dict(paths(context.chart.own_values)).keys())
    sources = [(case, source) for case in cases for source in _sources(context.chart, case)]
    leaves = dict.fromkeys(path for _, source in sources for path in leaf_paths(source.values))
    unread = find_unread(context, cases, [path for path in leaves if path not in known.paths])

    yield from across_cases(
        (case, _report(context, source, unread, known)) for case, source in sources
    )


def _sources(chart: Chart, case: Case) -> Iterator[_Source]:
    files = case.files
    if case.is_environment and not chart.download:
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
    """Return whether the chart folder's name is a folder in the file's path, or in its name."""
    name, real = chart.path.resolve().name, file.resolve()
    return name in real.parts or name in real.stem


def _report(
    context: LintContext, source: _Source, unread: set[FieldPath], known: KnownPaths
) -> Iterator[Finding]:
    defaults = set(leaf_paths(context.chart.own_values))

    for key in stray_keys(source.values, source.text, unread, known.paths):
        if source.is_shared and not key.is_typo(known):
            continue
        if key.parent in defaults and not context.mentions.has_value(key.parent):
            continue  # value-is-read reports the whole map

        likely = key.in_subcharts(context, known.paths) or _likely_keys(key, known)
        yield Finding(
            f"{format_path(key.path)} is set, but no template reads it",
            Severity.WARNING,
            field=format_path(key.path),
            template=str(source.file or ""),
            line=yamlio.line_of(source.text, key.path) if source.text else None,
            hint=" or ".join(map(format_path, likely)) or None,
        )


def _likely_keys(key: StrayKey, known: KnownPaths) -> list[FieldPath]:
    """Return the only other place that has this key, or else a similar sibling."""
    for tail in (key.path, key.path[-1:]):
        elsewhere = known.ending_in(tail)
        if len(elsewhere) == 1 and not key.is_typo(known):
            return elsewhere
    return key.respelled(known)
