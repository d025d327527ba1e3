"""Tasks: what `send` publishes, what the function gets, and which signatures are refused."""

import asyncio
import inspect
import json
import sys
from collections.abc import Callable
from dataclasses import dataclass
from datetime import UTC, date, datetime, timedelta
from decimal import Decimal
from enum import Enum
from functools import wraps
from pathlib import Path
from textwrap import dedent
from types import ModuleType
from typing import Any
from uuid import UUID

import pytest
from django.utils.datastructures import MultiValueDict
from django.utils.functional import lazystr
from pydantic import BaseModel, SecretStr, create_model
from werkzeug.datastructures import MultiDict

from rabbitmq_workers import (
    App,
    BadMessageError,
    ConfigError,
    Message,
    Publisher,
    UnconfirmedError,
    UnroutableError,
    publish,
    publish_many,
    publish_many_async,
)
from rabbitmq_workers.loading.app_loading import check_app
from rabbitmq_workers.testing import MemoryBroker


class Plan(Enum):
    FREE = "free"


class Address(BaseModel):
    city: str


@dataclass
class Point:
    x: int


app = App()
calls: list[object] = []


@app.task("mail")
def welcome(user: int, lang: str = "en", *, dry_run: bool = False) -> str:
    calls.append((user, lang, dry_run))
    return "sent"


@app.task("mail", type=["remind", "nag"])
def remind(message: Message, user: int) -> None:
    calls.append((message.id, message.type, user))


@app.task("mail")
def notify(message: str, self: int = 0) -> None:
    calls.append((message, self))


@app.task("mail")
def draw(point: Point, extra: Any = None) -> None:
    calls.append((point, extra))


@app.task("reports")
async def report(user: int) -> None:
    await asyncio.sleep(0)
    calls.append(user)


@pytest.fixture(autouse=True)
def _forget_calls() -> None:
    calls.clear()


@pytest.fixture
def load(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Callable[[str], Any]:
    """Provide a function that imports source text as jobs.py, after a prelude with `app`."""

    def load(source: str) -> ModuleType:
        module = ModuleType("jobs")
        monkeypatch.setitem(sys.modules, "jobs", module)

        file = tmp_path / "jobs.py"
        file.write_text(f"from rabbitmq_workers import *\napp = App()\n{dedent(source)}")
        exec(compile(file.read_text(), file, "exec", dont_inherit=True), vars(module))  # noqa: S102
        return module

    return load


def test_send_publishes_only_the_passed_arguments_as_json_with_the_name_as_type() -> None:
    with MemoryBroker(app) as broker:
        welcome.send(7, dry_run=True)

    [message] = broker.published("mail")
    assert json.loads(message.body) == {"user": 7, "dry_run": True}
    assert (message.type, message.content_type) == ("welcome", "application/json")
    assert calls == [(7, "en", True)]


def test_direct_call_runs_the_function_and_sends_nothing() -> None:
    with MemoryBroker(app) as broker:
        assert welcome(7) == "sent"
    assert not broker.published()


def test_async_task_stays_a_coroutine_function_and_is_awaited() -> None:
    async def view() -> None:
        async with MemoryBroker(app):
            await report.send_async(7)

    asyncio.run(view())
    assert calls == [7]
    assert inspect.iscoroutinefunction(report)


def test_async_task_under_a_plain_decorator_is_awaited() -> None:
    own = App()

    def logged(function: Callable[..., object]) -> Callable[..., object]:
        @wraps(function)
        def wrapper(*args: object, **kwargs: object) -> object:
            return function(*args, **kwargs)

        return wrapper

    @own.task("reports")
    @logged
    async def export(user: int) -> None:
        calls.append(user)

    task: Any = export
    with MemoryBroker(own):
        task.send(7)
    assert calls == [7]


def test_task_can_also_be_periodic() -> None:
    own = App()

    @own.periodic("@daily", queue="periodic")
    @own.task("mail")
    def digest(days: int = 1) -> None:
        calls.append(days)

    with MemoryBroker(own) as broker:
        digest.send(7)
        broker.trigger("digest")
    assert calls == [7, 1]


def test_using_sets_properties_for_its_own_messages_only() -> None:
    with MemoryBroker(app) as broker:
        remind.using(delay=60).using(id="later").send(7)
        remind.using(id="now").send(8)
        broker.advance(60)
    assert calls == [("now", "remind", 8), ("later", "remind", 7)]


def test_messages_run_from_a_list_and_from_a_source() -> None:
    def source():
        yield [welcome.message(3)]

    with MemoryBroker(app) as broker:
        later = welcome.using(delay=60, timeout=1).message(1)
        publish_many([later, welcome.message(2, lang="de")], "mail")
        broker.produce(source, "mail")
        broker.advance(60)
    assert calls == [(2, "de", False), (3, "en", False), (1, "en", False)]


def test_eager_broker_runs_messages_before_publish_many_async_returns() -> None:
    async def view() -> None:
        async with MemoryBroker(app, eager=True):
            await publish_many_async(map(report.message, [1, 2]), "reports")
            assert calls == [1, 2]

    asyncio.run(view())


@pytest.mark.parametrize(
    "call",
    [
        lambda _, message: publish_many(["valid", message], "reports"),
        lambda _, message: publish_many([message], "mail", "amq.topic"),
        lambda _, message: asyncio.run(publish_many_async([message], "reports")),
        lambda broker, message: broker.produce(lambda: (yield message), "reports"),
        lambda broker, message: broker.deliver("reports", [message]),
    ],
)
def test_message_for_another_queue_is_refused(call) -> None:
    with MemoryBroker(app) as broker, pytest.raises(BadMessageError, match="Publish it to 'mail'"):
        call(broker, welcome.message(7))
    assert not broker.published()


def test_renamed_task_takes_its_old_name() -> None:
    with MemoryBroker(app) as broker:
        broker.publish({"user": 7}, "mail", type="nag", id="old")
    assert calls == [("old", "nag", 7)]


def test_parameters_named_message_and_self_are_ordinary_arguments() -> None:
    with MemoryBroker(app):
        notify.send(message="hello", self=1)
    assert calls == [("hello", 1)]


@pytest.mark.parametrize(
    ("annotation", "argument"),
    [
        (date, date(2026, 12, 31)),
        (datetime, datetime(2026, 12, 31, 12, tzinfo=UTC)),
        (timedelta, timedelta(hours=3)),
        (UUID, UUID(int=7)),
        (Decimal, Decimal("19.90")),
        (Plan, Plan.FREE),
        (Address, Address(city="Oslo")),
        (list[Address], [Address(city="Oslo")]),
        (Point | None, Point(1)),
        (tuple[int, str], (1, "a")),
        (dict[int, set[str]], {1: {"a"}}),
        (bytes, b"text"),
    ],
    ids=str,
)
def test_argument_arrives_as_its_annotated_type(annotation: Any, argument: object) -> None:
    def keep(value: object) -> None:
        calls.append(value)

    keep.__annotations__["value"] = annotation
    own = App()
    task: Any = own.task("jobs")(keep)

    with MemoryBroker(own):
        task.send(argument)
    assert calls == [argument]
    assert type(calls[0]) is type(argument)


@pytest.mark.parametrize(
    ("call", "error"),
    [
        (lambda task: task.send(), r"welcome\(user, lang, dry_run\): missing .* 'user'"),
        (lambda task: task.send(7, "de", True), "too many positional arguments"),
        (lambda task: task.send(7, language="de"), "unexpected keyword argument 'language'"),
        (lambda task: task.send(None), "'welcome'. .*user: Input should be a valid integer"),
        (lambda task: task.message(None), "user: Input should be a valid integer"),
        (lambda task: task.using(countdown=60), "no option 'countdown'. Choose from .*delay"),
        (lambda task: asyncio.run(task.send_async()), "missing a required argument"),
    ],
)
def test_wrong_call_raises_and_sends_nothing(call: Callable[[Any], None], error: str) -> None:
    with MemoryBroker(app) as broker, pytest.raises(TypeError, match=error):
        call(welcome)
    assert not broker.published()


@pytest.mark.parametrize(
    ("argument", "error"),
    [
        (
            object(),
            "'draw'. A value in extra can't be written as JSON .* For a database row, send its id",
        ),
        (SecretStr("hunter2"), "'draw'. The message has a secret in extra"),
    ],
)
def test_argument_without_a_json_form_raises_and_sends_nothing(argument: Any, error: str) -> None:
    with MemoryBroker(app) as broker, pytest.raises(TypeError, match=error):
        draw.send(Point(1), argument)
    assert not broker.published()


def test_send_to_a_missing_queue_raises() -> None:
    with MemoryBroker(queues=["other"]), pytest.raises(UnroutableError):
        welcome.send(7)


@pytest.mark.parametrize(
    ("body", "error"),
    [
        (
            {"user": 7, "test": True},
            "'test', but this worker's task 'welcome' has no such parameter",
        ),
        ({"user": "seven"}, "user: Input should be a valid integer"),
        ({}, "user: Field required"),
        ([7], "Input should be an object"),
    ],
)
def test_message_with_wrong_arguments_is_retried_and_never_run(body: Any, error: str) -> None:
    with MemoryBroker(app, raise_errors=False) as broker:
        broker.publish(body, "mail", type="welcome")

    [result] = broker.consumed("mail").results
    assert (result.reason, len(result.attempts), calls) == ("delivery_limit", 11, [])
    assert error in str(result.attempts[0].error)


def test_unknown_field_of_a_dataclass_is_ignored_as_for_a_consumer() -> None:
    with MemoryBroker(app) as broker:
        broker.publish({"point": {"x": 1, "y": 2}}, "mail", type="draw")
    assert calls == [(Point(1), None)]


def test_simple_default_gives_its_type_to_a_parameter(load: Callable[[str], Any]) -> None:
    jobs = load("@app.task('jobs')\ndef clean(days=30, dry_run=False): ...")

    with MemoryBroker(jobs.app):
        jobs.clean.send(7, dry_run=True)
        with pytest.raises(TypeError, match="days: Input should be a valid integer"):
            jobs.clean.send("all")


SQLMODEL = """\
from sqlalchemy.orm import registry
from sqlmodel import Field, Session, SQLModel, create_engine

class HeroBase(SQLModel, registry=registry()):
    id: int | None = Field(default=None, primary_key=True)

class Hero(HeroBase, table=True):
    pass
"""


@pytest.mark.slow
def test_row_that_a_commit_has_expired_is_refused_until_it_is_refreshed(
    load: Callable[[str], Any],
) -> None:
    jobs = load(f"{SQLMODEL}\n@app.task('jobs')\ndef greet(hero: HeroBase): ...")
    engine = jobs.create_engine("sqlite://")
    jobs.Hero.metadata.create_all(engine)

    with MemoryBroker() as broker, jobs.Session(engine) as session:
        session.add(hero := jobs.Hero())
        session.commit()
        with pytest.raises(
            BadMessageError, match=r"Hero has no value for id\. .* send the row's id"
        ):
            publish(hero, "jobs")
        with pytest.raises(TypeError, match="Hero has no value for id"):
            jobs.greet.send(hero)

        team = create_model("Team", heroes=(list[jobs.Hero], ...))
        holders: list[Any] = [{"hero": hero}, [1, (hero,)], Point(hero)]
        holders.append(team.model_construct(heroes=[hero]))
        for holder in holders:
            with pytest.raises(BadMessageError, match="Hero has no value for id"):
                publish(holder, "jobs")
        with pytest.raises(TypeError, match="Hero has no value for id"):
            draw.send(Point(1), {"hero": hero})

        session.refresh(hero)
        publish(hero, "jobs")
        jobs.greet.send(hero)
        publish({"hero": hero}, "jobs")
    engine.dispose()
    bodies = [message.body for message in broker.published()]
    assert bodies == [b'{"id":1}', b'{"hero":{"id":1}}', b'{"hero":{"id":1}}']


@pytest.mark.parametrize(
    ("prelude", "definition", "reason"),
    [
        ("", "def job(user): ...", "'user' .* needs a type annotation, such as user: int"),
        ("", "def job(user=None): ...", "'user' .* needs a type annotation"),
        ("", "def job(self, user: int): ...", "replace Celery's self with message: Message"),
        ("", "def job(*users: int): ...", r"takes \*users"),
        ("", "def job(**options: int): ...", r"takes \*\*options"),
        ("", "def job(user: int, /): ...", "'user' .* is positional-only"),
        ("", "def job(user: int, message: Message): ...", "so it must come first"),
        ("", "def job(user: int): yield", "is a generator"),
        ("class User: ...", "def job(user: User): ...", "User, which can't be read from JSON"),
        (SQLMODEL, "def job(hero: Hero): ...", "Hero, but a database row"),
        (SQLMODEL, "def job(heroes: list[Hero] | None): ...", "a database row"),
    ],
)
def test_signature_that_no_message_can_fill_is_refused_at_import(
    load: Callable[[str], Any], prelude: str, definition: str, reason: str
) -> None:
    with pytest.raises(ConfigError, match=r"'job' \(.*jobs.py:\d+\)") as raised:
        load(f"{prelude}\n@app.task('jobs')\n{definition}")
    assert raised.match(reason)


@pytest.mark.parametrize("decorator", ["task", "consumer"])
@pytest.mark.parametrize("module", ["typing", "typing_extensions"])
def test_typed_dict_of_either_module_is_accepted(
    load: Callable[[str], Any], decorator: str, module: str
) -> None:
    source = (
        f"import {module}\nclass User({module}.TypedDict): id: int\n"
        f"@app.{decorator}('jobs')\ndef job(user: User): ..."
    )

    assert MemoryBroker(load(source).app)


@pytest.mark.parametrize(
    ("source", "reason"),
    [
        ("@app.task\ndef job(): ...", r'name of a queue, as in @app.task\("mail"\)'),
        ("@app.task()\ndef job(): ...", r'name of a queue, as in @app.task\("mail"\)'),
        ("@app.task(bind=True)\ndef job(): ...", "needs the name of a queue"),
        ("@app.task('jobs', batch=5)\ndef job(): ...", "use @app.consumer for a handler that"),
        ("@app.task('jobs', max_retries=5)\ndef job(): ...", "retries"),
        ("@app.task('a')\n@app.task('b')\ndef job(): ...", "already a task"),
        ("class A:\n    def job(self): ...\napp.task('jobs')(A().job)", "is a method"),
    ],
)
def test_wrong_use_of_the_decorator_is_refused(
    load: Callable[[str], Any], source: str, reason: str
) -> None:
    with pytest.raises(ConfigError, match=reason):
        load(source)


def test_annotation_may_name_a_class_that_is_defined_further_down(
    load: Callable[[str], Any],
) -> None:
    jobs = load("""
        from pydantic import BaseModel

        class Order(BaseModel):
            item: "Item"

        @app.task("jobs")
        def book(order: Order): ...

        @app.task("jobs")
        def stock(item: "Item"): ...

        class Item(BaseModel):
            name: str
    """)

    with MemoryBroker(jobs.app) as broker:
        jobs.stock.send(jobs.Item(name="cup"))
        jobs.book.send(jobs.Order(item={"name": "cup"}))
    assert len(broker.consumed("jobs").acked) == 2


def test_undefined_annotation_is_refused_by_send_and_at_the_start(
    load: Callable[[str], Any],
) -> None:
    jobs = load("@app.task('jobs')\ndef stock(item: 'Item'): ...")

    with pytest.raises(ConfigError, match="'Item' is not defined"):
        check_app(jobs.app)
    with MemoryBroker(), pytest.raises(ConfigError, match="'Item' is not defined"):
        jobs.stock.send({})


def test_decorator_that_the_worker_would_skip_is_refused(load: Callable[[str], Any]) -> None:
    source = """
        from contextlib import contextmanager

        @contextmanager
        def atomic():
            yield

        {}
        {}
        def job(): ...
    """

    check_app(load(source.format("@app.task('jobs')", "@atomic()")).app)
    with pytest.raises(ConfigError, match=r"'job' .* Move @app.task above"):
        check_app(load(source.format("@atomic()", "@app.task('jobs')")).app)


def test_tasks_with_the_same_name_are_refused_on_one_queue_but_not_on_two(
    load: Callable[[str], Any],
) -> None:
    source = "@app.task('a')\ndef job(): ...\n@app.task({!r})\ndef job(): ..."

    check_app(load(source.format("b")).app)
    with pytest.raises(ConfigError, match="both take the type 'job'"):
        check_app(load(source.format("a")).app)


@pytest.mark.parametrize(
    ("fields", "advice"),
    [
        (MultiValueDict({"email": ["a@b"]}), "fields is a MultiValueDict, whose fields would"),
        ({"forms": [MultiDict({"email": "a@b"})]}, "fields.forms.0 is a MultiDict"),
        ({"subject": lazystr("Welcome")}, "Call str.. on the lazy string"),
    ],
)
def test_form_or_lazy_string_is_refused_with_advice(fields: dict[str, Any], advice: str) -> None:
    @App().task("forms")
    def store(fields: dict[str, Any]) -> None:
        pass

    with pytest.raises(TypeError, match=advice):
        store.send(fields)


def test_form_as_a_body_is_refused() -> None:
    with pytest.raises(BadMessageError, match="the body is a MultiValueDict"):
        publish(MultiValueDict({"email": ["a@b"]}), "forms")


def test_send_without_a_broker_gives_up_after_its_timeout(monkeypatch: pytest.MonkeyPatch) -> None:
    with Publisher("amqp://guest:guest@127.0.0.1:1") as publisher:
        monkeypatch.setattr("rabbitmq_workers.tasks.publish", publisher.publish)
        with pytest.raises(UnconfirmedError, match=r"not confirmed within 0\.01 s"):
            welcome.using(timeout=0.01).using(priority=1).send(7)


def test_opening_a_memory_broker_again_builds_no_validator(monkeypatch: pytest.MonkeyPatch) -> None:
    check_app(app)
    monkeypatch.delattr("rabbitmq_workers.payloads.payloads.TypeAdapter")

    with MemoryBroker(app) as broker:
        welcome.send(7)
    assert broker.consumed("mail").acked
