"""Which of a queue's handlers gets a message, and which handlers can share a queue."""

import re
from dataclasses import dataclass, make_dataclass
from datetime import UTC, datetime, timedelta
from functools import partial
from typing import Annotated, Any, Literal, NewType

import pytest
from pydantic import BaseModel, Field
from typing_extensions import TypedDict

from rabbitmq_workers import App, ConfigError, Message, Publishing, message_type
from rabbitmq_workers.cli.dev.worker import _with_quick_retries
from rabbitmq_workers.handlers.periodic import create_manual_run, create_run
from rabbitmq_workers.loading.app_loading import check_app
from rabbitmq_workers.testing import MemoryBroker

YESTERDAY = datetime.now(UTC) - timedelta(days=1)


@dataclass
class Welcome:
    user: int


@dataclass
class DeleteAccount:
    user: int


@dataclass
class UrgentWelcome(Welcome):
    minutes: int


@message_type("user.remind")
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
class Box[Item]:
    user: Item


Pet = Annotated[Cat | Dog, Field(discriminator="kind")]
NewWelcome = NewType("NewWelcome", Welcome)
OtherWelcome = make_dataclass("Welcome", [("user", int)])
ViewOfRemind = message_type("user.remind")(make_dataclass("View", []))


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
        """Deliver the bodies to `mail`, and return the headers of the dead letters."""
        with MemoryBroker(self.app, raise_errors=False) as broker:
            results = broker.deliver("mail", bodies).results
        return [dict(result.dead.headers) for result in results if result.dead]

    def choose(self, kind: str | None, route: str | None) -> str | None:
        """Return the handler of a message that came by "EXCHANGE:KEY", or straight to the queue."""
        message = Message(b"")
        message.properties.type = kind
        message.exchange, message.routing_key = (route or ":mail").split(":")

        check_app(self.app)
        handler = self.app.consumers["mail"].create_table().find(message)
        return handler.name if handler else None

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
        "The message has the type 'DeleteAccount', so the worker can't choose a handler. The"
        " queue's handlers take the type Welcome. Deploy a handler"
    )


def test_matching_key_with_another_type_is_refused_with_a_type_option_that_works() -> None:
    def publish_to(mail: Mail) -> Message | None:
        with MemoryBroker(mail.app, raise_errors=False) as broker:
            broker.publish(DeleteAccount(1), "new", "users")
            [result] = broker.consumed("mail").results
        return result.dead

    refusing, advised = Mail(), Mail()
    route = {"exchange": "users", "routing_key": "new"}
    refusing.add("welcome", Welcome, **route)
    advised.add("welcome", Welcome, type=["Welcome", "DeleteAccount"], **route)

    letter = publish_to(refusing)
    publish_to(advised)

    assert letter
    error = letter.headers["x-exception-message"]
    assert "The routing key matches, but the type doesn't" in error
    assert 'type=["Welcome", "DeleteAccount"]' in error
    assert (refusing.got, advised.got) == ([], [("welcome", Welcome(1))])


@pytest.mark.parametrize(
    ("kind", "key", "expected"),
    [
        ("user.remnd", "new", "the handlers for that key take the type user.remind, Welcome. "),
        ("user.remnd", "new", 'type=["user.remind", "user.remnd"]'),
        ("Dog", "back", "the handlers for that key take the type Cat. "),
        ("Dog", "gone", "or the routing keys users:new, users:new, users:back, users:left. "),
        ("Cat", "new", "publish the message with the routing key of one of them"),
    ],
)
def test_error_for_a_message_without_a_handler_fits_its_type_and_key(
    kind: str, key: str, expected: str
) -> None:
    mail = Mail()
    mail.add("welcome", Welcome, exchange="users", routing_key="new")
    mail.add("remind", Remind, exchange="users", routing_key="new")
    mail.add("greet", Cat, exchange="users", routing_key="back")
    mail.add("miss", Cat, exchange="users", routing_key="left")
    message = Message(b"")
    message.properties.type, message.exchange, message.routing_key = kind, "users", key

    assert expected in str(mail.app.consumers["mail"].create_table().explain(message))


def test_unknown_type_in_a_batch_fails_alone() -> None:
    mail = Mail(welcome=list[Welcome])
    assert len(mail.deliver(Welcome(1), DeleteAccount(2), Welcome(3))) == 1
    assert [job for _, batch in mail.got for job in batch] == [Welcome(1), Welcome(3)]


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


def test_named_class_is_not_taken_by_its_own_name() -> None:
    assert Mail(remind=Remind).choose("Remind", None) is None


def test_type_of_another_language_fails_with_an_error_that_names_the_option_type() -> None:
    [letter] = Mail(welcome=Welcome).deliver(Publishing({"user": 1}, type="Shop.Welcome, Shop"))

    assert "the type 'Shop.Welcome, Shop'" in letter["x-exception-message"]
    assert "type=" in letter["x-exception-message"]


@pytest.mark.parametrize("option", ["Shop.Job, Shop", ["Welcome", "Shop.Job, Shop"], "*"])
@pytest.mark.parametrize(
    ("annotation", "payload"),
    [
        (Welcome, Welcome(1)),
        (Welcome | None, Welcome(1)),
        (list[Welcome], [Welcome(1)]),
        (Pet, Dog("dog")),
    ],
)
def test_option_type_admits_the_type_of_another_language(
    option: Any, annotation: Any, payload: object
) -> None:
    mail = Mail()
    mail.add("job", annotation, type=option)

    assert not mail.deliver(Publishing({"user": 1, "kind": "dog"}, type="Shop.Job, Shop"))
    assert mail.got == [("job", payload)]


def test_option_type_replaces_the_name_of_the_class() -> None:
    mail = Mail(welcome=Welcome)
    mail.add("again", Welcome, type="WelcomeBack")

    assert mail.choose("Welcome", None) == "welcome"
    assert mail.choose("WelcomeBack", None) == "again"


def test_union_with_a_discriminator_needs_no_type() -> None:
    mail = Mail(pet=Pet)

    assert not mail.deliver({"kind": "dog"})
    assert mail.got == [("pet", Dog("dog"))]


def test_message_without_type_and_key_fails_although_its_body_fits_only_one_sibling() -> None:
    mail = Mail(welcome=Welcome, remind=Remind)
    [letter] = mail.deliver({"user": 1})

    assert not mail.got
    assert letter["x-exception-message"].startswith("The message has no type, so the worker can't")


@pytest.mark.parametrize("rest", [None, "rest"])
@pytest.mark.parametrize(
    ("kind", "route", "expected"),
    [
        ("DeleteAccount", None, "delete"),
        ("DeleteAccount", "users:new", "delete"),
        (None, "users:gone", "delete"),
        (None, "users:new", "welcome"),
        ("Welcome", "users:new", "welcome"),
        ("Welcome", "users:back", "again"),
        ("Welcome", "users:log.in", "log"),
        ("Unknown", "users:log.in", "log"),
        (None, "users:log", "log"),
        ("Welcome", None, None),
        ("Welcome", "users:gone", None),
        ("Unknown", "users:gone", None),
        ("Unknown", None, None),
        (None, "users:other", None),
        (None, "admins:gone", None),
        (None, None, None),
    ],
)
def test_siblings_are_chosen_by_type_then_by_key_and_a_catch_all_gets_the_rest(
    kind: str | None, route: str | None, expected: str | None, rest: str | None
) -> None:
    mail = Mail()
    if rest:
        mail.add(rest, Message, type="*")
    mail.add("welcome", Welcome, exchange="users", routing_key="new")
    mail.add("again", Welcome, exchange="users", routing_key="back")
    mail.add("delete", DeleteAccount, exchange="users", routing_key=["left", "gone"])
    mail.add("log", dict, exchange="users", routing_key="log.#")

    assert mail.choose(kind, route) == (expected or rest)


@pytest.mark.parametrize("rest", [None, "rest"])
@pytest.mark.parametrize(
    ("annotation", "kind", "route", "is_taken"),
    [
        (Welcome, None, None, True),
        (Welcome, None, "users:new", True),
        (Welcome, None, "users:gone", False),
        (Welcome, None, "admins:new", False),
        (Welcome, "Other", "users:new", False),
        (dict, "Other", None, True),
        (dict, "Other", "users:new", True),
        (dict, "Other", "users:gone", False),
    ],
)
def test_lone_handler_takes_what_contradicts_neither_its_type_nor_its_key(
    annotation: Any, kind: str | None, route: str | None, is_taken: bool, rest: str | None
) -> None:
    mail = Mail()
    mail.add("lone", annotation, exchange="users", routing_key="new")
    if rest:
        mail.add(rest, Message, type="*")

    assert mail.choose(kind, route) == ("lone" if is_taken else rest)


def test_lone_handler_without_type_and_key_takes_everything() -> None:
    assert Mail(raw=dict).choose("Welcome", "users:new") == "raw"


def test_key_that_two_siblings_match_selects_neither() -> None:
    mail = Mail()
    mail.add("welcome", Welcome, exchange="users")
    mail.add("delete", DeleteAccount, exchange="users", routing_key="gone")

    assert mail.choose(None, "users:gone") is None


def test_handlers_of_any_type_take_only_their_own_keys() -> None:
    mail = Mail()
    mail.add("welcome", Welcome, type="*", exchange="users", routing_key="new")
    assert mail.choose("Shop.Deleted", "users:gone") is None

    mail.add("delete", DeleteAccount, type="*", exchange="users", routing_key="gone")
    mail.add("rest", Message, type="*")
    assert mail.choose("Shop.Deleted", "users:gone") == "delete"
    assert mail.choose("Shop.Deleted", None) == "rest"


@pytest.mark.parametrize(
    ("route", "expected"),
    [
        ("direct:*", "direct"),
        ("direct:word", None),
        ("fanout:other", "fanout"),
        ("amq.direct:mail", "built_in"),
        ("amq.direct:other", None),
    ],
)
def test_keys_match_as_on_their_exchange_even_if_it_is_declared_later(
    route: str, expected: str | None
) -> None:
    mail = Mail()
    mail.add("direct", dict, exchange="direct", routing_key="*")
    mail.add("fanout", dict, exchange="fanout", routing_key="ignored")
    mail.add("built_in", dict, exchange="amq.direct")
    mail.app.declare_exchange("direct", "direct")
    mail.app.declare_exchange("fanout", "fanout")

    assert mail.choose(None, route) == expected


def test_handlers_of_one_name_and_type_are_told_apart_by_their_keys() -> None:
    mail = Mail()
    mail.add("handle", Welcome, exchange="users", routing_key="new")
    mail.add("handle", Welcome, exchange="users", routing_key="back")

    assert mail.choose("Welcome", "users:back") == "handle[Welcome users:back]"


@pytest.mark.parametrize("annotation", [dict, str, bytes, Message])
def test_sibling_without_type_and_key_is_refused(annotation: Any) -> None:
    refusal = Mail(ship=annotation, cancel=DeleteAccount).refusal()
    assert re.search(
        r"and 'cancel' .* would get the same messages\. .* 'ship' has neither", refusal
    )


@pytest.mark.parametrize("annotation", [dict, Welcome])
@pytest.mark.parametrize("key", ["user.new", "user.*", ()])
def test_siblings_of_the_same_type_or_none_are_refused_if_their_keys_overlap(
    annotation: Any, key: Any
) -> None:
    mail = Mail()
    mail.add("one", annotation, exchange="users", routing_key="user.new")
    mail.add("other", annotation, exchange="users", routing_key=key)

    assert "overlap. Give each handler a different routing_key= or type=" in mail.refusal()


def test_schedule_on_the_queue_of_an_ordinary_handler_is_refused() -> None:
    mail = Mail(welcome=Welcome)
    mail.app.periodic("@daily", queue="mail", name="digest")(lambda: None)

    assert "Give your periodic handlers their own queue" in mail.refusal()


def test_lone_periodic_handler_runs_neither_on_another_run_nor_on_a_stray_message() -> None:
    mail = Mail()
    mail.app.periodic("@daily", queue="mail", name="cleanup")(lambda: None)

    run, stray = mail.deliver(create_manual_run("digest"), {})

    assert "no periodic handler named 'digest'" in run["x-exception-message"]
    assert "The message has no type" in stray["x-exception-message"]


def test_only_handler_of_messages_gets_stale_runs_as_a_reader_of_dead_letters_must() -> None:
    mail = Mail(raw=Message)

    assert not mail.deliver(create_run("digest", "job-1", YESTERDAY, YESTERDAY))
    assert len(mail.got) == 1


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

    expected = f"'remind' .* sets {option}={second!r}, but the queue 'mail' already has {option}="
    with pytest.raises(ConfigError, match=expected):
        mail.add("remind", Remind, **{option: second})


@pytest.mark.parametrize(
    ("annotations", "error"),
    [
        ({"a": Welcome, "b": Welcome | Remind}, "both take the type 'Welcome'"),
        ({"a": Welcome, "b": OtherWelcome}, "both take the type 'Welcome'"),
        ({"a": Remind, "b": ViewOfRemind}, "both take the type 'user.remind'"),
        ({"a": Welcome | OtherWelcome}, "both have the message type 'Welcome'. Rename one"),
        ({"a": list[Welcome], "b": Remind}, "can't share a queue with the handler 'b' ("),
        ({"a": Remind, "b": list[Welcome]}, "can't share a queue with the handler 'a' ("),
        ({"a": Welcome, "b": Message}, "and 'b' has neither"),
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

    assert "can't share a queue with the regular function 'welcome' (" in mail.refusal()


def test_two_classes_of_one_name_are_refused_on_different_queues_unless_both_are_named() -> None:
    mail = Mail(welcome=Welcome)
    mail.add("other", OtherWelcome, queue="billing")
    assert "both have the message type 'Welcome'" in mail.refusal()

    mail = Mail(remind=Remind)
    mail.add("view", ViewOfRemind, queue="billing")
    assert not mail.deliver(Remind(text="a"))


@pytest.mark.parametrize(
    ("name", "target", "error"),
    [
        (Welcome, Welcome, "@message_type needs a name"),
        ("", Welcome, "type can't be ''. Use a printable str of 1 to 255 bytes"),
        ("é" * 128, Welcome, "a printable str of 1 to 255 bytes"),
        (["a"], Welcome, "a printable str of 1 to 255 bytes"),
        ("a", Mail, "needs a pydantic model or a dataclass"),
    ],
)
def test_invalid_message_type_is_refused(name: Any, target: type, error: str) -> None:
    with pytest.raises(ConfigError, match=error):
        message_type(name)(target)


def test_dev_keeps_each_handlers_retries_and_shortens_their_delays() -> None:
    mail = Mail()
    mail.add("failing_once", Welcome, retries=0)
    mail.add("failing_forever", DeleteAccount, retries=-1)

    spec = _with_quick_retries(mail.app.consumers["mail"].resolve())

    retries = {handler.name: handler.options["retries"] for handler in spec.handlers}
    assert retries == {"failing_once": 0, "failing_forever": -1}
    assert [handler.options["backoff"] for handler in spec.handlers] == [0.1, 5]

    unclaimed = spec.options  # for a message that no handler takes
    assert (unclaimed["retries"], unclaimed["backoff"]) == (10, 0.1)


@pytest.mark.parametrize("option", [(), "*"])
def test_type_does_not_select_a_handler_against_its_key_if_a_sibling_bound_the_message(
    option: Any,
) -> None:
    mail = Mail()
    mail.add("welcome", Welcome, exchange="users", routing_key="user.new")
    mail.add("rest", dict, type=option, exchange="users", routing_key="user.*")

    assert mail.choose("Welcome", "users:user.gone") == "rest"
    assert mail.choose("Welcome", "users:user.new") == "welcome"
    assert mail.choose("Welcome", "users:former-key") == "welcome"
    assert mail.choose("Welcome", None) == "welcome"
