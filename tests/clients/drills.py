"""`make drills`: the clients and layouts of docs/guides/chart/clients.md that CI leaves out."""

import json
import re
from collections import Counter

import pytest

from tests.clients.celery_project import BASE, FANOUT, LAYOUTS, assert_each_task_runs_once
from tests.clients.libraries import node, python, spring
from tests.clients.tls import assert_public_cas_stay, assert_tls_is_verified
from tests.clients.workers import TIMEOUT_SECONDS, Workers
from tests.support.environments import python_with
from tests.support.go_programs import go_client
from tests.support.waiting import wait_until

pytestmark = [pytest.mark.slow, pytest.mark.needs("broker")]


@pytest.mark.needs("npm", "rabbitmq-4.3")
def test_node_consumer_that_rejects_gets_a_retry_or_a_dead_letter(workers: Workers) -> None:
    workers.install()

    workers.produce(node(), "nack", "retry", "bad", "1", "2")
    workers.consume(node())

    workers.wait_for_output("handled 1", "handled 2")
    workers.wait_for_output("failed retry", times=2)
    assert workers.take("hello.dead")["payload"] == "bad"


@pytest.mark.needs("npm", "rabbitmq-4.3")
def test_delivery_limit_ends_a_rejected_message_but_not_a_nacked_one(workers: Workers) -> None:
    workers.install(queues={"hello": {"deliveryLimit": 1}})

    workers.produce(node(), "nack", "retry")
    workers.consume(node())

    workers.wait_for_output("failed nack", times=3)
    assert workers.take("hello.dead")["payload"] == "retry"
    assert workers.output.count("failed retry") == 2


@pytest.mark.needs("maven")
def test_spring_listener_that_throws_leaves_a_dead_letter(workers: Workers) -> None:
    workers.install("spring.yaml")

    workers.produce(spring(), "bad", "1", "2")
    workers.consume(spring())

    workers.wait_for_output("handled 1", "handled 2")
    assert workers.take("hello.dead")["payload"] == "bad"


@pytest.mark.needs("maven")
def test_spring_cloud_stream_leaves_one_dead_letter_beside_a_binding_without_a_group(
    workers: Workers,
) -> None:
    workers.install("spring.yaml", consumer={"queues": ["orders.billing"]})
    workers.consume(spring("spring-stream"))
    workers.wait_for_output("Started Client")
    assert "reply-code=541" not in workers.output

    for body in ("bad", "1"):
        message = {"routing_key": "", "payload": body, "payload_encoding": "string"}
        workers.deployment.send(
            "POST", "exchanges", "/", "orders", "publish", properties={}, **message
        )

    workers.wait_for_output("handled 1", "heard bad", "heard 1")
    assert workers.take("orders.billing.dead")["payload"] == "bad"
    assert workers.queues_at_risk() == []
    assert workers.deployment.depth("orders.billing.dead") == 0
    assert workers.deployment.depth("orders.billing") == 0


@pytest.mark.needs("packages")
def test_dramatiq_message_that_keeps_failing_ends_in_its_xq(workers: Workers) -> None:
    workers.install("dramatiq.yaml")

    workers.produce(python("dramatiq_client"), "bad", "1", "2")
    workers.start("consumer", [*python("dramatiq"), "dramatiq_client", "--processes", "1"])

    workers.wait_for_output("handled 1", "handled 2")
    dead = json.loads(workers.take("default.XQ")["payload"])
    assert (dead["args"], dead["options"]["retries"]) == (["bad"], 1)
    assert workers.queues_at_risk() == []


@pytest.mark.needs("maven")
def test_spring_broadcast_reaches_an_anonymous_and_a_transient_queue(workers: Workers) -> None:
    workers.install("spring.yaml")
    workers.consume(spring())
    workers.wait_for_output("Started Client")

    workers.run([*spring(), "broadcast", "news"])

    workers.wait_for_output("heard news", times=2)
    assert workers.queues_at_risk() == ["queue transient"]


def restart_broker_under(workers: Workers, program: list[str]) -> None:
    """Let the consumer handle a message of `program`, and then restart the broker."""
    workers.produce(program, "1")
    workers.wait_for_output("handled 1")
    workers.deployment.broker.stop()
    workers.deployment.broker.start()


@pytest.mark.needs("go", "npm")
@pytest.mark.parametrize("client", ["go", "node"])
def test_go_and_node_consumers_exit_when_the_broker_restarts(workers: Workers, client: str) -> None:
    program = node() if client == "node" else [str(go_client())]
    workers.install()
    consumer = workers.start("consumer", [*program, "consume"])

    restart_broker_under(workers, program)

    assert consumer.wait(TIMEOUT_SECONDS) == 1


@pytest.mark.needs("maven", "packages")
@pytest.mark.parametrize("framework", ["spring", "celery", "dramatiq"])
def test_framework_consumes_again_after_the_broker_restarts(
    workers: Workers, framework: str
) -> None:
    program = spring() if framework == "spring" else python(f"{framework}_client")
    workers.install(f"{framework}.yaml")
    if framework == "dramatiq":
        workers.start("consumer", [*python("dramatiq"), "dramatiq_client", "--processes", "1"])
    else:
        workers.consume(program)

    restart_broker_under(workers, program)

    workers.produce(program, "2")
    workers.wait_for_output("handled 2")


def celery(version: str) -> list[str]:
    return [str(python_with(f"celery~={version}.0", pins=None)), "-u", "-m", "celery_client"]


@pytest.mark.needs("packages", "rabbitmq-4.3")
@pytest.mark.parametrize(
    ("version", "layout"), [*(("5.7", layout) for layout in LAYOUTS), ("5.5", "similar names")]
)
def test_celery_runs_each_task_once_before_and_after_the_fanout_recipe(
    workers: Workers, version: str, layout: str
) -> None:
    for recipe in (BASE, BASE + FANOUT):
        assert_each_task_runs_once(workers, celery(version), LAYOUTS[layout], recipe)


@pytest.mark.needs("packages", "rabbitmq-4.3")
@pytest.mark.parametrize("layout", LAYOUTS)
def test_celery_5_3_runs_each_task_once(workers: Workers, layout: str) -> None:
    assert_each_task_runs_once(workers, celery("5.3"), LAYOUTS[layout], BASE)


@pytest.mark.needs("packages", "rabbitmq-4.3")
@pytest.mark.parametrize(
    ("version", "recipe"), [("5.3", BASE), ("5.7", BASE + FANOUT)], ids=["base", "fanout"]
)
def test_celery_with_the_rpc_backend_returns_a_result(
    workers: Workers, version: str, recipe: str
) -> None:
    (workers.folder / "celeryconfig.py").write_text(f'result_backend = "rpc://"\n{recipe}')
    workers.install("celery.yaml")
    workers.consume(celery(version))

    workers.run([*celery(version), "call", "7"])

    assert "result 7" in workers.output
    assert workers.queues_at_risk() == []


@pytest.mark.needs("packages", "rabbitmq-4.3")
@pytest.mark.parametrize("is_shortened", [True, False], ids=["shortened", "recipe"])
def test_celery_countdown_repeats_another_task_only_if_it_outlasts_the_consumer_timeout(
    workers: Workers, is_shortened: bool
) -> None:
    program = python("celery_client")
    (workers.folder / "celeryconfig.py").write_text(BASE)
    workers.install("celery.yaml")
    if is_shortened:
        workers.deployment.edit_policy("celery", {"consumer-timeout": 15_000})
    workers.consume(program)
    workers.wait_for_output(" ready.")

    workers.produce(program, "later")
    workers.run([*program, "keep-busy", "20"])
    workers.wait_for_output(*(f"slept {number}." for number in range(20)))
    wait_until(lambda: workers.deployment.get("queues", "/", "celery")["messages"] == 1, 120, 1)

    runs = Counter(re.findall(r"slept \d+", workers.output))
    assert (max(runs.values()) > 1) == is_shortened, runs
    timeout_seconds = (workers.deployment.policy("celery") or {})["consumer-timeout"] / 1000
    assert (timeout_seconds < 3600) == is_shortened, "the countdown is an hour"


@pytest.mark.needs("npm")
def test_node_over_tls_verifies_the_broker_and_keeps_public_cas(workers: Workers) -> None:
    workers.install()
    workers.turn_on_tls("Node")

    assert_tls_is_verified(workers, node())
    assert_public_cas_stay(workers, [*node(), "cas"])


@pytest.mark.needs("maven")
def test_spring_over_tls_verifies_the_broker_and_keeps_public_cas(workers: Workers) -> None:
    workers.install("spring.yaml")
    workers.turn_on_tls("Spring")

    assert_tls_is_verified(workers, spring())
    assert_public_cas_stay(workers, [*spring(), "cas"])


@pytest.mark.needs("packages")
def test_dramatiq_over_tls_verifies_the_broker_and_keeps_public_cas(workers: Workers) -> None:
    workers.install("dramatiq.yaml")
    workers.turn_on_tls("Dramatiq")

    assert_tls_is_verified(workers, python("dramatiq_client"), "default")
    assert_public_cas_stay(workers, python("public_cas"))
