"""A partial update stays partial: a field that the sender didn't set is unset in the task too."""

import json
from collections import deque
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Annotated, Any, Literal, NamedTuple, TypedDict

import pytest
from pydantic import (
    BaseModel,
    Discriminator,
    Field,
    RootModel,
    SecretStr,
    Tag,
    create_model,
    field_validator,
    model_serializer,
)

from rabbitmq_workers import App, publish
from rabbitmq_workers.testing import MemoryBroker
from tests.rabbitmq_workers.payloads.test_differences import Box, Cat, Crate, Dog, deliver


class Patch(BaseModel):
    name: str | None = None
    email: str | None = Field(None, alias="eMail")
    is_active: bool = True
    plan: Literal["free", "paid"] = "free"
    tags: list[str] = []


class PaidPatch(Patch):
    plan: Literal["free", "paid"] = "paid"


class Team(BaseModel):
    owner: Patch = Patch()
    parent: Team | None = None


class Entry(TypedDict):
    patch: Patch


class Pair(NamedTuple):
    id: int
    patch: Patch


class Rename(BaseModel):
    kind: Literal["rename", "move"] = "rename"
    name: str | None = None
    is_forced: bool = False


class Delete(BaseModel):
    kind: Literal["delete"] = "delete"
    is_forced: bool = True


class Start(BaseModel):
    at: int | None = None


class Stop(BaseModel):
    reason: str | None = None


@dataclass
class Keeper:
    team: Team


def read_kind(value: Any) -> str:
    return value["kind"] if isinstance(value, dict) else value.kind


BO = Patch(name="Bo")


@pytest.mark.parametrize(
    ("annotation", "argument", "find"),
    [
        (Patch, BO, lambda got: got),
        (Patch | None, BO, lambda got: got),
        (Patch | int, BO, lambda got: got),
        (list[Patch], (Patch(eMail="a", tags=["a"]), BO), lambda got: got[1]),
        (Sequence[Patch], [BO], lambda got: got[0]),
        (deque[Patch], deque([BO]), lambda got: got[0]),
        (dict[int, list[Patch]], {7: [BO]}, lambda got: got[7][0]),
        (Entry, {"patch": BO}, lambda got: got["patch"]),
        (Pair, Pair(1, BO), lambda got: got.patch),
        (Crate[Patch], Crate(BO), lambda got: got.content),
        (Box[Patch], Box(content=BO), lambda got: got.content),
        (Box[list[Patch]], Box[list[Patch]](content=[BO]), lambda got: got.content[0]),
        (RootModel[list[Patch]], RootModel[list[Patch]]([BO]), lambda got: got.root[0]),
        (RootModel[list[Patch]], [BO], lambda got: got.root[0]),
        (Team, {"owner": BO}, lambda got: got.owner),
        (Keeper, Keeper(Team(parent=Team(owner=BO))), lambda got: got.team.parent.owner),
    ],
)
def test_unset_fields_stay_unset_at_any_depth(annotation: Any, argument: object, find: Any) -> None:
    assert find(deliver(annotation, argument)).model_dump(exclude_unset=True) == {"name": "Bo"}

    beside_a_tag = deliver(tuple[annotation, Cat], (argument, Cat()))  # Pydantic can't do it alone.
    assert find(beside_a_tag[0]).model_fields_set == {"name"}


def test_field_that_was_set_to_its_default_stays_set() -> None:
    sent = Patch(eMail=None)
    sent.is_active = True

    assert deliver(Patch, sent).model_fields_set == {"email", "is_active"}


def test_default_from_a_factory_arrives() -> None:
    numbers = iter(range(10))
    job = create_model("Job", number=(int, Field(default_factory=lambda: next(numbers))))

    assert deliver(job, job()).model_dump(exclude_unset=True) == {"number": 0}


def test_default_that_was_changed_in_place_arrives() -> None:
    patch, team = Patch(), Team()
    patch.tags.append("new")
    team.owner.email = None

    assert deliver(Patch, patch).model_dump(exclude_unset=True) == {"tags": ["new"]}
    assert deliver(Team, team).model_dump(exclude_unset=True) == {"owner": {"email": None}}


def test_default_that_a_subclass_has_changed_arrives() -> None:
    assert deliver(Patch, PaidPatch()).model_dump(exclude_unset=True) == {"plan": "paid"}


@pytest.mark.parametrize(
    ("annotation", "sent"),
    [
        (Cat, Cat()),
        (Cat | Dog, Dog()),
        (Annotated[Rename | Delete, Field(discriminator="kind")], Delete()),
    ],
)
def test_discriminator_arrives_alone(annotation: Any, sent: Any) -> None:
    received = deliver(annotation, sent)

    assert (received, received.model_fields_set) == (sent, {"kind"})


@pytest.mark.parametrize(
    ("annotation", "sent"),
    [
        (Start | Stop, Stop()),
        (Annotated[Delete | Rename, Field(discriminator="kind")], Rename()),
        (
            Annotated[
                Annotated[Delete, Tag("delete")] | Annotated[Rename, Tag("rename")],
                Discriminator(read_kind),
            ],
            Rename(),
        ),
    ],
)
def test_union_that_needs_the_unset_fields_gets_them(annotation: Any, sent: Any) -> None:
    assert deliver(annotation, sent) == sent


def test_iterator_is_never_written_a_second_time() -> None:
    with pytest.raises(TypeError, match="valid boolean"):
        deliver(dict[str, list[Patch]], {"a": iter([{"is_active": "maybe"}])})


def test_model_with_a_factory_stays_partial_in_a_list() -> None:
    job = create_model("Job", __base__=Patch, seen=(list[int], Field(default_factory=list)))

    [received] = deliver(list[job], [job(name="Bo")])
    assert received.model_fields_set == {"name", "seen"}


def test_serializer_that_reads_an_unset_field_gets_it() -> None:
    class Line(BaseModel):
        quantity: int = 1

        @model_serializer(mode="wrap")
        def add_total(self, write: Any) -> Any:
            written = write(self)
            return written | {"total": written["quantity"] * 5}

    assert deliver(Line, Line()) == Line()


def test_unset_field_gets_the_workers_default() -> None:
    app, seen = App(), []

    @App().task("users", type="update")
    def send_update(patch: Patch) -> None: ...

    @app.task("users")
    def update(patch: PaidPatch) -> None:
        seen.append(patch)

    with MemoryBroker(app):
        send_update.send(BO)
    assert seen == [PaidPatch(name="Bo")]


def test_published_model_and_a_model_for_a_dict_have_every_field() -> None:
    with MemoryBroker() as broker:
        publish(BO, "partner")

    whole = BO.model_dump(by_alias=True)
    assert [json.loads(each.body) for each in broker.published()] == [whole]
    assert deliver(dict, BO) == whole


def test_circular_model_is_refused() -> None:
    team = Team()
    team.parent = team

    with pytest.raises(TypeError, match="Circular reference"):
        deliver(Team, team)


def test_unset_secret_is_left_to_the_worker() -> None:
    login = create_model("Login", user=(str, ...), token=(SecretStr, SecretStr("default")))

    assert deliver(login, login(user="**********")).token.get_secret_value() == "default"


def test_default_that_a_validator_computes_arrives_as_the_sender_had_it():
    class Job(BaseModel):
        tenant: str = Field("", validate_default=True)

        @field_validator("tenant")
        @classmethod
        def fill(cls, tenant: str) -> str:
            return tenant or "the sender's tenant"

    @App().task("jobs")
    def run(job: Job) -> None: ...

    assert json.loads(run.message(Job()).body) == {"job": {"tenant": "the sender's tenant"}}
