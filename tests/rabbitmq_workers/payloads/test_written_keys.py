"""A handler reads the keys that its own model writes, even if an alias works only one way."""

import json
from collections.abc import Callable
from typing import Any

import pytest
from pydantic import (
    AliasGenerator,
    AliasPath,
    BaseModel,
    Field,
    RootModel,
    create_model,
    model_validator,
)
from pydantic.alias_generators import to_camel
from pydantic.dataclasses import dataclass

from rabbitmq_workers import App, Message, publish
from rabbitmq_workers.errors import InvalidPayloadError, MalformedPayloadError
from rabbitmq_workers.payloads.payloads import JsonDecoder
from rabbitmq_workers.testing import MemoryBroker
from tests.rabbitmq_workers.payloads.test_differences import Box, Cat, Cleanup, Crate, deliver


class Camel(BaseModel, alias_generator=AliasGenerator(serialization_alias=to_camel)):
    dry_run: bool = False


class Renamed(BaseModel):
    dry_run: bool = Field(default=False, validation_alias="dry")


class Adapted(Cleanup):
    @model_validator(mode="before")
    @classmethod
    def rename(cls, body: Any) -> Any:
        return {"dry_run": body["dryRun"]}


@dataclass
class Sweep:
    dry_run: bool = Field(default=False, serialization_alias="dryRun")


YES = Cleanup(dry_run=True)


@pytest.mark.parametrize(
    ("annotation", "sent"),
    [
        (Cleanup, YES),
        (Cleanup | Cat, YES),
        (Camel, Camel(dry_run=True)),
        (Renamed, Renamed(dry=True)),
        (Adapted, Adapted(dryRun=True)),
        (Sweep, Sweep(dry_run=True)),
        (Box[Cleanup | None], Box[Cleanup | None](content=YES)),
        (Box[dict[str, list[Cleanup]]], Box[dict[str, list[Cleanup]]](content={"a": [YES]})),
        (Crate[Cleanup], Crate(YES)),
        (RootModel[list[Cleanup]], RootModel[list[Cleanup]]([YES])),
    ],
)
def test_handler_and_task_get_what_their_model_writes(annotation: Any, sent: Any) -> None:
    with MemoryBroker() as publisher:  # It knows no handler.
        publish(sent, "elsewhere")

    app, seen = App(), []

    @app.consumer("cleanups")
    def clean(job: annotation) -> None:
        seen.append(job)

    with MemoryBroker(app) as broker:
        broker.deliver("cleanups", publisher.published())
        publish(sent, "cleanups")

    assert seen == [sent, sent]
    assert deliver(annotation, sent) == sent


def read(annotation: Any, body: object) -> Any:
    return JsonDecoder(annotation)(Message(json.dumps(body).encode()))


def test_key_that_the_model_reads_comes_first() -> None:
    assert read(Cleanup, {"dry_run": True}) == YES
    assert read(Cleanup, {"dry_run": True, "dryRun": False}) == YES


def test_key_of_another_field_or_of_a_plain_dict_stays_as_it_is() -> None:
    job = create_model("Job", __base__=Renamed, own=(str, Field("", alias="dry_run")))
    pair = tuple[Cleanup, dict]

    assert read(job, {"dry_run": "a"}).model_dump() == {"dry_run": False, "own": "a"}
    assert read(pair, [{"dryRun": True}] * 2) == (YES, {"dryRun": True})


def test_alias_path_is_not_read_back_and_so_is_refused() -> None:
    job = create_model("Job", dry=(bool, Field(False, validation_alias=AliasPath("a", "dry"))))

    with pytest.raises(TypeError, match=r"job.dry would arrive with another value.*alias"):
        deliver(job, job(a={"dry": True}))


def test_field_that_json_never_fills_does_no_harm() -> None:
    job = create_model("Job", __base__=Cleanup, show=(Callable[[int], str], str))

    assert read(job, {"dryRun": True}).dry_run


def test_bad_body_fails_as_for_any_model() -> None:
    with pytest.raises(MalformedPayloadError):
        JsonDecoder(Cleanup)(Message(b'{"dryRun": tru'))
    with pytest.raises(InvalidPayloadError, match="dry_run: Input should be a valid boolean"):
        read(Cleanup, {"dryRun": "maybe"})


def test_key_that_another_member_of_a_union_reads_is_left_to_that_member():
    card = create_model("Card", id=(int, Field(validation_alias="cardId")))
    bank = create_model("Bank", id=int)
    payment = create_model("Payment", by=card | bank)

    assert type(JsonDecoder(payment)(Message(b'{"by": {"id": 1}}')).by) is bank
