"""Dead letters go back to where they can be handled, and none is lost on the way."""

from __future__ import annotations

import re
from collections.abc import Iterator
from subprocess import CompletedProcess

import pika
import pytest

from tests.apps import program
from tests.apps.conftest import WorkerHarness, failed_deliveries
from tests.apps.worker_process import PATIENCE
from tests.support.waiting import wait_until
from workers.shutdown import Exit

pytestmark = pytest.mark.needs("broker")

Properties = pika.BasicProperties


def redrive(harness: WorkerHarness, *arguments: str, url: str = "") -> CompletedProcess[str]:
    """Run the command on the dead letters of a harness."""
    return program.run("redrive", harness.dead, *arguments, MQ_URL=url or harness.broker.url())


def publish(harness: WorkerHarness, queue: str, *messages: tuple[str, Properties]) -> None:
    """Put messages into a queue as any publisher may."""
    with harness.broker.channel() as channel:
        channel.confirm_delivery()
        for body, properties in messages:
            channel.basic_publish("", queue, body.encode(), properties, mandatory=True)


def kill(harness: WorkerHarness, *ids: str, headers: dict[str, object] | None = None) -> None:
    """Have messages die in the harness's queue."""
    message = Properties(headers=headers, delivery_mode=2, content_type="text/csv", type="order")
    for each in ids:
        message.message_id = each
        publish(harness, harness.queue, (f"body of {each}", message))
    with harness.broker.channel() as channel:
        for _ in ids:
            method, _, _ = channel.basic_get(harness.queue)
            assert method is not None
            assert method.delivery_tag is not None
            channel.basic_reject(method.delivery_tag, requeue=False)
    wait_for_depth(harness, harness.dead, len(ids))


def wait_for_depth(harness: WorkerHarness, queue: str, depth: int) -> None:
    """Wait until so many messages are there."""
    wait_until(lambda: harness.broker.depth(queue) == depth, PATIENCE, every_s=0.05)


def ids(harness: WorkerHarness, queue: str) -> list[str | None]:
    """Take all messages out of a queue, and return their ids."""
    return [properties.message_id for properties, _ in harness.fetch(queue)]


@pytest.fixture
def parking(harness: WorkerHarness) -> Iterator[str]:
    """Give one more queue."""
    name = f"{harness.queue}.parked"
    harness.broker.declare(name, x_queue_type="quorum")
    yield name
    harness.broker.delete(name)


def test_all_go_back_to_the_queue_that_they_died_in(harness: WorkerHarness) -> None:
    kill(harness, *(f"m{n}" for n in range(50)))
    done = redrive(harness)
    assert done.stdout == f"moved 50 from {harness.dead}: 50 to {harness.queue}\n"
    assert done.returncode == Exit.DRAINED, done.stderr
    assert harness.broker.depth(harness.dead) == 0
    assert ids(harness, harness.queue) == [f"m{n}" for n in range(50)]


def test_a_message_goes_back_as_it_was_but_for_its_deaths(harness: WorkerHarness) -> None:
    kill(harness, "m1", headers={"tenant": "shop", "CC": [], "x-redrives": 2})
    assert redrive(harness).returncode == Exit.DRAINED
    [(properties, body)] = harness.fetch(harness.queue)
    assert body == b"body of m1"
    assert (properties.message_id, properties.content_type, properties.type) == (
        "m1",
        "text/csv",
        "order",
    )
    assert properties.headers == {"tenant": "shop", "x-redrives": 3}


def test_what_a_stranger_wrote_of_a_death_forges_no_line_and_ends_no_command(
    harness: WorkerHarness,
) -> None:
    forged = {"x-first-death-queue": 5, "x-death": [{"queue": 7, "reason": 3, "count": "n"}]}
    publish(harness, harness.dead, ("", Properties(message_id="a\nmoved 9\x1b[2J", headers=forged)))
    _, row, *_ = redrive(harness, "--dry-run").stdout.splitlines()
    assert row.split() == [r"a\nmoved", r"9\x1b[2J", "-", "0", "-", "0", "-"]
    assert "skipped 1: original queue unknown" in redrive(harness).stdout


def test_one_that_is_out_of_retries_goes_back_to_its_queue_and_is_counted_anew(
    harness: WorkerHarness, parking: str
) -> None:
    harness.broker.delete(parking)
    harness.broker.declare(
        parking,
        x_message_ttl=50,
        x_dead_letter_exchange="",
        x_dead_letter_routing_key=harness.queue,
    )
    publish(harness, harness.queue, ("3!", Properties(message_id="m1")))
    consumer = harness.start(
        "consume", handler="trial:fail_on_poison", retry_queue=parking, retry_limit=1
    )
    consumer.wait_for("given_up")
    assert consumer.stop() == 0
    wait_for_depth(harness, harness.dead, 1)
    assert redrive(harness).stdout == f"moved 1 from {harness.dead}: 1 to {harness.queue}\n"
    [(properties, _)] = harness.fetch(harness.queue)
    assert properties.headers == {"x-republished": True, "x-redrives": 1}


def test_a_message_that_the_redriver_may_not_sign_goes_back_all_the_same(
    harness: WorkerHarness,
) -> None:
    publish(harness, harness.dead, ("x", Properties(user_id="guest")))
    harness.broker.add_user(f"other-{harness.queue}", "s3cret")
    other = harness.broker.url(f"other-{harness.queue}", "s3cret")
    done = redrive(harness, "--to", harness.queue, url=other)
    assert done.returncode == Exit.DRAINED
    assert len(harness.fetch(harness.queue)) == 1
    harness.broker.delete_user(f"other-{harness.queue}")


def test_a_dry_run_shows_each_letter_and_changes_nothing(harness: WorkerHarness) -> None:
    kill(harness, "m1", "m2")
    publish(harness, harness.dead, ("never died", Properties()))
    done = redrive(harness, "--dry-run")
    lines = done.stdout.splitlines()
    assert (
        re.sub(r" +\d+s +", " AGE ", lines[1]) == f"m1  rejected  1 AGE 0         {harness.queue}"
    )
    assert lines[3].split() == ["-", "-", "0", "-", "0", "-"]
    assert lines[4] == f"would move 2 from {harness.dead}"
    assert lines[5].startswith("skipped 1: original queue unknown")
    assert done.returncode == Exit.FAILED
    wait_for_depth(harness, harness.dead, 3)
    again = harness.fetch(harness.dead)
    assert [properties.message_id for properties, _ in again] == ["m1", "m2", None]
    # Each has kept the one failure that it died of.
    assert [failed_deliveries(properties) for properties, _ in again] == [1, 1, 0]
    assert harness.broker.depth(harness.queue) == 0


def test_one_that_died_nowhere_needs_a_target(harness: WorkerHarness) -> None:
    publish(harness, harness.dead, ("never died", Properties()))
    done = redrive(harness)
    assert done.returncode == Exit.FAILED
    assert "choose a target with --to" in done.stdout
    wait_for_depth(harness, harness.dead, 1)
    assert redrive(harness, "--to", harness.queue).returncode == Exit.DRAINED
    assert harness.broker.depth(harness.queue) == 1


def test_a_limit_leaves_the_rest(harness: WorkerHarness) -> None:
    kill(harness, *"abcdef")
    assert redrive(harness, "--limit", "2").returncode == Exit.DRAINED
    assert ids(harness, harness.queue) == ["a", "b"]
    assert ids(harness, harness.dead) == ["c", "d", "e", "f"]


def test_only_the_ids_that_are_named_go_and_one_that_is_not_there_is_told(
    harness: WorkerHarness,
) -> None:
    kill(harness, *"abcdef")
    done = redrive(harness, "--id", "e", "b", "z")
    assert done.returncode == Exit.FAILED
    assert "no message has the id z\n" in done.stdout
    assert ids(harness, harness.queue) == ["b", "e"]
    wait_for_depth(harness, harness.dead, 4)
    assert ids(harness, harness.dead) == ["a", "c", "d", "f"]


def test_what_was_moved_back_too_often_is_parked(harness: WorkerHarness, parking: str) -> None:
    kill(harness, "first")
    kill_again = {"x-redrives": 3}
    publish(harness, harness.dead, ("x", Properties(message_id="third", headers=kill_again)))
    done = redrive(harness, "--max-redrives", "3", "--parking", parking)
    assert done.stdout.startswith(
        f"moved 2 from {harness.dead}: 1 to {harness.queue}, 1 to {parking}"
    )
    assert ids(harness, harness.queue) == ["first"]
    assert ids(harness, parking) == ["third"]


def test_a_target_that_is_not_there_keeps_the_letters_where_they_are(
    harness: WorkerHarness,
) -> None:
    kill(harness, *"abc")
    done = redrive(harness, "--to", "there-is-none")
    assert done.returncode == Exit.FAILED
    assert "skipped 3: there is no queue 'there-is-none'" in done.stdout
    wait_for_depth(harness, harness.dead, 3)
    assert ids(harness, harness.dead) == ["a", "b", "c"]


def test_a_target_that_is_full_keeps_the_letters_where_they_are(
    harness: WorkerHarness, parking: str
) -> None:
    full = f"{parking}.full"
    harness.broker.declare(full, x_max_length=1, x_overflow="reject-publish")
    publish(harness, full, ("x", Properties()))
    kill(harness, *"ab")
    done = redrive(harness, "--to", full)
    harness.broker.delete(full)
    assert done.returncode == Exit.FAILED
    assert f"skipped 2: queue {full!r} is full or unavailable" in done.stdout
    wait_for_depth(harness, harness.dead, 2)


def test_a_letter_that_dies_again_at_once_is_not_moved_in_circles(harness: WorkerHarness) -> None:
    kill(harness, *(f"m{n}" for n in range(20)))
    consumer = harness.start("consume", handler="trial:reject")
    consumer.wait_for("connected")
    done = redrive(harness)
    assert done.stdout == f"moved 20 from {harness.dead}: 20 to {harness.queue}\n"
    wait_for_depth(harness, harness.dead, 20)
    assert consumer.stop() == 0
    deaths = [properties.headers or {} for properties, _ in harness.fetch(harness.dead)]
    assert [headers["x-redrives"] for headers in deaths] == [1] * 20
    assert {headers["x-first-death-queue"] for headers in deaths} == {harness.queue}


def test_an_empty_queue_is_done_at_once_and_one_that_is_not_there_refused(
    harness: WorkerHarness,
) -> None:
    done = redrive(harness)
    assert (done.returncode, done.stdout) == (Exit.DRAINED, f"moved 0 from {harness.dead}\n")
    harness.broker.delete(harness.dead)
    done = redrive(harness)
    assert done.returncode == Exit.REFUSED
    assert "no queue" in done.stderr


@pytest.mark.parametrize(
    ("arguments", "fault"),
    [
        (["--limit", "0"], "argument --limit: 0: expected a positive int"),
        (["--max-redrives", "3"], "--max-redrives and --parking must be used together"),
    ],
)
def test_what_does_not_go_together_is_said(
    harness: WorkerHarness, arguments: list[str], fault: str
) -> None:
    done = redrive(harness, *arguments)
    assert done.returncode == Exit.MISCONFIGURED
    assert fault in done.stderr


@pytest.mark.slow
def test_killed_in_the_middle_it_loses_nothing_and_a_second_run_does_the_rest(
    harness: WorkerHarness,
) -> None:
    total = 400
    with harness.broker.channel() as channel:
        for number in range(total):
            channel.basic_publish("", harness.dead, b"x", Properties(message_id=f"m{number}"))
    wait_for_depth(harness, harness.dead, total)
    words = ["redrive", harness.dead, "--to", harness.queue]
    process, [output] = program.start(words, program.environment(MQ_URL=harness.broker.url()))
    try:
        while harness.broker.depth(harness.queue) < 50:
            assert process.exitcode is None
    finally:
        process.kill()
        process.join()
        output.close()
    moved = harness.broker.depth(harness.queue)
    assert moved < total
    done = redrive(harness, "--to", harness.queue)
    assert done.returncode == Exit.DRAINED, done.stdout + done.stderr
    arrived = ids(harness, harness.queue)
    assert set(arrived) == {f"m{number}" for number in range(total)}
    assert len(arrived) - total <= 1, "more came twice than can be on their way at once"
    assert harness.broker.depth(harness.dead) == 0
