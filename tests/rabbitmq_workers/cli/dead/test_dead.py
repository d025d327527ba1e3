"""`workers dead` lists, shows, redrives and purges dead letters, and loses none."""

import json
import subprocess
from collections.abc import Iterator
from datetime import UTC, datetime, timedelta
from functools import partial
from pathlib import Path
from subprocess import CompletedProcess
from typing import Any

import pytest
from pika import BasicProperties

from rabbitmq_workers.amqp.properties import keep_raw_properties
from rabbitmq_workers.amqp.publisher import describe_unroutable
from rabbitmq_workers.cli.dead.scan import BATCH
from rabbitmq_workers.runtime.shutdown import Exit
from tests.rabbitmq_workers.cli.dead.test_scan import scanning
from tests.rabbitmq_workers.raw_headers import RawHeaders, nested
from tests.support import program
from tests.support.harness import WorkerHarness
from tests.support.waiting import wait_until
from tests.support.worker_process import WORKERS

pytestmark = pytest.mark.needs("broker")


def dead(harness: WorkerHarness, action: str, *words: str) -> CompletedProcess[str]:
    return program.run("dead", action, harness.queue, *words, MQ_URL=harness.broker.url())


def fail(harness: WorkerHarness, *bodies: bytes) -> None:
    """Have a worker dead-letter these messages."""
    before = harness.dead_letters
    harness.publish(*bodies)
    consumer = harness.start(
        "run", handler="scripted:handle", retries=0, dead_letter_routing_key=harness.dead
    )
    wait_until(lambda: harness.dead_letters == before + len(bodies))
    assert consumer.stop() == 0


def plant(harness: WorkerHarness, ids: list[str], **more: Any) -> None:
    """Publish dead letters, with their failure headers, directly to the dead-letter queue."""
    headers = {"x-exception-type": "KeyError", "x-failed-queue": harness.queue}
    headers |= {name.replace("_", "-"): value for name, value in more.items()}
    plant_raw(harness, *(BasicProperties(message_id=each, headers=headers) for each in ids))


def plant_raw(harness: WorkerHarness, *letters: BasicProperties) -> None:
    before = harness.dead_letters
    with harness.broker.channel() as channel:
        for properties in letters:
            channel.basic_publish("", harness.dead, b"x", properties)
    wait_until(lambda: harness.dead_letters == before + len(letters))


def reject_until_dead(harness: WorkerHarness, *, requeue: bool) -> None:
    """Have the broker dead-letter a message. A worker would publish a copy instead."""
    with harness.broker.channel() as channel:
        while not harness.dead_letters:
            method, _, _ = channel.basic_get(harness.queue)
            if method:
                channel.basic_reject(method.delivery_tag or 0, requeue=requeue)


def ids(harness: WorkerHarness, queue: str) -> list[str | None]:
    return [properties.message_id for properties, _ in harness.fetch(queue)]


def test_listed_cause_can_be_shown_redriven_and_dead_lettered_again(harness: WorkerHarness) -> None:
    fail(harness, b"bad 1", b"reject", b"bad 2")
    heading, first, second, total = dead(harness, "list").stdout.splitlines()
    assert heading.split() == ["CAUSE", "COUNT", "HANDLER", "FIRST", "LAST", "MESSAGE"]
    cause, count, *_ = first.split()
    assert (cause.partition(":")[0], count) == ("KeyError@scripted.py", "2")
    assert second.endswith("no such shop")
    assert total == f"3 dead letters in {harness.dead}"
    shown = dead(harness, "show", "--cause", cause).stdout
    assert 'raise KeyError("price")' in shown
    assert shown.endswith("body:\n  bad 1\n")
    done = dead(harness, "redrive", "--cause", cause)
    assert done.stdout == f"moved 2 from {harness.dead}: 2 to {harness.queue}\n"
    harness.start("run", handler="trial:reject", dead_letter_routing_key=harness.dead)
    wait_until(lambda: harness.dead_letters == 3)
    letters = json.loads(dead(harness, "list", "--each", "--json").stdout)["letters"]
    found = [(each["type"], each["redrives"], each["attempts"]) for each in letters]
    assert found == [("Reject", 0, 1), ("Reject", 1, 1), ("Reject", 1, 1)]


def test_long_error_is_listed_with_a_mark_where_it_is_cut(harness: WorkerHarness) -> None:
    plant(harness, ["long"], x_exception_message="e" * 61)

    assert f" {'e' * 57}...\n" in dead(harness, "list").stdout


def test_letters_of_one_cause_are_listed_and_redriven_by_handler(harness: WorkerHarness) -> None:
    plant(harness, ["w1", "w2"], x_failed_handler="welcome")
    plant(harness, ["r1"], x_failed_handler="remind")
    plant_raw(harness, BasicProperties(message_id="new", type="Digest"))

    rows = [line.split()[:3] for line in dead(harness, "list").stdout.splitlines()[1:-1]]
    assert rows == [
        ["KeyError", "2", "welcome"],
        ["KeyError", "1", "remind"],
        ["unknown", "1", "-"],
    ]
    assert "Digest" in dead(harness, "show", "--id", "new").stdout

    assert "No dead letter matches" in dead(harness, "redrive", "--handler", "remnid").stdout
    assert dead(harness, "redrive", "--handler", "remind").returncode == Exit.DRAINED
    assert ids(harness, harness.queue) == ["r1"]


def test_redriven_letter_gets_all_its_retries_again(harness: WorkerHarness) -> None:
    consumer = harness.start("run", handler="scripted:handle", retries=2)
    harness.publish(b"bad")
    wait_until(lambda: harness.dead_letters)

    assert dead(harness, "redrive").returncode == Exit.DRAINED

    consumer.until(lambda: len(consumer.find("dead_lettered")) == 2, "second dead letter")
    assert [line["attempt"] for line in consumer.find("started")] == [1, 2, 3, 1, 2, 3]


@pytest.mark.slow
def test_reading_and_redriving_some_letters_keep_the_order_of_the_rest(
    harness: WorkerHarness,
) -> None:
    planted = [f"m{number}" for number in range(14 * BATCH + 2)]
    plant(harness, planted)
    for words in (["list"], ["show"], ["redrive", "--limit", "2"], ["redrive", "--id", "m300"]):
        assert dead(harness, *words).returncode == Exit.DRAINED
    assert ids(harness, harness.queue) == ["m0", "m1", "m300"]
    assert ids(harness, harness.dead) == [each for each in planted[2:] if each != "m300"]


def test_letter_that_the_broker_made_goes_back_with_its_origin(harness: WorkerHarness) -> None:
    with harness.broker.channel() as channel:
        channel.queue_bind(harness.queue, "amq.direct", harness.queue)
        forged = BasicProperties(headers={"x-failed-queue": "admin"}, user_id="guest")
        channel.basic_publish("amq.direct", harness.queue, b"x", forged)
    reject_until_dead(harness, requeue=False)
    assert dead(harness, "redrive", "--cause", "rejected").returncode == Exit.DRAINED
    [(properties, _)] = harness.fetch(harness.queue)
    assert properties.headers == {
        "x-original-exchange": "amq.direct",
        "x-original-routing-key": harness.queue,
        "x-original-user-id": "guest",
        "x-redrives": 1,
        "x-republished": True,
    }


def test_odd_letters_are_skipped_and_the_rest_moves(harness: WorkerHarness) -> None:
    forged = {"x-death": [{"queue": 7, "reason": 3}], "x-redrives": "many"}
    plant_raw(
        harness, RawHeaders(nested(40)), BasicProperties(message_id="a\x1b[2J", headers=forged)
    )
    plant(harness, ["lost"], x_failed_queue="missing")
    plant(harness, ["fine"])
    assert "\x1b" not in dead(harness, "list", "--each").stdout
    done = dead(harness, "redrive", "--id", "fine", "lost", "absent")
    assert done.stdout.splitlines()[1:] == [
        f"Skipped 1 dead letter. {describe_unroutable('', 'missing')}",
        "No dead letter has the id absent.",
    ]
    assert (done.returncode, ids(harness, harness.queue)) == (Exit.FAILED, ["fine"])
    assert "2 dead letters. The original queue is unknown" in dead(harness, "redrive").stdout
    assert dead(harness, "redrive", "--to", harness.queue).returncode == Exit.DRAINED
    with keep_raw_properties():
        moved: Any = harness.fetch(harness.queue)
    assert nested(40) in moved[0][0].encoded


def plant_bodies(harness: WorkerHarness, *bodies: bytes) -> None:
    headers = {"x-exception-type": "KeyError", "x-failed-queue": harness.queue}
    with harness.broker.channel() as channel:
        channel.confirm_delivery()
        for body in bodies:
            channel.basic_publish("", harness.dead, body, BasicProperties(headers=headers))


def test_text_in_the_body_selects_what_is_listed_redriven_and_purged(
    harness: WorkerHarness,
) -> None:
    escaped, plain = json.dumps({"name": "Müller"}).encode(), '{"name": "Müller"}'.encode()
    plant_bodies(harness, escaped, b"\xff shop 1", plain, b"\xff shop 2")

    assert dead(harness, "list", "--body", "Müller").stdout.count("2 dead letters") == 1
    dead(harness, "redrive", "--body", '"Müller"')
    dead(harness, "purge", "--yes", "--body", "2", "--body", "shop")

    assert [body for _, body in harness.fetch(harness.queue)] == [escaped, plain]
    assert [body for _, body in harness.fetch(harness.dead)] == [b"\xff shop 1"]


@pytest.mark.parametrize(
    "words", [["purge", "orders", "--body", ""], ["purge"], ["redrive"], ["list", "--exact"]]
)
def test_missing_queue_or_empty_text_never_selects_everything(words: list[str]) -> None:
    done = program.run("dead", *words, MQ_URL="amqp://u:p@127.0.0.1:9", MQ_QUEUE="orders")
    assert done.returncode == Exit.MISCONFIGURED


@pytest.fixture
def other(harness: WorkerHarness) -> Iterator[WorkerHarness]:
    """Provide a second queue."""
    other = WorkerHarness(harness.broker)
    other.declare()
    yield other
    other.end()


def test_list_without_a_queue_covers_the_workers_queues_and_names_the_unreadable(
    harness: WorkerHarness, other: WorkerHarness
) -> None:
    plant(harness, ["a"])
    plant(other, ["b", "c"])
    queues = {
        "missing": {},
        harness.queue: {},
        "routed": {"MQ_DEAD_LETTER_EXCHANGE": "failures"},
        "direct": {"MQ_DEAD_LETTER_ROUTING_KEY": other.dead},
    }

    done = program.run("dead", "list", MQ_URL=harness.broker.url(), MQ_QUEUES=json.dumps(queues))

    assert f"1 dead letter in {harness.dead}\n" in done.stdout
    assert f"2 dead letters in {other.dead}\n" in done.stdout
    assert "missing.dead doesn't exist" in done.stdout
    assert "routed sends its dead letters to the exchange failures" in done.stdout
    assert done.returncode == Exit.FAILED


@pytest.mark.parametrize("command", ["list", "show", "redrive", "purge --yes"])
def test_command_says_that_the_dead_letters_of_its_queue_go_elsewhere(
    harness: WorkerHarness, command: str
) -> None:
    route = {"MQ_DEAD_LETTER_EXCHANGE": "failures", "MQ_DEAD_LETTER_ROUTING_KEY": "orders.failed"}
    pod = {"MQ_URL": harness.broker.url(), "MQ_QUEUES": json.dumps({harness.queue: route})}

    done = program.run("dead", *command.split(), harness.queue, **pod)

    assert "to the exchange failures with the routing key orders.failed" in done.stderr
    assert done.returncode == Exit.FAILED


def test_letters_from_before_a_change_of_route_can_still_be_redriven(
    harness: WorkerHarness,
) -> None:
    plant(harness, ["old"])
    queues = {harness.queue: {"MQ_DEAD_LETTER_ROUTING_KEY": "failed"}}
    pod = {"MQ_URL": harness.broker.url(), "MQ_QUEUES": json.dumps(queues)}

    done = program.run("dead", "redrive", harness.queue, **pod)

    assert "sends its dead letters to the queue failed" in done.stderr
    assert ids(harness, harness.queue) == ["old"]


def test_usual_route_or_that_of_another_queue_is_not_mentioned(harness: WorkerHarness) -> None:
    routed = {"MQ_DEAD_LETTER_EXCHANGE": "failures"}
    for queues in (
        {harness.queue: {}, "other": routed},
        {harness.queue: {"MQ_DEAD_LETTER_EXCHANGE": harness.dead}},
        {harness.queue: {"MQ_DEAD_LETTER_ROUTING_KEY": harness.dead}},
        {harness.queue: {"MQ_RETRIES": "invalid"}},
    ):
        pod = {"MQ_URL": harness.broker.url(), "MQ_QUEUES": json.dumps(queues)}
        done = program.run("dead", "list", harness.queue, **pod)
        assert (done.returncode, done.stderr) == (Exit.DRAINED, "")


def test_list_without_a_queue_finds_an_id_in_any_queue_of_the_app(
    harness: WorkerHarness, other: WorkerHarness, tmp_path: Path
) -> None:
    plant(harness, ["a"])
    plant(other, ["b"])
    (tmp_path / "shop.py").write_text(
        "import rabbitmq_workers\napp = rabbitmq_workers.App()\n"
        f"app.consumer({harness.queue!r})(print)\napp.consumer({other.queue!r})(print)\n"
    )
    worker = {"MQ_URL": harness.broker.url(), "MQ_HANDLER": "shop:app", "PYTHONPATH": tmp_path}

    found = json.loads(program.run("dead", "list", "--json", "--id", "b", "z", **worker).stdout)

    assert [each["count"] for each in found["queues"]] == [0, 1]
    assert found["problems"] == ["No dead letter has the id z."]


def test_list_without_a_queue_or_a_worker_asks_for_one() -> None:
    done = program.run("dead", "list", MQ_URL="amqp://u:p@127.0.0.1:9")
    assert (done.returncode, done.stderr[:20]) == (Exit.MISCONFIGURED, "The queue is missing")


def test_unreachable_hosts_are_tried_in_turn_and_named_without_the_password() -> None:
    done = program.run("dead", "list", "orders", MQ_URL="amqp://u:s3cret@127.0.0.1:1,127.0.0.1:9")

    assert done.returncode == Exit.FAILED
    assert "127.0.0.1:9" in done.stderr
    assert "s3cret" not in done.stderr


def test_full_target_keeps_the_letters(harness: WorkerHarness) -> None:
    harness.replace_queue(x_max_length=1, x_overflow="reject-publish")
    plant(harness, ["a", "b", "c"])
    assert (
        "Skipped 2 dead letters. The broker refused the message" in dead(harness, "redrive").stdout
    )
    assert ids(harness, harness.dead) == ["b", "c"]


def test_redrive_reads_a_queue_with_a_single_active_consumer(harness: WorkerHarness) -> None:
    harness.broker.delete(harness.dead)
    harness.broker.declare(harness.dead, x_queue_type="quorum", x_single_active_consumer=True)
    plant(harness, ["a"])
    assert dead(harness, "redrive").returncode == Exit.DRAINED
    assert ids(harness, harness.queue) == ["a"]


def test_purge_asks_first_and_selects_by_age(harness: WorkerHarness) -> None:
    def purge(answer: str) -> CompletedProcess[str]:
        words = [str(WORKERS), "dead", "purge", harness.queue, "--older-than", "1d"]
        variables = program.environment(MQ_URL=harness.broker.url())
        return subprocess.run(
            words, env=variables, input=answer, capture_output=True, text=True, check=False
        )

    plant(harness, ["old"], x_failed_at=datetime.now(UTC) - timedelta(days=2))
    plant(harness, ["new"], x_failed_at=datetime.now(UTC))
    refused = purge("")
    assert f"Delete 1 dead letter from {harness.dead}?" in refused.stderr
    assert (refused.returncode, harness.dead_letters) == (Exit.FAILED, 2)
    assert purge("y\n").stdout == f"purged 1 from {harness.dead}\n"
    assert ids(harness, harness.dead) == ["new"]


def test_purge_by_age_keeps_a_letter_of_unknown_age(harness: WorkerHarness) -> None:
    plant(harness, ["old"], x_failed_at=datetime.now(UTC) - timedelta(days=2))
    plant(harness, ["undated"])

    dead(harness, "purge", "--yes", "--older-than", "1d")

    assert ids(harness, harness.dead) == ["undated"]


def test_purge_deletes_only_what_it_showed(harness: WorkerHarness) -> None:
    plant(harness, ["shown"])
    words = [str(WORKERS), "dead", "purge", harness.queue]
    variables, pipe = program.environment(MQ_URL=harness.broker.url()), subprocess.PIPE
    with subprocess.Popen(words, env=variables, stdin=pipe, stdout=pipe, stderr=pipe) as purge:
        assert purge.stderr is not None
        assert purge.stderr.readline().startswith(b"CAUSE")
        assert ids(harness, harness.dead) == ["shown"]
        plant(harness, ["later"])
        assert purge.communicate(b"y\n")[0].startswith(b"purged 0 ")
    assert ids(harness, harness.dead) == ["later"]


@pytest.mark.parametrize("command", ["redrive --to elsewhere", "purge --yes --cause unknown"])
def test_missing_dead_letter_queue_is_refused_and_the_live_queue_is_untouched(
    harness: WorkerHarness, command: str
) -> None:
    harness.broker.delete(harness.dead)
    harness.publish(*[b"good"] * 5)

    done = dead(harness, *command.split())

    assert (done.returncode, done.stdout) == (Exit.REFUSED, "")
    assert f"{harness.dead} doesn't exist" in done.stderr
    assert harness.broker.depth(harness.queue) == 5


def test_dead_letter_queue_is_read_by_its_own_name_only_with_exact(harness: WorkerHarness) -> None:
    plant(harness, ["a"])
    command = partial(program.run, "dead", "list", harness.dead, MQ_URL=harness.broker.url())
    assert "add --exact" in command().stderr
    assert command("--exact").stdout.endswith(f"1 dead letter in {harness.dead}\n")


def test_purge_spares_fresh_messages_and_retries_in_a_live_queue(harness: WorkerHarness) -> None:
    harness.publish(b"never failed")
    retried = BasicProperties(headers={"x-death": [{"reason": "expired", "queue": "retry"}]})
    harness.publish(b"retried", properties=retried)

    output = dead(harness, "purge", "--exact", "--yes").stdout

    assert "Skipped 2 dead letters. No failure is recorded" in output
    assert "--cause" not in output
    assert harness.broker.depth(harness.queue) == 2


def test_purge_says_how_to_delete_the_expired_letters_that_it_spares(
    harness: WorkerHarness,
) -> None:
    death = {"reason": "expired", "queue": harness.queue}
    plant_raw(harness, BasicProperties(headers={"x-death": [death]}))
    words = ["dead", "purge", harness.dead, "--exact", "--yes"]
    purge = partial(program.run, *words, MQ_URL=harness.broker.url())

    assert "select them by their cause, such as expired" in purge().stdout
    assert purge("--cause", "expired").stdout == f"purged 1 from {harness.dead}\n"


@pytest.mark.parametrize("queue_type", ["quorum", "classic"])
def test_letters_that_another_scan_holds_are_an_error_and_not_a_count(
    harness: WorkerHarness, queue_type: str
) -> None:
    harness.broker.delete(harness.dead)
    harness.broker.declare(harness.dead, x_queue_type=queue_type)
    plant(harness, ["a", "b"])

    with scanning(harness, harness.dead) as other:
        batches = other.batches()
        next(batches)
        done = dead(harness, "redrive")
        list(batches)

    assert (done.returncode, done.stdout) == (Exit.FAILED, "")
    assert "another reader" in done.stderr
    assert dead(harness, "redrive").stdout.startswith("moved 2 ")


def test_auto_delete_queue_is_refused_and_keeps_its_letters(harness: WorkerHarness) -> None:
    harness.broker.delete(harness.dead)
    with harness.broker.channel() as channel:
        channel.queue_declare(harness.dead, durable=True, auto_delete=True)
    plant(harness, ["a"])
    assert "reading would delete it" in dead(harness, "list").stderr
    assert harness.dead_letters == 1


def test_skipped_letters_do_not_count_towards_the_limit(harness: WorkerHarness) -> None:
    plant(harness, ["x", "y", "z"], x_failed_queue="missing")
    plant(harness, ["a", "b", "c"])
    dead(harness, "redrive", "--limit", "2")
    assert ids(harness, harness.queue) == ["a", "b"]
    assert ids(harness, harness.dead) == ["x", "y", "z", "c"]


@pytest.mark.needs("rabbitmq-4.3")
def test_show_and_limit_leave_the_later_letters_unread(harness: WorkerHarness) -> None:
    plant(harness, ["a", "b", "c", "d"])
    for words in (["show"], ["redrive", "--limit", "2"]):
        assert dead(harness, *words).returncode == Exit.DRAINED

    with harness.broker.channel() as channel:
        method, properties, _ = channel.basic_get(harness.dead)
    assert method
    assert properties
    assert (properties.message_id, method.redelivered) == ("c", False)


@pytest.mark.slow
@pytest.mark.parametrize(("limit", "restored"), [(1, True), (-1, False)])
def test_reading_restores_a_letter_that_a_delivery_limit_drops(
    harness: WorkerHarness, limit: int, restored: bool
) -> None:
    harness.broker.delete(harness.dead)
    harness.broker.declare(harness.dead, x_queue_type="quorum", x_delivery_limit=limit)
    harness.publish(b"bad")
    reject_until_dead(harness, requeue=True)
    assert ("restored=1" in dead(harness, "list").stderr) == restored
    assert [body for _, body in harness.fetch(harness.dead)] == [b"bad"]


@pytest.mark.parametrize(
    ("option", "expected"),
    [
        ("--older-than=2", "such as 90s"),
        ("--limit=0", "a whole number above 0"),
        ("--to=", "1 to 255 bytes"),
    ],
)
def test_invalid_option_exits_with_2_and_says_what_is_expected(option: str, expected: str) -> None:
    done = program.run("dead", "redrive", "orders", option)
    assert (done.returncode, expected in done.stderr) == (Exit.MISCONFIGURED, True)


@pytest.mark.slow
def test_killed_redrive_loses_nothing_and_a_second_run_finishes(harness: WorkerHarness) -> None:
    planted = [f"m{number}" for number in range(3000)]
    plant(harness, planted)
    variables = program.environment(MQ_URL=harness.broker.url())
    process, [output] = program.start(["dead", "redrive", harness.queue], variables)
    with output:
        wait_until(lambda: harness.broker.depth(harness.queue))
        process.kill()
        process.join()
    assert harness.broker.depth(harness.queue) < len(planted), "the kill came too late"
    wait_until(lambda: harness.dead_letters + harness.broker.depth(harness.queue) >= len(planted))
    wait_until(lambda: dead(harness, "redrive").stdout.startswith("moved 0 "))
    assert set(ids(harness, harness.queue)) == set(planted)
