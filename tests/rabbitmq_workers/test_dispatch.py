"""Which of a queue's handlers gets a message, and which handlers can share a queue."""

from __future__ import annotations

from dataclasses import dataclass, make_dataclass
from datetime import UTC, datetime, timedelta
from functools import partial
from typing import Annotated, Any, Generic, Literal, NewType, TypeVar

import pytest
from pydantic import BaseModel, Field
from typing_extensions import TypedDict

from rabbitmq_workers import App, ConfigError, Message, Publishing, message_type
from rabbitmq_workers.cli.dev.worker import _with_quick_retries
from rabbitmq_workers.testing import MemoryBroker
from rabbitmq_workers.ticks import create_tick

Item = TypeVar("Item")

TOMORROW = datetime.now(UTC) + timedelta(days=1)


@dataclass
class Welcome:
    user: int


@dataclass
class DeleteAccount:
    user: int


@dataclass
class UrgentWelcome(Welcome):
    minutes: int


@message_type("user.remind", aliases=["Nag"])
class Remind(BaseModel):
    text: str


class RemindTwice(Remind):
    pass


@dataclass
class Cat:
    kind: Literal["cat"]


@dataclass
class Dog:
    kind: Literal["dog"]


@dataclass
class Box(Generic[Item]):
    user: Item


Pet = Annotated[Cat | Dog, Field(discriminator="kind")]
NewWelcome = NewType("NewWelcome", Welcome)
OtherWelcome = make_dataclass("Welcome", [("user", int)])


class Mail:
    """An app with handlers on the queue `mail`, which record what they get."""

    def __init__(self, **annotations: Any) -> None:
        self.app = App()
        self.got: list[tuple[str, object]] = []
        for name, annotation in annotations.items():
            self.add(name, annotation)

    def add(self, name: str, annotation: Any, queue: str = "mail", **options: Any) -> None:
        def handle(payload: Any) -> None:
            self.got.append((name, payload))
            if name.startswith("failing"):
                raise OSError(name)

        handle.__name__ = name
        handle.__annotations__["payload"] = annotation
        self.app.consumer(queue, **options)(handle)

    def deliver(self, *bodies: Any) -> list[dict[str, Any]]:
        """Return the headers of the dead letters."""
        with MemoryBroker(self.app, raise_errors=False) as broker:
            results = broker.deliver("mail", bodies).results
        return [dict(result.dead.headers) for result in results if result.dead]

    def refusal(self) -> str:
        with pytest.raises(ConfigError) as caught:
            MemoryBroker(self.app)
        [line] = str(caught.value).splitlines()
        return line


def test_each_message_goes_to_the_handler_of_its_type() -> None:
    mail = Mail(welcome=Welcome, delete=DeleteAccount, other=Remind | Box[int], pet=Pet)
    box = Publishing({"user": 3}, type="Box")

    assert not mail.deliver(DeleteAccount(1), Welcome(2), Remind(text="hi"), box, Dog("dog"))
    assert mail.got == [
        ("delete", DeleteAccount(1)),
        ("welcome", Welcome(2)),
        ("other", Remind(text="hi")),
        ("other", Box(3)),
        ("pet", Dog("dog")),
    ]


@pytest.mark.parametrize(
    "annotation",
    [
        Welcome,
        Welcome | None,
        Welcome | Remind,
        Welcome | dict[str, int],
        Annotated[Welcome, "a note"],
        NewWelcome,
        Box[int],
        list[Welcome],
    ],
)
def test_only_handler_never_gets_another_type(annotation: Any) -> None:
    mail = Mail(welcome=annotation)
    same_fields, subclass = DeleteAccount(1), UrgentWelcome(1, 5)
    letters = mail.deliver(same_fields, subclass, Publishing({"user": 1}, type="account.delete"))

    assert not mail.got
    assert [letter["x-exception-type"] for letter in letters] == ["UnknownTypeError"] * 3


def test_only_handler_of_a_typed_dict_takes_dicts_but_no_other_type() -> None:
    class Invite(TypedDict):
        user: int

    mail = Mail(invite=Invite)
    [letter] = mail.deliver({"user": 1}, DeleteAccount(2))

    assert [job for _, job in mail.got] == [{"user": 1}]
    assert letter["x-exception-type"] == "UnknownTypeError"


def test_unknown_type_has_the_queues_retries_and_not_a_handlers() -> None:
    mail = Mail()
    mail.add("welcome", Welcome, retries=0)
    [letter] = mail.deliver(DeleteAccount(1))

    assert (letter["x-attempts"], letter["x-failed-handler"]) == (11, "")
    assert letter["x-exception-message"].startswith(
        "no handler takes the type 'DeleteAccount'; expected Welcome. Deploy its handler"
    )


def test_unknown_type_in_a_batch_fails_alone() -> None:
    mail = Mail(welcome=list[Welcome])
    assert len(mail.deliver(Welcome(1), DeleteAccount(2), Welcome(3))) == 1
    assert [job for _, batch in mail.got for job in batch] == [Welcome(1), Welcome(3)]  # type: ignore[attr-defined]


def test_each_handler_has_its_own_retries_and_is_named_in_its_dead_letters() -> None:
    mail = Mail()
    mail.add("failing_once", Welcome, retries=0)
    mail.add("failing_thrice", DeleteAccount, retries=2)

    letters = mail.deliver(Welcome(1), DeleteAccount(1))
    attempts = {letter["x-failed-handler"]: letter["x-attempts"] for letter in letters}
    assert attempts == {"failing_once": 1, "failing_thrice": 3}


def test_handlers_of_one_name_are_told_apart_by_their_types() -> None:
    mail = Mail()
    mail.add("failing", Welcome, retries=0)
    mail.add("failing", Remind, retries=0)

    letters = mail.deliver(Welcome(1), Remind(text=""))
    names = [letter["x-failed-handler"] for letter in letters]
    assert names == ["failing[Welcome]", "failing[user.remind]"]


def test_named_class_is_published_by_its_name_which_a_subclass_does_not_inherit() -> None:
    mail = Mail(remind=Remind, twice=RemindTwice)
    with MemoryBroker(mail.app) as broker:
        broker.publish(Remind(text="a"), "mail")
        broker.publish(RemindTwice(text="b"), "mail")

    assert [message.type for message in broker.published()] == ["user.remind", "RemindTwice"]
    assert [name for name, _ in mail.got] == ["remind", "twice"]


@pytest.mark.parametrize(("kind", "is_handled"), [("Nag", True), ("Remind", False)])
def test_named_class_is_taken_by_its_alias_but_not_by_its_own_name(
    kind: str, is_handled: bool
) -> None:
    mail = Mail(welcome=Welcome, remind=Remind)
    mail.deliver(Publishing({"text": "a"}, type=kind))
    assert mail.got == ([("remind", Remind(text="a"))] if is_handled else [])


def test_message_without_a_type_goes_to_the_only_handler_that_fits() -> None:
    mail = Mail(welcome=Welcome, remind=Remind)
    assert not mail.deliver({"text": "a"}, {"user": 1})
    assert mail.got == [("remind", Remind(text="a")), ("welcome", Welcome(1))]


@pytest.mark.parametrize(
    ("annotations", "body", "attempts", "cause"),
    [
        ({"a": Welcome, "b": DeleteAccount}, {"user": 1}, 11, "its body fits a, b; publish it"),
        ({"a": Welcome | DeleteAccount, "b": Box[int]}, {"user": 1}, 11, "its body fits a, b;"),
        ({"a": Welcome, "b": Remind}, {}, 11, "fits no handler; publish it with one of the types"),
        ({"a": Welcome, "b": Remind}, "{", 1, "Invalid JSON"),
    ],
)
def test_message_without_a_type_fails_unless_exactly_one_handler_fits(
    annotations: dict[str, Any], body: Any, attempts: int, cause: str
) -> None:
    mail = Mail(**annotations)
    [letter] = mail.deliver(body)

    assert not mail.got
    assert letter["x-attempts"] == attempts
    assert cause in letter["x-exception-message"]


def test_handler_without_a_class_takes_every_type_only_if_it_is_alone() -> None:
    alone, shared = Mail(raw=dict), Mail(raw=dict, remind=Remind)

    assert not alone.deliver(Welcome(1), {"user": 2})
    assert len(shared.deliver(Welcome(1), {"user": 2})) == 1
    assert shared.got == [("raw", {"user": 2})]


@pytest.mark.parametrize("next_at", [TOMORROW, None], ids=["scheduled", "triggered"])
@pytest.mark.parametrize(("annotation", "has_schedule"), [(dict, False), (Message, True)])
def test_handler_without_a_class_does_not_get_the_tick_of_an_unknown_schedule(
    annotation: Any, has_schedule: bool, next_at: datetime | None
) -> None:
    mail = Mail(raw=annotation)
    if has_schedule:
        mail.app.periodic("@daily", queue="mail", name="cleanup")(lambda: None)

    [letter] = mail.deliver(create_tick("digest", "job-1", datetime.now(UTC), next_at))

    assert not mail.got
    assert "no periodic handler is named 'digest'" in letter["x-exception-message"]


def test_only_handler_of_messages_gets_ticks_as_a_reader_of_dead_letters_must() -> None:
    mail = Mail(raw=Message)

    assert not mail.deliver(create_tick("digest", "job-1", datetime.now(UTC)))
    assert len(mail.got) == 1


def test_handler_without_a_class_keeps_its_messages_when_a_schedule_joins_its_queue() -> None:
    mail = Mail(raw=dict)
    mail.app.periodic("@daily", queue="mail", name="digest")(lambda: mail.got.append(("ran", None)))
    tick = create_tick("digest", "job-1", datetime.now(UTC), TOMORROW)
    forwarded = Publishing(Welcome(3), headers=tick.headers)

    assert not mail.deliver(Welcome(1), {"user": 2}, forwarded, tick)
    assert mail.got == [*(("raw", {"user": user}) for user in (1, 2, 3)), ("ran", None)]


def test_periodic_handler_keeps_the_defaults_of_its_parameters() -> None:
    app, got = App(), list[object]()

    @app.periodic("@daily", queue="mail")
    def cleanup(days: int = 30) -> None:
        got.append(days)

    @app.periodic("@daily", queue="mail")
    def digest(message: Message | None = None) -> None:
        got.append(message and message.type)

    app.periodic("@weekly", queue="mail", name="purge")(partial(cleanup, days=7))

    with MemoryBroker(app) as broker:
        for name in app.schedules:
            broker.trigger(name)
    assert got == [30, "digest", 7]


def test_handler_with_the_option_type_gets_only_that_type_and_needs_no_parameter() -> None:
    mail = Mail()
    mail.add("proto", bytes, type=["proto.v2", "proto.v1"])

    @mail.app.consumer("mail", type="digest")
    def digest() -> None:
        mail.got.append(("digest", None))

    dead = mail.deliver(Publishing(b"", type="digest"), Publishing(b"\1", type="proto.v1"), b"\2")
    assert mail.got == [("digest", None), ("proto", b"\1")]
    assert len(dead) == 1


def test_published_with_a_class_leaves_out_the_messages_of_other_classes() -> None:
    with MemoryBroker(queues=["mail"]) as broker:
        broker.publish(DeleteAccount(1), "mail")
        broker.publish(Welcome(2), "mail")
        broker.publish({"user": 3}, "mail")

    assert broker.published("mail", Welcome) == [Welcome(2), Welcome(3)]
    assert len(broker.published("mail", dict)) == 3


def test_handlers_add_up_the_options_and_bindings_of_their_queue() -> None:
    mail = Mail()
    mail.add("welcome", Welcome, concurrency=4, exchange="users", routing_key="new", retries=1)
    mail.add("delete", DeleteAccount, concurrency=4, prefetch=9, exchange="users", retries=2)
    mail.add("remind", Remind, exchange="users", routing_key="new")

    assert mail.app.consumers["mail"].options == {"concurrency": 4, "prefetch": 9}
    assert mail.app.bindings == [("users", "new", "mail"), ("users", "#", "mail")]


@pytest.mark.parametrize(
    ("option", "first", "second"),
    [
        ("concurrency", 2, 8),
        ("prefetch", 2, 8),
        ("pool", "threads", "processes"),
        ("single_active_consumer", True, False),
        ("max_messages_per_process", 2, 8),
    ],
)
def test_handlers_that_disagree_on_an_option_of_the_queue_are_refused(
    option: str, first: Any, second: Any
) -> None:
    mail = Mail()
    mail.add("welcome", Welcome, **{option: first})

    expected = f"remind sets {option}={second!r}, but the queue 'mail' already has {option}="
    with pytest.raises(ConfigError, match=expected):
        mail.add("remind", Remind, **{option: second})


@pytest.mark.parametrize(
    ("annotations", "error"),
    [
        ({"a": Welcome, "b": Welcome | Remind}, "both take the type 'Welcome'"),
        ({"a": Welcome, "b": OtherWelcome}, "both take the type 'Welcome'"),
        ({"a": Remind, "b": make_dataclass("Nag", [])}, "both take the type 'Nag'"),
        ({"a": Welcome | OtherWelcome}, "both have the type 'Welcome'; rename one"),
        ({"a": list[Welcome], "b": Remind}, "takes batches, so b ("),
        ({"a": Remind, "b": list[Welcome]}, "takes batches, so a ("),
        ({"a": dict, "b": Message}, "no type tells a ("),
    ],
)
def test_handlers_that_cannot_share_a_queue_are_refused_with_their_place(
    annotations: dict[str, Any], error: str
) -> None:
    line = Mail(**annotations).refusal()
    assert error in line
    assert "test_dispatch.py:" in line


def test_sync_handler_beside_an_async_one_is_refused() -> None:
    mail = Mail(welcome=Welcome)

    @mail.app.consumer("mail")
    async def remind(_job: Remind) -> None: ...

    assert "is async, but welcome (" in mail.refusal()


def test_two_classes_of_one_name_are_refused_on_different_queues_unless_both_are_named() -> None:
    mail = Mail(welcome=Welcome)
    mail.add("other", OtherWelcome, queue="billing")
    assert "both have the type 'Welcome'" in mail.refusal()

    mail = Mail(remind=Remind)
    mail.add("view", message_type("user.remind")(make_dataclass("View", [])), queue="billing")
    assert not mail.deliver(Remind(text="a"))


def test_option_type_on_a_handler_of_a_class_is_refused() -> None:
    mail = Mail()
    mail.add("welcome", Welcome, type="user.welcome")
    assert "remove type=, and put @message_type on the class" in mail.refusal()


@pytest.mark.parametrize(
    ("name", "aliases", "target", "error"),
    [
        (Welcome, (), Welcome, "@message_type has no name"),
        ("", (), Welcome, "the type '': expected text of 1 to 255 bytes"),
        ("a", ["é" * 128], Welcome, "expected text of 1 to 255 bytes"),
        ("a", [Welcome], Welcome, "expected text of 1 to 255 bytes"),
        ("a", (), Mail, "expected a pydantic model or a dataclass below it"),
    ],
)
def test_invalid_message_type_is_refused(name: Any, aliases: Any, target: type, error: str) -> None:
    with pytest.raises(ConfigError, match=error):
        message_type(name, aliases=aliases)(target)


def test_dev_shortens_each_handlers_retries_and_adds_none() -> None:
    mail = Mail()
    mail.add("failing_once", Welcome, retries=0)
    mail.add("failing_forever", DeleteAccount, retries=-1)
    mail.app.consumers["mail"] = _with_quick_retries(mail.app.consumers["mail"].resolve())

    letters = mail.deliver(Welcome(1), DeleteAccount(1), Remind(text=""))
    attempts = {letter["x-failed-handler"]: letter["x-attempts"] for letter in letters}
    assert attempts == {"failing_once": 1, "failing_forever": 4, "": 4}
