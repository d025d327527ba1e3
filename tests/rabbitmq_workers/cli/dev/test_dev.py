"""`workers dev` and `workers publish`, run as real processes."""

import json
import re
import signal
import subprocess
import time
from collections.abc import Iterator
from functools import partial
from pathlib import Path
from typing import TYPE_CHECKING
from urllib.request import urlopen
from uuid import uuid4

import pytest

from tests.support import program
from tests.support.dev_terminal import dev
from tests.support.guide import read_files
from tests.support.waiting import wait_until

if TYPE_CHECKING:
    from tests.support.broker import Broker
    from tests.support.harness import WorkerHarness

pytestmark = [pytest.mark.slow, pytest.mark.needs("broker")]

# The handlers here print one string each. `print` writes its arguments one by one, so a log line
# from another thread could land between two of them.
SHOP = """\
import rabbitmq_workers

app = rabbitmq_workers.App()

@app.consumer("orders", exchange="shop", routing_key="{key}", backoff=3600)
def book(order: dict) -> None:
    print("{version} " + str(1 / order["n"]))
"""


@pytest.fixture
def url(broker: Broker) -> Iterator[str]:
    vhost = uuid4().hex
    broker.add_vhost(vhost)
    yield broker.url(vhost=vhost)
    broker.delete_vhost(vhost)


def save(folder: Path, version: str, key: str = "order.*") -> None:
    (folder / "shop.py").write_text(SHOP.format(version=version, key=key))


def test_saves_reload_through_a_syntax_error_and_lose_no_message(tmp_path: Path, url: str) -> None:
    def publish(key: str, body: str) -> subprocess.CompletedProcess[str]:
        return program.run("publish", key, body, "--exchange", "shop", MQ_URL=url)

    packages = tmp_path / "venv/lib/python3.13/site-packages"
    packages.mkdir(parents=True)
    save(tmp_path, "v1")
    with dev(tmp_path, "--url", url) as terminal:
        terminal.expect("Retries wait only 0.1 s")
        assert publish("order.new", '{"n": 0}').returncode == 0
        terminal.expect("dead_lettered .* attempts=11 .*ZeroDivisionError")
        assert terminal.text.count(" failed  queue=orders") == 1

        (tmp_path / "shop.py").write_text("def (")
        terminal.expect(r"SyntaxError: .*shop.py:1\)\.\nWaiting for the next save")
        publish("order.new", '{"n": 2}')
        save(tmp_path, "v2")
        terminal.expect(r"v2 0.5\n.* succeeded  queue=orders  handler=book  id=\S+  seconds=")

        (packages / "library.py").touch()
        save(tmp_path, "v3", key="sale.*")
        terminal.expect("Reloading: shop.py changed(.|\n)*connected")
        unbound = publish("order.new", "{}")
        assert (unbound.returncode, "No queue is bound to" in unbound.stderr) == (3, True)
        publish("sale.new", '{"n": 4}')
        terminal.expect("v3 0.25")
        terminal.end(signal.SIGINT, whole_group=True)
    assert terminal.process.returncode == 0
    assert "guest:guest" not in terminal.text
    assert "KeyboardInterrupt" not in terminal.text
    assert "library.py" not in terminal.text


UNLIMITED = """\
import rabbitmq_workers

app = rabbitmq_workers.App()

@app.consumer("orders")
def book(order: dict) -> None: ...

@app.consumer("orders.dead")
def report(order: dict) -> None: ...

@app.consumer("polls", retries=-1, backoff=3600)
def poll(job: dict) -> None:
    raise ConnectionError
"""


def test_dev_keeps_unlimited_retries_and_a_dead_letter_that_fails_again(
    tmp_path: Path, url: str
) -> None:
    (tmp_path / "shop.py").write_text(UNLIMITED)
    with dev(tmp_path, "--url", url) as terminal:
        terminal.expect("(connected(.|\n)*){3}")
        program.run("publish", "polls", "{}", MQ_URL=url)
        terminal.expect("in 5 s, without a limit")

        program.run("publish", "orders", "not JSON", MQ_URL=url)
        terminal.expect("kept +queue=orders.dead")
    assert "no_delay_queues" not in terminal.text


FAILURES = """
@app.consumer("orders.failures", exchange="orders.dead")
def report(letter: str) -> None:
    print(f"copy of {letter}")
"""


def test_queue_bound_to_a_dead_letter_exchange_gets_a_copy_under_dev(
    tmp_path: Path, url: str
) -> None:
    (tmp_path / "shop.py").write_text(SHOP.format(version="v1", key="order.*") + FAILURES)
    with dev(tmp_path, "--url", url) as terminal:
        terminal.expect("connected")
        program.run("publish", "orders", "not JSON", MQ_URL=url)
        terminal.expect("copy of not JSON")
        wait_until(lambda: "dead_lettered" in terminal.text)  # Before or after the copy.
    assert "1 dead letter" in program.run("dead", "list", "orders", MQ_URL=url).stdout


def test_app_in_src_runs_from_the_root_also_in_a_pool_of_processes(
    tmp_path: Path, url: str
) -> None:
    (tmp_path / "src").mkdir()
    save(tmp_path / "src", "v1")
    with dev(tmp_path, "--url", url, MQ_POOL="processes") as terminal:
        terminal.expect("connected")
        program.run("publish", "orders", '{"n": 2}', MQ_URL=url)
        terminal.expect("v1 0.5")


@pytest.mark.parametrize("number", [signal.SIGTERM, signal.SIGKILL])
def test_signal_to_dev_alone_ends_its_worker(tmp_path: Path, url: str, number: int) -> None:
    save(tmp_path, "v1")
    with dev(tmp_path, "--url", url) as terminal:
        terminal.expect("connected")
        terminal.end(number, whole_group=False)
    assert "exit=drained" in terminal.text


def test_url_option_overrides_the_environment_and_an_app_that_sets_mq_url(
    tmp_path: Path, url: str
) -> None:
    save(tmp_path, "v1")
    with (tmp_path / "shop.py").open("a") as module:
        module.write("import os; os.environ['MQ_URL'] = 'amqp://a:b@127.0.0.1:9'\n")
        module.write(
            "app.consumer('relay')(lambda _: rabbitmq_workers.publish({'n': 1}, 'orders'))"
        )
    (tmp_path / "MQ_URL").write_text("amqp://127.0.0.1:9")
    with dev(tmp_path, "--url", url, MQ_SECRETS_DIR=str(tmp_path), MQ_PASSWORD="x") as terminal:
        terminal.expect("connected")
        program.run("publish", "relay", "x", MQ_URL=url)
        terminal.expect("v1 1.0")


def test_app_that_calls_patch_all_is_told_to_remove_it(tmp_path: Path) -> None:
    (tmp_path / "shop.py").write_text("import gevent.monkey\ngevent.monkey.patch_all()\n")
    with dev(tmp_path, "--url", "amqp://u:p@127.0.0.1:9") as terminal:
        terminal.expect("Waiting for the next save")
    assert "gevent.monkey.patch_all()" in terminal.text
    assert "Traceback" not in terminal.text


@pytest.mark.parametrize("invalid", ["", "http://ann:hunter2@host"])
def test_invalid_url_option_is_refused_without_its_password(invalid: str) -> None:
    done = program.run("dev", "shop:app", "--url", invalid)
    assert (done.returncode, done.stderr[:21]) == (2, "--url must start with")
    assert "hunter2" not in done.stderr


def test_dev_ignores_an_exported_broker_starts_its_own_and_removes_it_on_ctrl_c(
    tmp_path: Path, harness: WorkerHarness
) -> None:
    save(tmp_path, "v1")
    with (tmp_path / "shop.py").open("a") as module:
        module.write(f"app.consumer({harness.queue!r})(print)")
    harness.publish(*[b"production"] * 200)
    (tmp_path / "MQ_URL").write_text(harness.broker.url())
    exported = {"MQ_URL": harness.broker.url(), "MQ_SECRETS_DIR": str(tmp_path), "MQ_TLS_CA": "x"}
    temporary = tmp_path / "tmp"
    temporary.mkdir()
    with dev(tmp_path, TMPDIR=str(temporary), **exported) as terminal:
        terminal.expect("Ignoring MQ_URL")
        page = terminal.expect(r"Management UI: (\S+)")[1]
        url = terminal.expect(r"export MQ_URL=(\S+)")[1]
        terminal.expect("connected")
        variables = {} if ":5672/" in url else {"MQ_URL": url}
        assert program.run("publish", "orders", '{"n": 1}', **variables).returncode == 0
        terminal.expect("v1 1.0")
        with urlopen(page) as answer:  # noqa: S310 - on loopback
            assert b"RabbitMQ" in answer.read()
        terminal.end(signal.SIGINT, whole_group=True)
    assert not list(temporary.iterdir())
    assert harness.broker.depth(harness.queue) == 200


LATER = """\
import time

from rabbitmq_workers import App, Message, Retry

app = App()

@app.consumer("orders", timeout={timeout})
def book(order: dict, message: Message) -> None:
    print(f"attempt {{message.attempt}} at {{time.time()}} s", flush=True)
    if message.attempt == 1:
        raise Retry(after=0.5)

app.consumer("theirs")(print)
"""


def test_delayed_message_and_its_retry_wait_in_the_broker_and_are_never_early(
    tmp_path: Path, url: str
) -> None:
    (tmp_path / "shop.py").write_text(LATER.format(timeout=60))
    with dev(tmp_path, "orders", "--url", url) as terminal:
        terminal.expect("connected")
        published_at = time.time()
        assert program.run("publish", "orders", "{}", "--delay", 1, MQ_URL=url).returncode == 0

        first, second = (float(terminal.expect(rf"attempt {n} at (\S+) s")[1]) for n in (1, 2))

    assert published_at + 1 <= first <= second - 0.5
    assert re.findall(r"(?i)warning +(\w+)", terminal.text) == ["no_policies"]


def test_policies_follow_the_app_and_spare_a_queue_that_existed(
    tmp_path: Path, broker: Broker, url: str
) -> None:
    vhost = url.rpartition("/")[2]
    broker.ask(f"/api/queues/{vhost}/theirs", "PUT", {"durable": True})
    management = f"http://127.0.0.1:{broker.management_port}"

    def policies() -> dict[str, dict[str, object]]:
        listed = json.loads(broker.ask(f"/api/policies/{vhost}")[1])
        return {policy["name"]: policy["definition"] for policy in listed}

    (tmp_path / "shop.py").write_text(LATER.format(timeout=60))
    with dev(tmp_path, "--url", url, "--management", management) as terminal:
        terminal.expect("declared")
        assert "consumer-timeout" not in policies()["orders.fallback"]

        (tmp_path / "shop.py").write_text(LATER.format(timeout=7200))
        wait_until(lambda: "consumer-timeout" in policies()["orders.fallback"])

    assert not policies().keys() & {"theirs", "theirs.fallback"}
    assert policies().keys() >= {"theirs.dead", "theirs.delay.5s"}


def test_unreachable_management_api_leaves_no_queue_without_its_policy(
    tmp_path: Path, broker: Broker, url: str
) -> None:
    save(tmp_path, "v1")
    with dev(tmp_path, "--url", url, "--management", "http://127.0.0.1:9") as terminal:
        terminal.expect("policies could not be set. Can't reach .* with --management")

    assert broker.ask(f"/api/queues/{url.rpartition('/')[2]}") == (200, "[]")


@pytest.mark.parametrize(
    ("options", "code", "error"),
    [
        (["--delay", "5"], 3, "orders.delay.5s"),
        (["--delay", "5", "--exchange", "amq.topic"], 2, "exchange"),
        (["--delay", "nan"], 2, "delay"),
    ],
)
def test_delay_that_cannot_work_is_refused_in_one_line(
    url: str, options: list[str], code: int, error: str
) -> None:
    done = program.run("publish", "orders", "one", *options, MQ_URL=url)

    [line] = done.stderr.splitlines()
    assert done.returncode == code
    assert error in line


def test_header_option_is_split_at_its_first_equals_sign(harness: WorkerHarness) -> None:
    publish = partial(program.run, "publish", harness.queue, "one", MQ_URL=harness.broker.url())

    assert "Write it as NAME=VALUE" in publish("--header", "kind").stderr
    assert publish("--header", "kind=x=y").returncode == 0
    assert [each.headers for each, _ in harness.fetch(harness.queue)] == [{"kind": "x=y"}]


def test_publish_to_a_missing_queue_is_one_line_without_the_password(url: str) -> None:
    done = program.run("publish", "nope", "one", MQ_URL=url)
    [line] = done.stderr.splitlines()
    assert "The queue 'nope' doesn't exist." in line
    assert "guest" not in line


def test_periodic_page_runs_its_handler_under_dev_by_trigger(tmp_path: Path, url: str) -> None:
    source = read_files("guides/workers/periodic.md")["shop.py"]
    elsewhere = "import os\nos.environ['MQ_URL'] = 'amqp://production.invalid'\n"  # as .env would
    (tmp_path / "shop.py").write_text(source + elsewhere)

    with dev(tmp_path, "--url", url) as terminal:
        words = terminal.expect("`workers (trigger .*)`")[1].split()
        terminal.expect("connected")

        done = program.run(*words, MQ_URL=url, PYTHONPATH=tmp_path)
        assert done.returncode == 0, done.stderr
        terminal.expect("sent the digest\n.* succeeded  queue=periodic  handler=send_digest")


@pytest.mark.parametrize(
    ("body", "content_type"), [("\ufeff{}", "application/json"), ("\ufeffone", "text/plain")]
)
def test_publish_labels_a_body_with_a_byte_order_mark_as_it_would_without(
    harness: WorkerHarness, body: str, content_type: str
) -> None:
    assert program.run("publish", harness.queue, body, MQ_URL=harness.broker.url()).returncode == 0

    [(properties, received)] = harness.fetch(harness.queue)
    assert (properties.content_type, received) == (content_type, body.encode())
