"""Every value in values.yaml has an effect.

An unused value is usually a typo or a leftover from a deleted template. The rule changes each
value, renders the cases again and compares all output, including the notes but not random lines.

If a value has no effect, the rule retries with the neighboring flags enabled. A value that works
only then gets a note: no case uses it, so snapshots and other rules never see its output.
"""

import re
from collections.abc import Callable, Iterator, Sequence
from dataclasses import replace
from functools import cache, lru_cache, partial

from chartproof.chart.chart import Chart
from chartproof.chart.findings import Finding, Severity
from chartproof.chart.values import paths, with_value
from chartproof.lint.context import LintContext
from chartproof.lint.probe import Budget, Probe
from chartproof.lint.switches import FEATURE_SWITCHES
from chartproof.paths import FieldPath, dig, format_path

SEVERITIES = (Severity.WARNING, Severity.NOTE)

Flags = tuple[FieldPath, ...]
_SERIALIZER = r'\b(?:to[A-Z]\w+|include "[^"]+")\s+'
_ALIAS = re.compile(r"(\$\w+)\s*:?=\s*[$\w.]*\.Values\s*-?\}\}")
_WITH_VALUES = re.compile(r"\bwith\s+[$\w.]*\.Values\s*-?\}\}")
_INDEX = re.compile(r'\b(?:index|get)\s+[$\w.]*(\.Values[\w.]*(?:\s+"[^"]+")+)')


def check_chart(context: LintContext) -> Iterator[Finding]:
    """Find values without an effect."""
    chart, budget = context.chart, Budget(context)
    # The case with the most output is the most likely to use a value.
    cases = sorted(context.cases, key=lambda case: -context.sizes.get(case.name, 0))
    probes = [Probe(chart, case.values, case.options) for case in cases]
    leaves = [
        at for at, value in paths(chart.own_values) if not (value and isinstance(value, dict))
    ]
    read, unread = _try_values(chart, leaves, probes, budget)

    in_order = (probes[cases.index(case)] for case in context.cases)
    first = next((probe for probe in in_order if probe.lines is not None), None)
    if first:
        with_flags = cache(partial(_with_flags, first))  # neighboring values share their flags
        for path in leaves:
            if path in unread and not _may_be_hidden(first, path):
                yield from _report_unread(context, with_flags, path, read)
    yield from budget.report()


def _try_values(
    chart: Chart, leaves: list[FieldPath], probes: list[Probe], budget: Budget
) -> tuple[set[FieldPath], set[FieldPath]]:
    """Return the values with an effect, and those without. Skipped values are in neither."""
    words = set(re.findall(r"\w+", " ".join(chart.templates.values())))
    read: set[FieldPath] = set()
    unread: set[FieldPath] = set()

    for path in sorted(leaves, key=lambda path: path[-1] in words):  # likely typos first
        for probe in probes:
            if not budget.spend():
                break
            if probe.has_effect(path):
                read.add(path)
                break
        else:
            unread.add(path)
    return read, unread


def _may_be_hidden(probe: Probe, path: FieldPath) -> bool:
    """Return whether a value may end up in a random line, such as an encoded config file."""
    templates = list(probe.chart.templates.values())
    parents = (re.escape(".".join(map(str, path[:depth]))) for depth in range(1, len(path)))
    patterns = (rf"{_SERIALIZER}[$\w.]*\.Values\.{name}(?![\w.])[^}}]*b64enc" for name in parents)
    return any(_occurs(pattern, templates) for pattern in patterns) and probe.is_random


def _report_unread(
    context: LintContext,
    with_flags: Callable[[Flags], Probe],
    path: FieldPath,
    read: set[FieldPath],
) -> Iterator[Finding]:
    """Report a value as dead, or as merely unused by the cases."""
    name = format_path(path)
    nearby = tuple(_flags_off(context, path))
    # Try the usual names first, to avoid suggesting an unrelated flag such as hostNetwork.
    switches = tuple(flag for flag in nearby if flag[-1] in FEATURE_SWITCHES)
    for flags in filter(None, dict.fromkeys([switches, nearby])):
        if with_flags(flags).has_effect(path):
            sets = ",".join(f"{format_path(flag)}=true" for flag in flags)
            yield context.finding(path, f"no case uses {name}: add one with {sets}", Severity.NOTE)
            return

    if not _is_mentioned(context, path, read):
        dead = f"no template reads {name}: changing it changes no output"
        yield context.finding(path, dead, Severity.WARNING)
    elif dig(context.chart.own_values, *path) not in ({}, []):
        # For an empty map or list, we only failed to guess what the template looks for in it.
        yield context.finding(path, f"{name} has no effect in any case", Severity.NOTE)


def _flags_off(context: LintContext, path: FieldPath) -> Iterator[FieldPath]:
    """Yield the disabled flags next to a value or any of its ancestors."""
    for depth in range(len(path)):
        for key, value in dig(context.chart.own_values, *path[:depth]).items():
            if value is False:
                yield (*path[:depth], key)


def _with_flags(probe: Probe, flags: Flags) -> Probe:
    """Return the probe with `flags` enabled."""
    values = probe.values
    for flag in flags:
        values = with_value(values, flag, True)
    return replace(probe, values=values)


def _is_mentioned(context: LintContext, path: FieldPath, read: set[FieldPath]) -> bool:
    """Return whether a template, including a subchart's, appears to use the value.

    Using a parent map counts too. But if a sibling has an effect, the map is evidently rendered, so
    the template must also use this value's key.
    """
    has_read_sibling = any(other[:-1] == path[:-1] for other in read)
    sources = {name: _with_full_paths(text) for name, text in context.chart.templates.items()}
    places = [(path, [*sources.values()])]
    if path[0] in context.chart.subcharts:
        folder = f"{context.chart.name}/charts/{context.chart.subcharts[str(path[0])]}/"
        subchart_sources = [text for name, text in sources.items() if name.startswith(folder)]
        places.append((path[1:], subchart_sources))

    is_empty = dig(context.chart.own_values, *path) in ({}, [])
    for local_path, templates in places:
        parent_depths = [
            depth for depth in range(1, len(local_path)) if _is_named(local_path[:depth], templates)
        ]
        if _is_named(local_path, templates) or (
            is_empty and _is_named(local_path, templates, r"\.\w")
        ):
            return True
        if parent_depths and (not has_read_sibling or _reads_key(str(local_path[-1]), templates)):
            return True
        if any(_is_named(local_path[depth:], templates) for depth in parent_depths):
            return True  # the map is merged into the top-level values
    return False


@lru_cache(maxsize=1024)
def _with_full_paths(template: str) -> str:
    """Append a copy that has `.Values.a` for what is read through a variable, `with` or `index`."""
    text = template
    for alias in _ALIAS.findall(text):
        text = re.sub(rf"{re.escape(alias)}\b", ".Values", text)
    if _WITH_VALUES.search(template):
        text = re.sub(r"(?<![\w$)])\.(?=\w)(?!Values\b)", ".Values.", text)
    text = _INDEX.sub(lambda found: ".".join(found[1].replace('"', "").split()), text)
    return "\n".join(dict.fromkeys([template, text]))


def _is_named(path: FieldPath, templates: Sequence[str], end: str = r"(?![\w.])") -> bool:
    name = re.escape(".".join(map(str, path)))
    return _occurs(rf"\.Values\.{name}{end}", templates)


def _reads_key(key: str, templates: Sequence[str]) -> bool:
    """Return whether a template reads `key` from a variable or uses it as a string."""
    name = re.escape(key)
    return _occurs(rf"(?<![\w.$])(?!\$?\.Values\.)[\w.$]*\.{name}(?!\w)|\"{name}\"", templates)


def _occurs(pattern: str, templates: Sequence[str]) -> bool:
    words = re.compile(pattern)
    return any(words.search(text) for text in templates)
