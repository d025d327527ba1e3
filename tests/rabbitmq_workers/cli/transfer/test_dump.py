"""`workers dump` and `workers load` copy a queue to a file and back, and lose nothing."""

from __future__ import annotations

import io
import os
import signal
import stat
import subprocess
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from math import inf
from pathlib import Path
from subprocess import CompletedProcess
from typing import Any

import pytest
from pika import BasicProperties

from rabbitmq_workers.amqp.properties import ReceivedProperties, keep_raw_properties
from rabbitmq_workers.cli.scan import BATCH
from rabbitmq_workers.cli.transfer.dump import delivery_limit
from rabbitmq_workers.cli.transfer.dump_file import BadFileError, Reader, Record, Writer
from rabbitmq_workers.delays import delay_queues
from rabbitmq_workers.runtime.shutdown import Exit
from tests.rabbitmq_workers import program
from tests.rabbitmq_workers.conftest import WorkerHarness, failed_deliveries
from tests.rabbitmq_workers.management import serving
from tests.rabbitmq_workers.raw_headers import RawHeaders, nested
from tests.rabbitmq_workers.worker_process import WORKERS
from tests.support.waiting import wait_until

pytestmark = [pytest.mark.slow, pytest.mark.needs("broker")]

NO_PROPERTIES = b"\0\0"


@pytest.fixture
def file(tmp_path: Path) -> Path:
    return tmp_path / "queue.dump"


def real_api(harness: WorkerHarness) -> str:
    return f"http://127.0.0.1:{harness.broker.management_port}"


@contextmanager
def instant_api(harness: WorkerHarness, held: int) -> Iterator[str]:
    """Serve the counts of a queue that a dump holds. The real ones take five seconds."""
    counts = {"messages": held, "messages_ready": 0, "messages_unacknowledged": held}
    with serving({f"/api/queues/%2F/{harness.queue}": (200, counts)}) as url:
        yield url


def dump(harness: WorkerHarness, *words: object, api: str = "") -> CompletedProcess[str]:
    options = ["--management", api or real_api(harness)]
    return program.run("dump", harness.queue, *words, *options, MQ_URL=harness.broker.url())


def load(harness: WorkerHarness, file: Path, *words: object) -> CompletedProcess[str]:
    return program.run("load", file, harness.dead, *words, MQ_URL=harness.broker.url())


def numbered(count: int, size: int = 8) -> list[bytes]:
    return [str(number).encode().rjust(size) for number in range(count)]


def fill(harness: WorkerHarness, contents: Sequence[bytes]) -> None:
    harness.publish(*contents)
    wait_until(lambda: harness.broker.depth(harness.queue) == len(contents))


def bodies(harness: WorkerHarness, queue: str) -> list[bytes]:
    return [body for _, body in harness.fetch(queue)]


def dump_of(contents: Sequence[bytes], properties: bytes = NO_PROPERTIES) -> bytes:
    output = io.BytesIO()
    writer = Writer(output.write, len(contents))
    for body in contents:
        writer.add(Record("shop", "order.placed", properties, body))
    writer.finish()
    return output.getvalue()


def records(content: bytes) -> list[Record]:
    return list(Reader(io.BytesIO(content).read).records())


def encoded(properties: BasicProperties) -> bytes:
    assert isinstance(properties, ReceivedProperties)
    return properties.encoded


def test_quorum_queue_dumped_twice_and_loaded_keeps_bytes_and_order(
    harness: WorkerHarness, file: Path
) -> None:
    everything = BasicProperties(
        content_type="text/plain",
        content_encoding="gzip",
        headers={"bytes": b"\xff", "list": [1, "two"]},
        delivery_mode=2,
        correlation_id="c",
        reply_to="r",
        expiration="600000",
        message_id="m",
        timestamp=1,
        type="t",
        user_id="guest",
        app_id="a",
    )
    small_numbers = RawHeaders(b"\x01ab\x07\x01bs\x00\x07\x01cf\x3f\x80\x00\x00" + nested(40))
    sent = [(everything, bytes(range(256)) * 1000), (small_numbers, b"")]
    sent += [(BasicProperties(), body) for body in numbered(2 * BATCH)]
    with harness.broker.channel() as channel:
        for properties, body in sent:
            channel.basic_publish("", harness.queue, body, properties)
    wait_until(lambda: harness.broker.depth(harness.queue) == len(sent))

    done = dump(harness, file, "--force")
    assert (done.returncode, done.stdout) == (0, f"dumped {len(sent)} from {harness.queue}\n")
    assert stat.S_IMODE(file.stat().st_mode) == 0o600
    again = file.with_name("again")
    with instant_api(harness, len(sent)) as api:
        assert dump(harness, again, api=api).returncode == Exit.DRAINED
    assert again.read_bytes() == file.read_bytes()

    done = load(harness, file)
    assert (done.returncode, done.stdout) == (0, f"loaded {len(sent)} into {harness.dead}\n")
    with keep_raw_properties():
        loaded = [(encoded(properties), body) for properties, body in harness.fetch(harness.dead)]
        left = harness.fetch(harness.queue)
    assert loaded == [(b"".join(properties.encode()), body) for properties, body in sent]
    assert [body for _, body in left] == [body for _, body in sent]
    assert not any(failed_deliveries(properties) for properties, _ in left)


def test_classic_queue_piped_from_dump_to_load_is_copied(harness: WorkerHarness) -> None:
    harness.replace_queue(x_queue_type="classic")
    sent = numbered(BATCH + 1, size=1000)
    fill(harness, sent)
    with instant_api(harness, len(sent)) as api:
        line = f'"$0" dump {harness.queue} - --management {api} | "$0" load - {harness.dead}'
        variables = program.environment(MQ_URL=harness.broker.url())
        subprocess.run(["sh", "-c", line, WORKERS], env=variables, check=True, timeout=120)
    assert bodies(harness, harness.dead) == sent
    assert bodies(harness, harness.queue) == sent


def test_dump_with_a_consumer_and_a_delivery_limit_names_both_risks(
    harness: WorkerHarness, file: Path
) -> None:
    with harness.broker.channel() as channel:
        channel.basic_consume(harness.queue, lambda *_: None)
        done = dump(harness, file)
    assert done.returncode == Exit.FAILED
    for words in ("1 consumer", "delivery limit 2", "dead-letters or drops", "--force"):
        assert words in done.stderr
    assert not list(file.parent.iterdir())


@pytest.mark.parametrize(
    ("kind", "argument", "policy", "version", "expected"),
    [
        ("classic", None, 5, (4, 3), inf),
        ("quorum", None, None, (4, 3), 20),
        ("quorum", None, None, (3, 13), inf),
        ("quorum", -1, None, (4, 3), inf),
        ("quorum", -1, None, (3, 13), -1),
        ("quorum", -1, 5, (4, 3), 5),
        ("quorum", 0, 5, (4, 3), 0),
    ],
)
def test_delivery_limit_from_argument_and_policy_is_the_lowest(
    kind: str, argument: int | None, policy: int | None, version: tuple[int, ...], expected: float
) -> None:
    listed = {
        "type": kind,
        "arguments": {"x-delivery-limit": argument},
        "effective_policy_definition": {"delivery-limit": policy},
    }
    assert delivery_limit(listed, version) == expected


def test_forced_dump_of_a_stream_or_an_auto_delete_queue_is_refused(
    harness: WorkerHarness, file: Path
) -> None:
    for reason, options in (
        ("is a stream", {"arguments": {"x-queue-type": "stream"}}),
        ("reading would delete it", {"auto_delete": True}),
    ):
        declared: dict[str, Any] = {"durable": True, **options}
        with harness.broker.channel() as channel:
            channel.queue_delete(harness.queue)
            channel.queue_declare(harness.queue, **declared)
        done = dump(harness, file, "--force")
        assert done.returncode == Exit.FAILED
        assert reason in done.stderr


def test_dump_with_a_delayed_retry_fails_and_leaves_no_file(
    harness: WorkerHarness, file: Path
) -> None:
    harness.replace_queue(
        x_queue_type="quorum",
        x_delivery_limit=-1,
        x_delayed_retry_type="failed",
        x_delayed_retry_min=600_000,
    )
    fill(harness, [b"delayed", b"one", b"two"])
    with harness.broker.channel() as channel:
        method, _, _ = channel.basic_get(harness.queue)
        assert method
        channel.basic_reject(method.delivery_tag or 0)
        channel.queue_declare(harness.queue, passive=True)
    done = dump(harness, file)
    assert done.returncode == Exit.FAILED
    assert "read 2 messages; expected 3" in done.stderr
    assert not list(file.parent.iterdir())
    assert bodies(harness, harness.queue) == [b"one", b"two"]


@pytest.mark.parametrize("how", ["signal", "closed pipe"])
def test_interrupted_dump_keeps_the_queue_in_order(harness: WorkerHarness, how: str) -> None:
    sent = numbered(3 * BATCH, size=1000)  # more than the pipe and the buffer hold
    fill(harness, sent)
    words = ["dump", harness.queue, "-", "--force", "--management", real_api(harness)]
    variables = program.environment(MQ_URL=harness.broker.url())
    process, (output, errors) = program.start(words, variables, count=2)
    with output, errors:
        start = output.buffer.read(100)
        if how == "signal":
            os.kill(process.pid or 0, signal.SIGTERM)
            with pytest.raises(BadFileError, match="truncated"):
                records(start + output.buffer.read())
        output.close()
        logged = errors.read()
    process.join(program.TIMEOUT_SECONDS)
    assert process.exitcode == Exit.FAILED
    assert "Traceback" not in logged
    left = harness.fetch(harness.queue)
    assert [body for _, body in left] == sent
    assert not any(failed_deliveries(properties) for properties, _ in left)


def test_dump_to_an_existing_file_leaves_it_unchanged(harness: WorkerHarness, file: Path) -> None:
    file.write_text("older")
    done = dump(harness, file, "--force")
    assert done.returncode == Exit.MISCONFIGURED
    assert "exists; expected a new file" in done.stderr
    assert file.read_text() == "older"


def test_dump_without_the_management_api_is_refused(harness: WorkerHarness, file: Path) -> None:
    done = dump(harness, file, "--force", api="http://127.0.0.1:1")
    assert done.returncode == Exit.FAILED
    assert "Check --management" in done.stderr


def test_dump_file_cut_or_changed_at_any_byte_is_rejected() -> None:
    whole = dump_of([b"one", b""])
    assert [each.body for each in records(whole)] == [b"one", b""]
    damaged = [whole + b"\n"]
    for index, byte in enumerate(whole):
        damaged.append(whole[:index])
        damaged.append(whole[:index] + bytes([byte ^ 0x80]) + whole[index + 1 :])
    for content in damaged:
        with pytest.raises(BadFileError):
            records(content)


def test_load_of_a_truncated_file_publishes_nothing(harness: WorkerHarness, file: Path) -> None:
    file.write_bytes(dump_of(numbered(3))[:-20])
    done = load(harness, file)
    assert done.returncode == Exit.MISCONFIGURED
    assert "is truncated at message 3 of 3" in done.stderr
    assert harness.dead_letters == 0


def test_load_from_a_truncated_pipe_counts_and_can_be_continued(
    harness: WorkerHarness, file: Path
) -> None:
    sent = numbered(3)
    file.write_bytes(dump_of(sent))
    cut = subprocess.run(
        [WORKERS, "load", "-", harness.dead],
        input=file.read_bytes()[:-20],
        env=program.environment(MQ_URL=harness.broker.url()),
        capture_output=True,
        check=False,
        timeout=120,
    )
    assert cut.returncode == Exit.FAILED
    assert b"is truncated at message 3 of 3" in cut.stderr
    assert cut.stdout.endswith(b"the first 2 of 3 are confirmed: continue with --skip 2\n")
    assert load(harness, file, "--skip", 2).returncode == Exit.DRAINED
    assert bodies(harness, harness.dead) == sent


def test_load_into_a_full_queue_stops_and_counts(harness: WorkerHarness, file: Path) -> None:
    harness.broker.delete(harness.dead)
    harness.broker.declare(harness.dead, x_max_length=2, x_overflow="reject-publish")
    file.write_bytes(dump_of(numbered(5)))
    done = load(harness, file)
    assert done.returncode == Exit.FAILED
    assert "length limit" in done.stderr
    assert "the first 2 of 5 are confirmed" in done.stdout


def test_load_into_a_missing_queue_fails(harness: WorkerHarness, file: Path) -> None:
    harness.broker.delete(harness.dead)
    file.write_bytes(dump_of([]))
    done = load(harness, file)
    assert done.returncode == Exit.MISCONFIGURED
    assert f"has no queue {harness.dead!r}" in done.stderr


def test_load_with_cc_and_another_user_id_moves_them_to_headers(
    harness: WorkerHarness, file: Path
) -> None:
    properties = BasicProperties(headers={"CC": [harness.queue]}, user_id="somebody")
    file.write_bytes(dump_of([b"x", b"y"], b"".join(properties.encode())))
    refused = load(harness, file, "--keep-user-id")
    assert refused.returncode == Exit.FAILED
    assert "impersonator" in refused.stderr
    done = load(harness, file, "--add-origin")
    assert "2 got the header x-original-user-id" in done.stdout
    [(loaded, _), _] = harness.fetch(harness.dead)
    assert loaded.headers == {
        "x-original-cc": [harness.queue],
        "x-original-user-id": "somebody",
        "x-original-exchange": "shop",
        "x-original-routing-key": "order.placed",
    }
    assert harness.broker.depth(harness.queue) == 0


@pytest.fixture
def delay_queue(harness: WorkerHarness) -> Iterator[str]:
    """Provide a delay queue of the harness's queue, in which one message waits."""
    name = f"{harness.queue}.delay.6h"
    harness.broker.declare(name, **delay_queues(harness.queue)[name])
    with harness.broker.channel() as channel:
        channel.confirm_delivery()
        channel.basic_publish("", name, b"later")
    yield name
    harness.broker.delete(name)


def test_dump_leaves_out_waiting_messages_only_if_asked_to(
    harness: WorkerHarness, delay_queue: str, file: Path
) -> None:
    fill(harness, [b"now"])

    with instant_api(harness, held=1) as api:
        refused = dump(harness, file, "--force", api=api)
        assert (refused.returncode, file.exists()) == (Exit.FAILED, False)
        done = dump(harness, file, "--without-delayed", api=api)

    assert f"1 in {delay_queue}" in refused.stderr
    assert f"not in this dump: 1 in {delay_queue}" in done.stderr
    assert [record.body for record in records(file.read_bytes())] == [b"now"]


def test_user_without_permission_on_the_delay_queues_still_hears_of_their_messages(
    harness: WorkerHarness, delay_queue: str, file: Path
) -> None:
    broker, user = harness.broker, harness.queue
    broker.ask(f"/api/users/{user}", "PUT", {"password": "x", "tags": "management"})
    broker.permit(user, "^$", f"^{harness.queue}$")
    words = ["dump", harness.queue, file, "--force", "--management", real_api(harness)]

    wait_until(lambda: '"messages":1,' in broker.ask(f"/api/queues/%2F/{delay_queue}")[1])
    refused = program.run(*words, MQ_URL=broker.url(user, "x"))
    broker.delete_user(user)

    assert f"1 in {delay_queue}" in refused.stderr


def test_dumped_delay_queue_keeps_its_messages(
    harness: WorkerHarness, delay_queue: str, file: Path
) -> None:
    words = ["dump", delay_queue, file, "--force", "--management", real_api(harness)]

    assert program.run(*words, MQ_URL=harness.broker.url()).returncode == 0
    assert [record.body for record in records(file.read_bytes())] == [b"later"]
    assert harness.broker.depth(delay_queue) == 1


def test_load_into_a_long_delay_queue_is_refused_for_the_shortest(file: Path) -> None:
    done = program.run("load", file, "orders.delay.6h")

    assert done.returncode == Exit.MISCONFIGURED
    assert "load them into orders.delay.5s" in done.stderr
