"""From another chart's values, or the spec of a RabbitmqCluster, to this chart's values."""

from __future__ import annotations

import re
from collections.abc import Iterator
from typing import Any

from chartproof import Chart
from chartproof.errors import InputError, did_you_mean
from chartproof.paths import dig
from rabbitmq_migrate import forms
from rabbitmq_migrate.adjustments import adjust
from rabbitmq_migrate.draft import Draft
from rabbitmq_migrate.report import Report, check
from rabbitmq_migrate.table import Keys, Rename, Table, load

CHARTS = ("bitnami", "cloudpirates", "groundhog2k")
_TEMPLATE = "was a template for the old chart; replace it with its result and convert again"
_SETTING = re.compile(r"(?m)^[ \t]*([\w.\\-]+)[ \t]*=[ \t]*('''(?s:.*?)'''|.*\S)")


def convert(old: dict[str, Any], chart: Chart, source: str | None = None) -> Report:
    """Convert `old`, and check the result by rendering `chart`.

    `source` is one of CHARTS, "operator", or None to detect the chart. Raises InputError if the
    values fit several charts with different results.
    """
    drafts = {it: translate(old, load(it), chart) for it in ([source] if source else _detect(old))}
    draft, *others = drafts.values()
    sources = " or ".join(drafts)
    if any(other.values != draft.values for other in others):
        raise InputError(f"these values could be for {sources}: choose one with --from")
    notes = [f"{name}: {why}" for name, why in sorted(draft.left_out.items())]
    notes += dict.fromkeys(draft.caveats)
    carried = len(draft.given) - len(draft.left_out)
    summary = f"{carried} of {len(draft.given)} values carried over from {sources}"
    return Report(draft.values, notes, check(chart, draft.values), summary)


def translate(old: dict[str, Any], table: Table, chart: Chart) -> Draft:
    """Apply a table to `old`, without rendering. Ignores empty values and disabled sections."""
    draft = Draft()
    given = dict(_leaves(old))
    values = dict(given)
    for name, default in table.defaults.items():
        if not any(_leaves(dig(old, *name.split(".")))):
            values.update(_leaves(default, tuple(name.split("."))))
    off = tuple(f"{it}." for it in table.switches if not dig(old, *it.split("."), "enabled"))
    values = {keys: it for keys, it in values.items() if not ".".join(keys).startswith(off)}
    config = values.pop(tuple(table.config.split(".")), "")

    for keys in _in_order(values, table):
        name = ".".join(keys)
        origin = [name] if keys in given else []
        draft.given += origin
        if not _apply(draft, table, values, keys, origin):
            hint = did_you_mean(name, table.renames)
            draft.left_out[name] = f"unknown value{hint}; check whether the old chart read it"
    _translate_config(draft, table.config, str(config))
    adjust(draft, chart.values["broker"])
    return draft


def _translate_config(draft: Draft, name: str, text: str) -> None:
    """Treat each line of rabbitmq.conf as a value."""
    if re.search(r"(?m)^\s*\{\{", text):  # we can't know which lines a condition leaves in
        draft.given.append(name)
        draft.left_out[name] = _TEMPLATE
        return
    table = load("config")
    lines = {tuple(key.split(".")): value for key, value in _SETTING.findall(text)}
    values = {keys: _unquoted(value) for keys, value in lines.items()}
    for keys in _in_order(values, table):
        setting = ".".join(keys)
        origin = [f"{name}[{setting}]"]
        draft.given += origin
        if table.row(keys) in table.renames and "$(" in values[keys]:
            target = table.renames[table.row(keys)].to
            draft.left_out[origin[0]] = f"read an environment variable; set {target}"
        elif not _apply(draft, table, values, keys, origin):
            draft.set("broker.extraConfig", [f"{setting} = {lines[keys]}"])


def _unquoted(value: str) -> str:
    quoted = re.match(r"'(.*)'\s*(#|$)", value)
    return quoted[1] if quoted else value.partition("#")[0].strip()


def _apply(
    draft: Draft, table: Table, values: dict[Keys, Any], keys: Keys, origin: list[str]
) -> bool:
    """Carry one value over, or record why not. Return False if the table doesn't cover it."""
    value, row = values[keys], table.row(keys)
    if value in table.fixed.get(".".join(keys), []):
        return True
    rename = table.renames.get(row)
    if rename and rename.if_equal and value != values.get(tuple(rename.if_equal.split("."))):
        rename = None
    if row and not rename:
        why = table.notes[row]
    elif re.search(r"\{\{.*\}\}", str(value)):
        why = _TEMPLATE
    elif not rename:
        return False
    else:
        try:
            _set(draft, rename, value, keys[len(row.split(".")) :], values)
        except (AttributeError, LookupError, TypeError, ValueError):
            why = f"has an unexpected form; set {rename.to} yourself"
        else:
            draft.origins[rename.to] += origin
            if rename.caveat:
                draft.caveats.append(f"{row}: carried over, but {rename.caveat}")
            return True
    draft.left_out |= dict.fromkeys(origin, why)
    return True


def _set(draft: Draft, rename: Rename, value: Any, below: Keys, values: dict[Keys, Any]) -> None:
    if below and rename.form != "same":
        raise TypeError("forms take scalars and lists")
    others = [values.get(tuple(name.split("."))) for name in rename.using]
    draft.set(rename.to, getattr(forms, rename.form)(value, *others), *below)
    for name, implied in rename.also.items():
        draft.set(name, implied)


def _detect(old: dict[str, Any]) -> list[str]:
    """Return the charts whose tables match the names in `old` most closely."""
    if "bitnami" in str(dig(old, "image", "repository")):
        return ["bitnami"]
    scores = {}
    for source in CHARTS:
        table = load(source)
        rows = (
            ".".join(keys) if ".".join(keys) in (*table.fixed, table.config) else table.row(keys)
            for keys, _ in _leaves(old)
        )
        scores[source] = sum(len(row.split(".")) for row in set(rows) if row)
    return [source for source in CHARTS if scores[source] == max(scores.values())]


def _in_order(values: dict[Keys, Any], table: Table) -> list[Keys]:
    """Sort by row, so that the table decides which of two values wins, not the user's file."""
    ranks = {row: rank for rank, row in enumerate(table.renames)}
    return sorted(values, key=lambda keys: ranks.get(table.row(keys), 0))


def _leaves(value: Any, keys: Keys = ()) -> Iterator[tuple[Keys, Any]]:
    """Yield each scalar and list that isn't empty."""
    if isinstance(value, dict):
        for key, child in value.items():
            yield from _leaves(child, (*keys, str(key)))
    elif value not in (None, "", []) or (value == "" and _is_label(keys)):
        yield keys, value


def _is_label(keys: Keys) -> bool:
    """Tell whether an empty string is meaningful here, as in a selector for a node's role."""
    return len(keys) > 1 and keys[-2].lower().endswith(("selector", "labels", "annotations"))
