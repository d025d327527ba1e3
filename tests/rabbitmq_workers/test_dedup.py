"""Deduplication stores."""

from __future__ import annotations

import asyncio
from concurrent.futures import Future
from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st

from rabbitmq_workers import App, Message, dedup
from rabbitmq_workers.app import FunctionApp
from rabbitmq_workers.dedup import ForQueue, Recent
from rabbitmq_workers.errors import ConfigError
from tests.rabbitmq_workers.places import with_source_line


@given(added=st.lists(st.sampled_from("abcdefgh")), size=st.integers(1, 5))
def test_recent_store_keeps_only_newest_ids(added: list[str], size: int) -> None:
    recent = Recent(size)
    for message_id in added:
        recent.add(message_id)
    newest = list(dict.fromkeys(reversed(added)))[:size]
    assert {each for each in "abcdefgh" if recent.seen(each)} == set(newest)


class Written:
    """A store whose methods are written in C, and do not say what they take."""

    seen = staticmethod(max)
    add = staticmethod(max)


def test_store_without_inspectable_signatures_is_accepted() -> None:
    assert isinstance(dedup.load(f"{__name__}:Written"), Written)


def test_dedup_store_is_instantiated_from_spec() -> None:
    assert isinstance(dedup.load("rabbitmq_workers.dedup:Recent"), Recent)


@pytest.mark.parametrize(
    ("spec", "problem"),
    [
        ("rabbitmq_workers.dedup", "expected module:function or module:app"),
        (
            "rabbitmq_workers.dedup:Recnt",
            "module 'rabbitmq_workers.dedup' has no 'Recnt'; did you mean 'Recent'? (dedup.py)",
        ),
        (
            "trial:no_store",
            "it raised OSError: no route to the store"
            ' (trial.py: raise OSError("no route to the store"))',
        ),
        (
            "trial:Forgetful",
            "Forgetful.add() is missing; expected seen(message_id) and add(message_id)"
            " (trial.py: class Forgetful:)",
        ),
        (
            "trial:Asynchronous",
            "Asynchronous.seen() is async; expected a plain method (trial.py: class Asynchronous:)",
        ),
        (
            "trial:Timed",
            "Timed.add() takes (message_id, seconds); expected one message_id: str"
            " (trial.py: class Timed(Forgetful):)",
        ),
    ],
)
def test_invalid_dedup_spec_raises_descriptive_config_error(spec: str, problem: str) -> None:
    with pytest.raises(ConfigError) as caught:
        dedup.load(spec)
    assert with_source_line(caught.value) == f"MQ_DEDUP={spec}: {problem}"


def test_only_repeated_messages_with_a_recorded_id_are_skipped() -> None:
    store = Recent()
    first, again, anonymous = Message(b"", "a"), Message(b"", "a", True), Message(b"", None, True)
    dedup.record(store, [first, anonymous])
    assert dedup.drop_duplicates(store, [first, again, anonymous]) == [first, anonymous]


@pytest.mark.parametrize("answer", [lambda _id: asyncio.sleep(0), lambda _id: Future()])
def test_store_returning_awaitable_is_refused(answer: Any) -> None:
    store: Any = Recent()
    store.add = answer
    with pytest.raises(TypeError, match="expected a plain result"):
        dedup.record(store, [Message(b"", "a")])


def test_each_queue_has_its_own_part_of_a_store() -> None:
    store = Recent()
    ForQueue(store, "orders").add("same")
    assert (ForQueue(store, "orders").seen("same"), ForQueue(store, "mails").seen("same")) == (
        True,
        False,
    )


def test_store_is_split_by_queue_except_for_one_plain_function() -> None:
    store = Recent()
    assert dedup.split_by_queue(None, App(), ["orders"]) == {}
    assert dedup.split_by_queue(store, FunctionApp({"orders": print}), ["orders"]) == {
        "orders": store
    }

    parts = dedup.split_by_queue(store, App(), ["orders", "mails"])
    parts["orders"].add("same")
    assert parts["orders"].seen("same")
    assert not parts["mails"].seen("same")
