"""Cron schedules, and the messages that each start one run of a periodic handler.

A schedule is read as Kubernetes reads it, which uses github.com/robfig/cron/v3.
"""

import re
from contextlib import suppress
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta, tzinfo
from time import time
from typing import Any, NamedTuple
from uuid import uuid4
from zoneinfo import ZoneInfo

from rabbitmq_workers.delays import encode_due_time, read_time
from rabbitmq_workers.errors import ConfigError
from rabbitmq_workers.headers import DUE_AT, REDRIVES, STALE_AT
from rabbitmq_workers.message import Message, Publishing

DEFAULT_TIME_ZONE = "Etc/UTC"
MACROS = {
    "@yearly": "0 0 1 1 *",
    "@annually": "0 0 1 1 *",
    "@monthly": "0 0 1 * *",
    "@weekly": "0 0 * * 0",
    "@daily": "0 0 * * *",
    "@midnight": "0 0 * * *",
    "@hourly": "0 * * * *",
}
MONTHS = ("jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec")
WEEKDAYS = ("sun", "mon", "tue", "wed", "thu", "fri", "sat")
LONGEST_MONTHS = (31, 29, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31)
HORIZON = timedelta(days=5 * 366)
"""How far ahead to search for the next run, which is as far as Kubernetes does."""


class Allowed(NamedTuple):
    """The numbers that one field allows."""

    numbers: frozenset[int]
    has_star: bool


class Field(NamedTuple):
    """One of the five cron fields. `names`, such as `jan`, stand for the numbers from `low` on."""

    name: str
    low: int
    high: int
    names: tuple[str, ...] = ()

    def parse(self, text: str) -> Allowed:
        """Parse a list such as `1-5/2,7`. Raises a ValueError that says what is valid."""
        try:
            items = [self._parse_item(item) for item in text.split(",") if item]
        except ValueError:
            items = []

        if not items:
            raise ValueError(
                f"The {self.name} can't be {text!r}. Use numbers from {self.low} to {self.high}, as"
                " in *, */2, 1-5 or 1,3."
            )

        numbers = frozenset(number for item in items for number in item.numbers)
        return Allowed(numbers, any(item.has_star for item in items))

    def _parse_item(self, item: str) -> Allowed:
        span, has_step, step_text = item.partition("/")
        step = _parse_number(step_text) if has_step else 1
        start, has_end, end = span.partition("-")
        if start in ("*", "?"):
            return Allowed(frozenset(range(self.low, self.high + 1, step)), has_star=step == 1)

        first = last = self._parse_value(start)
        if has_end:
            last = self._parse_value(end)
        elif has_step:
            last = self.high

        if not self.low <= first <= last <= self.high:
            raise ValueError(item)
        return Allowed(frozenset(range(first, last + 1, step)), has_star=False)

    def _parse_value(self, text: str) -> int:
        if text.lower() in self.names:
            return self.low + self.names.index(text.lower())
        return _parse_number(text)


FIELDS = (
    Field("minute", 0, 59),
    Field("hour", 0, 23),
    Field("day of the month", 1, 31),
    Field("month", 1, 12, MONTHS),
    Field("day of the week", 0, 6, WEEKDAYS),
)


@dataclass(frozen=True)
class Schedule:
    """A parsed cron schedule, with its time zone."""

    text: str
    time_zone: str
    zone: tzinfo
    minutes: Allowed
    hours: Allowed
    days: Allowed
    months: Allowed
    weekdays: Allowed

    @classmethod
    def parse(cls, text: str, time_zone: str = DEFAULT_TIME_ZONE) -> Schedule:
        """Parse a schedule such as `0 3 * * *`.

        Raises ConfigError for what Kubernetes refuses, for `@every`, and if it would never run.
        """
        zone = _load_zone(time_zone)
        try:
            fields = _parse_fields(text)
        except ValueError as error:
            raise ConfigError(f"The schedule {text!r} is invalid. {error}") from None

        schedule = cls(" ".join(text.split()), time_zone, zone, *fields)
        if not schedule._has_a_day():
            raise ConfigError(
                f"The schedule {text!r} would never run, because its months have no such day."
                " Choose a date that exists."
            )
        return schedule

    def next_after(self, moment: datetime) -> datetime | None:
        """Return the first run after an aware time, in UTC, or None if there is none in five years.

        If daylight saving time skips a local time, it has no run. A repeated local time has two.
        """
        candidate = moment.astimezone(UTC).replace(second=0, microsecond=0) + timedelta(minutes=1)
        while candidate < moment + HORIZON:
            local = candidate.astimezone(self.zone)
            if not (self._matches_day(local) and local.hour in self.hours.numbers):
                candidate += timedelta(minutes=60 - local.minute)
            elif local.minute not in self.minutes.numbers:
                candidate += timedelta(minutes=1)
            else:
                return candidate
        return None

    def _matches_day(self, local: datetime) -> bool:
        if local.month not in self.months.numbers:
            return False

        is_day = local.day in self.days.numbers
        is_weekday = local.isoweekday() % 7 in self.weekdays.numbers
        if self.days.has_star or self.weekdays.has_star:
            return is_day and is_weekday
        return is_day or is_weekday

    def _has_a_day(self) -> bool:
        longest = max(LONGEST_MONTHS[month - 1] for month in self.months.numbers)
        return min(self.days.numbers) <= longest or not self.weekdays.has_star


def create_run(
    name: str, message_id: str, scheduled_at: datetime, next_at: datetime | None = None
) -> Publishing:
    """Return the message of one run of `name`. Workers skip it once `next_at` has passed."""
    headers: dict[str, Any] = {}
    if next_at:
        headers[STALE_AT] = encode_due_time(next_at.timestamp())
        # Kubernetes may run a Job twice, so set a due time, which makes `Message.repeated` true.
        headers[DUE_AT] = encode_due_time(scheduled_at.timestamp())

    timestamp = int(scheduled_at.timestamp())
    return Publishing({}, id=message_id, type=name, timestamp=timestamp, headers=headers)


def create_manual_run(name: str) -> Publishing:
    """Return a message that runs the handler `name` now, and is never skipped."""
    return create_run(name, f"{name}-{uuid4().hex}", datetime.now(UTC))


def is_stale(message: Message) -> bool:
    """Return True if the run after this one is already due. A redriven run is never stale."""
    headers = message.headers
    if STALE_AT not in headers or REDRIVES in headers:
        return False
    return 0 < read_time(headers, STALE_AT) <= time()


def _parse_fields(text: object) -> list[Allowed]:
    if not isinstance(text, str):
        raise ValueError(
            'Pass a cron expression, as in @app.periodic("*/5 * * * *", queue="periodic").'
        )
    if "TZ" in text:
        raise ValueError(
            "Remove the time zone from the schedule, and pass it separately, as in"
            ' time_zone="Europe/Berlin".'
        )
    if text.startswith("@every"):
        raise ValueError(
            '@every is not supported. Write five cron fields, such as "*/5 * * * *" for every five'
            " minutes."
        )

    parts = MACROS.get(text, text).split()
    if len(parts) != len(FIELDS):
        raise ValueError(
            "Write five fields (minute, hour, day of the month, month and day of the week), such as"
            ' "0 3 * * *", or a macro such as @daily.'
        )
    return [field.parse(part) for field, part in zip(FIELDS, parts, strict=True)]


def _parse_number(text: str) -> int:
    if not re.fullmatch(r"\+?[0-9]{1,18}", text):
        raise ValueError(text)
    return int(text)


def _load_zone(name: object) -> tzinfo:
    # The database's folder also has files such as `localtime`, which a cluster may lack.
    if isinstance(name, str) and name[:1].isupper():
        with suppress(KeyError, ValueError, OSError):
            return ZoneInfo(name)

    raise ConfigError(f"The time zone {name!r} is unknown. Use a name such as Europe/Berlin.")
