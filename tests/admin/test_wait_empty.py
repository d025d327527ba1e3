"""`wait-empty` on a real broker. A success takes 15 seconds, so a test runs its waits together."""

from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace
from functools import partial
from unittest.mock import Mock

import pytest

from admin.commands.empty import QUIET_POLLS, Watch
from tests.admin.services import DEPLOYER, consuming
from tests.support.deployment import OPERATOR
from tests.support.waiting import wait_until

pytestmark = [pytest.mark.slow, pytest.mark.needs("broker")]

CUSTOM_IMAGE = {"framework": "none", "image": {"repository": "example.com/app", "tag": "1"}}
QUEUES = {
    "ready": {},
    "held": {},
    "retried": {},
    "requeued": {},
    "by-convention": {},
    "by-convention.retry": {},
    "countdown": {"bindings": {"celery_delayed_delivery": ["#.countdown"]}},
    "celery_delayed_3": {},
    "classic": {"type": "classic"},
    "stuck": {"deadLetter": {"exchange": "nowhere"}},
    "failing": {},
    "dropping": {"deadLetter": {"enabled": False}},
    "looping": {"deadLetter": {"exchange": "failures", "routingKey": "looping"}},
    "looping.retry": {"bindings": {"failures": ["looping"]}},
    "orders": {"deadLetter": {"exchange": "failures", "routingKey": "orders"}},
    "mails": {"deadLetter": {"exchange": "failures", "routingKey": "mails"}},
    "failed-orders": {"bindings": {"forwarded": ["any"]}},
    "failed-mails": {"bindings": {"failures": ["mails"]}},
}
EXCHANGES = {
    "celery_delayed_delivery": {"type": "topic"},
    "nowhere": {},
    "failures": {},
    "forwarded": {"type": "fanout"},
}
UNHANDLED = {
    "ready": "queue ready: 1 ready, 0 unacknowledged, 0 delayed",
    "held": "0 ready, 1 unacknowledged, 0 delayed",
    "retried": "0 ready, 0 unacknowledged, 1 delayed",
    "requeued": "queue requeued: ",
    "by-convention": "1 delayed",
    "countdown": "1 delayed",
    "classic": "1 ready",
    "stuck": "0 ready, 0 unacknowledged, 1 delayed",
}
"""What the wait for each queue prints before it times out."""
HANDLED = {
    "test": (0, "checking whether the queues are empty and unused\n"),
    "failing": (1, "in its consumer's pod: workers dead list failing\n"),
    "failing --allow-dead-letters=1": (0, "No message is left in failing. Dead letters: 1.\n"),
    "failing orders --allow-dead-letters=1": (1, "(dead letters: 2, allowed: 1)"),
    "looping": (0, "not checked: whether messages of queue looping have failed"),
    "foreign": (1, "on your machine with the admin credentials: workers dead list foreign\n"),
    "orders": (1, "with the admin credentials: workers dead list failed-orders --exact\n"),
    "mails": (0, "No message is left in mails. Dead letters: 0.\n"),
    "dropping": (0, "not checked: whether messages of queue dropping have failed"),
}
"""The exit code and a part of the output, by the arguments."""


def test_only_queues_without_unhandled_or_failed_messages_pass(deployment, add_service):
    consumer = {"queues": ["test", "retried", "failing", "orders"]}
    deployment.upgrade({"consumer": consumer, "queues": QUEUES, "exchanges": EXCHANGES})
    shop = add_service("shop")
    shop.upgrade(consuming("ready"))
    waiting = ["ready", "retried.delay.10m", "by-convention.retry", "celery_delayed_3", "classic"]
    failing = ["stuck", "failing", "dropping", "orders"]

    with deployment.broker.connection(OPERATOR, OPERATOR) as connection:
        channel = connection.channel()
        channel.confirm_delivery()
        channel.exchange_bind("forwarded", "failures", "orders")
        # A worker publishes to NAME.dead by itself if its queue has no dead-letter route.
        for queue in ["foreign", "foreign.dead"]:
            channel.queue_declare(queue, durable=True)
        for queue in [*waiting, *failing, "held", "requeued", "foreign.dead"]:
            channel.basic_publish("", queue, b"", mandatory=True)
        for queue in failing:
            channel.basic_reject(channel.basic_get(queue)[0].delivery_tag, requeue=False)
        channel.basic_reject(channel.basic_get("requeued")[0].delivery_tag, requeue=True)
        channel.basic_get("held")

        # The waits start while the broker's counts still say 0.
        with ThreadPoolExecutor(len(UNHANDLED) + len(HANDLED) + 1) as pool:
            wait = partial(pool.submit, deployment.pod.run, "wait-empty")
            unhandled = {name: wait(name, "--timeout=10") for name in UNHANDLED}
            handled = {words: wait(*words.split(), "--timeout=120") for words in HANDLED}
            shared = pool.submit(shop.pod.run, "wait-empty", "--timeout=120")

    for name, text in UNHANDLED.items():
        code, output = unhandled[name].result()
        assert (code, text in output, "Timed out after 10 s" in output) == (1, True, True), output
    for words, (expected_code, text) in HANDLED.items():
        code, output = handled[words].result()
        assert (code, text in output) == (expected_code, True), output
    code, output = shared.result()
    assert (code, output.splitlines()[-1]) == (0, "No message is left in ready. Dead letters: 0.")


def test_rows_that_nobody_consumes_and_a_classic_queue_in_use_do_not_pass(deployment, add_service):
    filled = {
        "bound": {"bindings": {"amq.topic": ["#"]}},
        "log": {"type": "stream", "bindings": {"amq.topic": ["#"]}},
        "parked": {},
    }
    queues = filled | {name: {"type": "classic"} for name in ("busy", "once-used")}
    workers = {"export": {"role": "producer", "queue": "elsewhere"}}
    deployment.upgrade({"producer": {"queue": "tset"}, "workers": workers, "queues": queues})
    shop = add_service("shop")
    shop.upgrade(consuming("orders"))
    for queue in ["tset", "elsewhere", "once-used", *filled]:
        deployment.publish(queue, 3)

    with deployment.broker.connection(OPERATOR, OPERATOR) as connection:
        channel = connection.channel()
        channel.basic_qos(prefetch_count=1)
        channel.basic_consume("elsewhere", Mock())
        for queue in ("busy", "once-used"):
            channel.basic_consume(queue, Mock(), auto_ack=True)
        settings = deployment.pod.settings
        wait_until(lambda: not Watch(settings, settings.release(), ["busy"]).poll())

        with ThreadPoolExecutor(4) as pool:
            wait = partial(pool.submit, deployment.pod.run, "wait-empty")
            default, named, busy = wait(), wait("once-used"), wait("busy", "--timeout=0")
            shared = pool.submit(shop.pod.run, "wait-empty")
            while not busy.done():
                channel.basic_publish("", "busy", b"")
                connection.sleep(0.5)

    code, output = default.result()
    failed = [line.split(": ")[0] for line in output.splitlines() if line.startswith("queue ")]
    assert (code, failed) == (1, ["queue tset"]), output
    assert "not checked: queue elsewhere" in output
    code, output = named.result()
    assert (code, "not checked: queue tset" in output) == (0, True), output
    code, output = busy.result()
    assert (code, "queue busy is still in use" in output) == (1, True), output
    assert shared.result()[0] == 0, shared.result()


def test_message_that_comes_and_goes_between_two_polls_restarts_the_check(deployment):
    settings = deployment.pod.settings
    watch = Watch(settings, settings.release(), [])
    wait_until(lambda: not watch.poll() and watch.quiet_polls == QUIET_POLLS - 1)

    deployment.publish("test.delay.1m")
    deployment.send("DELETE", "queues", "/", "test.delay.1m", "contents")

    assert watch.poll() != []
    assert watch.quiet_polls == 0


def test_broker_that_does_not_answer_is_not_taken_for_empty(deployment):
    stopped_reconciler = deployment.pod.variables["RECONCILER_URL"]
    settings = replace(deployment.pod.settings, management_url=stopped_reconciler)
    watch = Watch(settings, settings.release(), [])

    for _ in range(QUIET_POLLS + 1):
        assert watch.poll()[0].startswith("can't count the messages: ")
    assert watch.quiet_polls == 0


def test_default_queues_include_custom_images_and_consumers_without_pods(deployment):
    workers = {
        "paused": {"role": "consumer", "queues": ["paused"], "replicas": 0},
        "custom": {"role": "consumer", "queues": ["custom"], "user": "app", **CUSTOM_IMAGE},
    }
    others = {"users": {"app": {}}, "vhosts": ["other"], "queues": {"parked": {}}}
    deployment.upgrade({"workers": workers, **others})
    deployment.send("PUT", "permissions", "other", OPERATOR, configure=".*", write="", read="")
    deployment.send("PUT", "queues", "other", "test", durable=True)
    watch = Watch(deployment.pod.settings, deployment.pod.settings.release(), [])

    watch.poll()

    assert list(map(str, watch.keys)) == ["queue custom", "queue paused", "queue test"]


def test_bad_input_fails_at_once(deployment, add_service):
    deployment.upgrade({"consumer": {"enabled": False}, "queues": {"log": {"type": "stream"}}})
    for words, text in {
        "test tset": "the broker has no queue tset.",
        "log": "queue log is a stream",
        "": "no worker of this release consumes a queue.",
        "test --allow-dead-letters=-1": "--allow-dead-letters must be 0 or more",
    }.items():
        code, output = deployment.pod.run("wait-empty", *words.split())
        assert (code, output.startswith(f"error: {text}")) == (2, True), output

    shop = add_service("shop")
    shop.upgrade(consuming("orders"))
    deployment.send("DELETE", "users", DEPLOYER)
    code, output = shop.pod.run("wait-empty")
    assert (code, "refuses deployer" in output) == (2, True), output
