"""Jobs that run alongside a main task."""

from collections.abc import Callable
from functools import partial
from threading import Event
from unittest.mock import Mock

import pytest

from chartproof.threads import alongside


def test_job_runs_while_the_main_task_does() -> None:
    has_run = Event()

    assert alongside(partial(has_run.wait, 30), [has_run.set]) == (True, [None])


def test_jobs_that_are_left_get_a_second_thread_and_keep_their_order() -> None:
    has_run = Event()
    jobs: list[Callable[[], object]] = [
        partial(has_run.wait, 30),
        *(partial(int, it) for it in "123"),
        has_run.set,
    ]

    assert alongside(lambda: "main", jobs) == ("main", [True, 1, 2, 3, None])


def test_no_further_job_starts_once_the_main_task_has_failed() -> None:
    later = Mock()
    jobs: list[Callable[[], object]] = [partial(Event().wait, 1), later]

    with pytest.raises(KeyboardInterrupt):
        alongside(Mock(side_effect=KeyboardInterrupt), jobs)

    later.assert_not_called()
