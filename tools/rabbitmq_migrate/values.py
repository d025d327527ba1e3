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
from rabbitmq_migrate.report import Report, find_chart_errors
from rabbitmq_migrate.table import Keys, Rename, Table, load

CHARTS = ("bitnami", "cloudpirates", "groundhog2k")
_TEMPLATE = "was a template for the old chart; replace it with its result and convert again"
_SETTING = re.compile(r"(?m)^[ \t]*([\w.\\-]+)[ \t]*=[ \t]*('''(?s:.*?)'''|.*\S)")


def convert(old: dict[str, Any], chart: Chart, source: str | None = None) -> Report:
    """Convert `old`, and check the result by rendering `chart`.

    `source` is one of CHARTS, "operator", or None to detect the chart. Raises InputError if the
    values fit several charts with different results.
    """
    candidates = [source] if source else _detect(old)
    drafts = {name: translate(old, load(name), chart) for name in candidates}
    draft, *others = drafts.values()
    sources = " or ".join(drafts)
    if any(other.values != draft.values for other in others):
        raise InputError(f"these values could be for {sources}: choose one with --from")

    notes = [f"{name}: {why}" for name, why in sorted(draft.left_out.items())]
    notes += dict.fromkeys(draft.caveats)
    carried = len(draft.given) - len(draft.left_out)
    summary = f"{carried} of {len(draft.given)} values carried over from {sources}"
    return Report(draft.values, notes, find_chart_errors(chart, draft.values), summary)


def translate(old: dict[str, Any], table: Table, chart: Chart) -> Draft:
    """Apply a table to `old`, without rendering. Ignores empty values and disabled sections."""
    draft = Draft()
    given = dict(_leaves(old))
    values = _without_disabled(given | _missing_defaults(old, table), old, table)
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


def _missing_defaults(old: dict[str, Any], table: Table) -> dict[Keys, Any]:
    """Return the old chart's defaults for the values that the user didn't set."""
    defaults: dict[Keys, Any] = {}
    for name, default in table.defaults.items():
        keys = tuple(name.split("."))
        if not any(_leaves(dig(old, *keys))):
            defaults.update(_leaves(default, keys))
    return defaults


def _without_disabled(
    values: dict[Keys, Any], old: dict[str, Any], table: Table
) -> dict[Keys, Any]:
    """Leave out the sections whose `enabled` is not true."""
    disabled = tuple(
        f"{section}." for section in table.switches if not dig(old, *section.split("."), "enabled")
    )
    return {
        keys: value for keys, value in values.items() if not ".".join(keys).startswith(disabled)
    }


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
    if quoted:
        return quoted[1]
    return value.partition("#")[0].strip()


def _apply(
    draft: Draft, table: Table, values: dict[Keys, Any], keys: Keys, origin: list[str]
) -> bool:
    """Carry one value over, or record why not. Return False if the table doesn't cover it."""
    value = values[keys]
    row = table.row(keys)
    if value in table.fixed.get(".".join(keys), []):
        return True

    rename = table.renames.get(row)
    if rename and rename.if_equal and value != values.get(tuple(rename.if_equal.split("."))):
        rename = None

    if row and not rename:
        draft.leave_out(origin, table.notes[row])
        return True
    if re.search(r"\{\{.*\}\}", str(value)):
        draft.leave_out(origin, _TEMPLATE)
        return True
    if not rename:
        return False

    below = keys[len(row.split(".")) :]
    try:
        _set(draft, rename, value, below, values)
    except (AttributeError, LookupError, TypeError, ValueError):
        draft.leave_out(origin, f"has an unexpected form; set {rename.to} yourself")
        return True

    draft.origins[rename.to] += origin
    if rename.caveat:
        draft.caveats.append(f"{row}: carried over, but {rename.caveat}")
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

    scores = {source: _score(old, load(source)) for source in CHARTS}
    best = max(scores.values())
    return [source for source in CHARTS if scores[source] == best]


def _score(old: dict[str, Any], table: Table) -> int:
    """Rate how well a table knows the names in `old`. A longer name counts for more."""
    rows = set()
    for keys, _ in _leaves(old):
        name = ".".join(keys)
        rows.add(name if name in (*table.fixed, table.config) else table.row(keys))
    return sum(len(row.split(".")) for row in rows if row)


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
