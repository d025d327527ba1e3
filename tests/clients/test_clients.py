"""Go, Celery and pika behave as docs/guides/chart/clients.md says. drills.py has the others."""

import re
from contextlib import closing
from pathlib import Path

import pytest
import yaml

from chartproof import Chart
from devcluster import CHART
from devcluster.host.broker import NEWEST_ON_CONDA_FORGE, install_from_conda_forge
from tests.clients.celery_project import BASE, FANOUT, LAYOUTS, assert_each_task_runs_once
from tests.clients.libraries import python
from tests.clients.tls import assert_public_cas_stay, assert_tls_is_verified
from tests.clients.workers import TIMEOUT_SECONDS, TLS_MOUNT, Workers
from tests.support.commands import inline_code
from tests.support.deployment import Deployment
from tests.support.doctor import doctor
from tests.support.environments import python_with
from tests.support.go_programs import go_client
from tests.support.guide import read_files, read_page
from tests.support.waiting import wait_until

pytestmark = [pytest.mark.slow, pytest.mark.needs("broker")]


@pytest.mark.needs("go", "rabbitmq-4.3")
def test_go_consumer_that_rejects_gets_a_retry_or_a_dead_letter(workers: Workers) -> None:
    program = [str(go_client())]
    workers.install()

    workers.produce(program, "retry", "bad", "1", "2")
    workers.consume(program)

    workers.wait_for_output("handled 1", "handled 2")
    workers.wait_for_output("failed retry", times=2)
    # The broker delays each redelivery of "retry". Otherwise that message would have used up its
    # deliveries by now, and be the first dead letter.
    assert workers.take("hello.dead")["payload"] == "bad"


@pytest.mark.needs("packages")
def test_celery_task_that_keeps_failing_behind_countdowns_is_a_dead_letter(
    workers: Workers,
) -> None:
    program = python("celery_client")
    countdowns = ["later"] * 20  # More than the worker prefetches.
    workers.install("celery.yaml")
    workers.consume(program)
    workers.produce(program, "0")
    workers.wait_for_output("handled 0")  # Now the worker has declared Celery's delay queues.

    workers.produce(program, *countdowns, "bad", "1", "2")

    workers.wait_for_output("handled 1", "handled 2")
    dead = workers.take("celery.dead")
    assert '["bad"]' in dead["payload"]
    assert dead["properties"]["headers"]["retries"] == 1

    def count_countdowns() -> int:
        queues = doctor(workers.deployment).queues
        return sum(queue.ready or 0 for queue in queues if "delayed" in queue.name)

    wait_until(lambda: count_countdowns() >= len(countdowns), every_s=1)
    assert "celery_delayed" not in str(doctor(workers.deployment).findings)
    assert workers.queues_at_risk() == []


@pytest.mark.needs("packages")
@pytest.mark.parametrize(("file", "kind"), [("repeat.yaml", "quorum"), ("leave.yaml", "classic")])
def test_program_with_its_own_dead_letter_exchange_gets_its_failures_there(
    workers: Workers, file: str, kind: str
) -> None:
    program = python("pika_client")
    workers.install(file)

    workers.produce(program, "bad", "1", "2")
    workers.consume(program)

    workers.wait_for_output("handled 1", "handled 2")
    assert workers.take("failed")["payload"] == "bad"
    assert workers.deployment.get("queues", "/", "hello")["type"] == kind
    workers.reconcile()


@pytest.mark.needs("packages")
@pytest.mark.parametrize(
    ("pattern", "consumers", "sent", "expected"),
    [
        ("work", ["one", "one"], ["a", "b", "c"], ["one got a", "one got b", "one got c"]),
        ("fanout", ["a", "b"], ["news"], ["a got news", "b got news"]),
        ("direct", ["a", "b"], ["c", "a", "b"], ["a got a", "b got b"]),
        ("topic", ["a.*", "#.b"], ["c.c", "a.b"], ["#.b got a.b", "a.* got a.b"]),
        ("rpc", ["server"], ["a"], ["caller got A", "server got a"]),
    ],
)
def test_pattern_of_rabbitmqs_tutorials_works_with_the_guides_values(
    workers: Workers, pattern: str, consumers: list[str], sent: list[str], expected: list[str]
) -> None:
    program = [*python("patterns"), pattern]
    workers.install()
    for key in consumers:
        workers.start("consumer", [*program, "consume", key])
    workers.wait_for_output("listening", times=len(consumers))

    workers.produce(program, *sent)

    workers.wait_for_output(*expected)
    assert sorted(re.findall(r".+ got .+", workers.output)) == expected


@pytest.mark.needs("packages", "rabbitmq-4.3")
def test_celery_with_three_bare_queues_runs_each_task_once(workers: Workers) -> None:
    for recipe in (BASE, BASE + FANOUT):
        assert_each_task_runs_once(workers, python("celery_client"), LAYOUTS["bare queues"], recipe)


@pytest.mark.extended
@pytest.mark.needs("packages")
def test_celery_that_asks_for_global_qos_works_on_rabbitmq_4_2(
    chart: Chart, tmp_path: Path
) -> None:
    # With kombu 5.7, the same Celery no longer asks for it.
    old_celery = python_with("celery==5.6.3", "kombu~=5.6.0", pins=None)
    program = [str(old_celery), "-u", "-m", "celery_client"]
    deployment = Deployment(chart, install_from_conda_forge(NEWEST_ON_CONDA_FORGE))
    with closing(deployment.broker), closing(Workers(deployment, tmp_path)) as workers:
        (tmp_path / "celeryconfig.py").write_text(BASE)
        workers.install("celery.yaml")
        workers.produce(program, "1", "2", "3")
        workers.consume(program)

        wait_until(lambda: re.search("handled|global qos", workers.output), TIMEOUT_SECONDS)
        assert "does not support global qos" not in workers.output
        workers.wait_for_output("handled 1", "handled 2", "handled 3")


@pytest.mark.needs("go")
def test_go_over_tls_verifies_the_broker_and_keeps_public_cas(workers: Workers) -> None:
    workers.install()
    workers.turn_on_tls("Go")

    assert_tls_is_verified(workers, [str(go_client())])
    assert_public_cas_stay(workers, [str(go_client()), "cas"])


@pytest.mark.needs("packages")
def test_pika_over_tls_verifies_the_broker_and_keeps_public_cas(workers: Workers) -> None:
    workers.install()
    workers.turn_on_tls("pika")

    assert_tls_is_verified(workers, [*python("patterns"), "work"])
    assert_public_cas_stay(workers, python("public_cas"))


@pytest.mark.needs("packages")
def test_celery_over_tls_verifies_the_broker_and_keeps_public_cas(workers: Workers) -> None:
    page = read_page("guides/chart/clients.md")
    (setting,) = (code for code in inline_code(page) if code.startswith("broker_use_ssl"))
    setting = setting.replace(TLS_MOUNT, str(workers.folder))
    (workers.folder / "celeryconfig.py").write_text(f"import ssl\n{BASE}{setting}")
    workers.install("celery.yaml")
    workers.turn_on_tls("Celery")

    assert_tls_is_verified(workers, python("celery_client"), "celery")
    assert_public_cas_stay(workers, python("public_cas"))


@pytest.mark.needs("go", "rabbitmq-4.3")
def test_program_outside_a_broker_only_release_gets_paused_retries_and_dead_letters(
    workers: Workers,
) -> None:
    profile = yaml.safe_load((CHART / "profiles/broker-only.yaml").read_text())
    queues = yaml.safe_load(read_files("getting-started/broker-only.md")["mq.yaml"])
    workers.deployment.upgrade(profile | queues)
    broker = workers.deployment.broker
    variables = {"MQ_URL": broker.url("app", broker.password("app")), "MQ_QUEUE": "hello"}
    with broker.connection("app", broker.password("app")) as connection:  # Go declares no type.
        connection.channel().queue_declare(
            "hello", durable=True, arguments={"x-queue-type": "quorum"}
        )

    for words in (["produce", "retry", "bad", "1"], ["consume"]):
        workers.start_with(variables, [str(go_client()), *words])

    workers.wait_for_output("handled 1")
    assert workers.take("hello.dead")["payload"] == "bad"  # Without a pause, "retry" is first.
