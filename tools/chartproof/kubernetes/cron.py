"""The schedule of a CronJob, as github.com/robfig/cron/v3 parses it."""

import re
from typing import NamedTuple

_MACROS = ("@yearly", "@annually", "@monthly", "@weekly", "@daily", "@midnight", "@hourly")
_EVERY = re.compile(r"@every [-+]?(?:0|(?:(?:\d+(?:\.\d*)?|\.\d+)(?:ns|us|µs|μs|ms|s|m|h))+)")
_NUMBER = re.compile(r"\+?[0-9]{1,18}")


class _Field(NamedTuple):
    """One of a schedule's five fields. `names` are aliases for `low`, `low + 1` and so on."""

    name: str
    low: int
    high: int
    names: str = ""

    def number(self, text: str) -> int | None:
        """Parse a number or a name, or return None."""
        names = self.names.split()
        if text.lower() in names:
            return self.low + names.index(text.lower())
        return int(text) if _NUMBER.fullmatch(text) else None

    def accepts(self, expression: str) -> bool:
        """Return whether an expression such as `1-5/2` is valid."""
        span, has_step, step = expression.partition("/")
        if has_step and not (_NUMBER.fullmatch(step) and int(step) > 0):
            return False
        start, has_end, end = span.partition("-")

        if start in ("*", "?"):
            return True

        first = self.number(start)
        last = self.number(end) if has_end else first
        return first is not None and last is not None and self.low <= first <= last <= self.high


_FIELDS = (
    _Field("minute", 0, 59),
    _Field("hour", 0, 23),
    _Field("day of the month", 1, 31),
    _Field("month", 1, 12, "jan feb mar apr may jun jul aug sep oct nov dec"),
    _Field("day of the week", 0, 6, "sun mon tue wed thu fri sat"),
)


def schedule_problem(schedule: str) -> str | None:
    """Say why the API server refuses a new CronJob's schedule, or return None."""
    if "TZ" in schedule:
        return "put the time zone in timeZone"
    if schedule in _MACROS or _EVERY.fullmatch(schedule):
        return None

    parts = schedule.split()
    if len(parts) != len(_FIELDS):
        return "expected five fields, or a macro such as @daily"
    for field, part in zip(_FIELDS, parts, strict=True):
        if not all(field.accepts(expression) for expression in part.split(",") if expression):
            return f"expected {field.low} to {field.high} as the {field.name}, found {part!r}"
    return None
