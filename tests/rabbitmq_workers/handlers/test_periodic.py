"""Schedules are read as Kubernetes reads them. tests/cluster/drills/periodic.py asks a real one."""

import zoneinfo
from collections.abc import Iterator
from datetime import UTC, datetime, timedelta

import pytest
from hypothesis import given
from hypothesis import strategies as st

from chartproof.kubernetes.cron import schedule_problem
from rabbitmq_workers import ConfigError, Message
from rabbitmq_workers.cli.periodic import read_scheduled_time
from rabbitmq_workers.handlers.periodic import Schedule, is_stale
from scripts import vendor
from tests.support.cron import ACCEPTED, REFUSED, USELESS

NOW = datetime(2026, 12, 29, 3, 0, 20, tzinfo=UTC)


def is_accepted(text: str, time_zone: str = "Etc/UTC") -> bool:
    try:
        Schedule.parse(text, time_zone)
    except ConfigError:
        return False
    return True


@pytest.mark.parametrize("text", ACCEPTED)
def test_valid_schedule_has_a_next_run(text: str) -> None:
    assert Schedule.parse(text).next_after(NOW)


@pytest.mark.parametrize("text", [*REFUSED, *USELESS, 300, None, timedelta(hours=1)], ids=repr)
def test_invalid_schedule_is_refused_in_one_line(text: str) -> None:
    with pytest.raises(
        ConfigError, match=r"\AThe schedule .+ (is invalid\.|would never run,) .+\.\Z"
    ):
        Schedule.parse(text)


@given(st.sampled_from([0, 1, 4]), st.text("0167*?-/,+mon", min_size=1, max_size=6))
def test_any_field_is_judged_as_chartproof_judges_a_cron_job(position: int, field: str) -> None:
    text = " ".join(field if index == position else "*" for index in range(5))
    assert is_accepted(text) == (schedule_problem(text) is None and bool(field.strip(",")))


@pytest.mark.parametrize("zone", ["", "Local", "localtime", "Europe", "CEST", "../x", "A\0", None])
def test_unknown_time_zone_is_refused(zone: str) -> None:
    assert not is_accepted("@daily", zone)


@pytest.fixture
def _system_without_time_zones() -> Iterator[None]:
    zoneinfo.reset_tzpath([])
    zoneinfo.ZoneInfo.clear_cache()
    yield
    zoneinfo.reset_tzpath()


@pytest.mark.usefixtures("_system_without_time_zones")
@pytest.mark.parametrize("zone", ["US/Eastern", "Asia/Calcutta", "Europe/Berlin", "Etc/UTC"])
def test_time_zone_is_known_even_if_the_image_lacks_it(zone: str) -> None:
    assert is_accepted("@daily", zone)
    assert any(line.startswith("tzdata") for line in vendor.dependencies())


@pytest.mark.parametrize(
    ("text", "zone", "after", "expected"),
    [
        ("* * * * *", "UTC", "2026-12-31 23:59", "2027-01-01 00:00"),
        ("5/20 * * * *", "UTC", "2026-01-01 00:25", "2026-01-01 00:45"),
        ("0 0 29 2 *", "UTC", "2026-01-01 00:00", "2028-02-29 00:00"),
        ("@weekly", "UTC", "2026-12-29 00:00", "2027-01-03 00:00"),
        ("0 0 13 * fri", "UTC", "2026-01-01 00:00", "2026-01-02 00:00"),  # The 13th or a Friday.
        # */10 restricts the day, unlike *.
        ("0 0 */10 * fri", "UTC", "2026-01-01 00:00", "2026-01-02 00:00"),
        ("0 9 * * *", "Asia/Kathmandu", "2026-01-01 00:00", "2026-01-01 03:15"),
        # Daylight saving time skips 02:30 on March 29.
        ("30 2 * * *", "Europe/Berlin", "2026-03-28 01:30", "2026-03-30 00:30"),
        # 02:30 occurs twice when the clocks go back.
        ("30 2 * * *", "Europe/Berlin", "2026-10-25 00:30", "2026-10-25 01:30"),
    ],
)
def test_next_run_follows_the_fields_and_the_local_clock(
    text: str, zone: str, after: str, expected: str
) -> None:
    found = Schedule.parse(text, zone).next_after(datetime.fromisoformat(f"{after}Z"))
    assert found == datetime.fromisoformat(f"{expected}Z")


def test_job_of_a_cron_job_was_due_at_the_minute_in_its_name() -> None:
    assert read_scheduled_time("shop-digest-29975220", NOW) == NOW.replace(second=0)


@pytest.mark.parametrize("job", ["catch-up", "digest-20261229", "a-1798513200", "a-99999999"])
def test_job_that_was_created_by_hand_has_no_scheduled_time(job: str) -> None:
    assert read_scheduled_time(job, NOW) is None


def test_overdue_run_is_stale_unless_it_was_redriven() -> None:
    overdue = {"x-stale-at": 1000}
    assert is_stale(Message(b"", headers=overdue))
    assert not is_stale(Message(b"", headers={**overdue, "x-redrives": 1}))
