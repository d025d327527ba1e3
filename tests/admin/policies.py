"""What the tests of policies share: entries, and a look at what a queue obeys and keeps."""

import json
from contextlib import suppress

from pika.exceptions import NackError

from tests.support.deployment import OPERATOR

TTL = {"message-ttl": 1}
OFF = {"deadLetter": {"enabled": False}}
ORDERS = {"queues": {"orders": {}}}


def entry(pattern, definition, priority=1, **more):
    return {"pattern": pattern, "priority": priority, "definition": definition, **more}


def obeyed(deployment, queue):
    """Return the name and the definition of the policy that the broker has chosen for a queue."""
    row = chosen(deployment)[queue]
    return row["policy"], dict(row["effective_policy_definition"])


def chosen(deployment):
    """Ask the broker itself, because the management API's statistics lag."""
    columns = ("name", "policy", "effective_policy_definition")
    rows = json.loads(deployment.broker.ctl("list_queues", "--formatter=json", *columns))
    return {row["name"]: row for row in rows}


def send(deployment, queue, count=20):
    """Publish messages, and return how many the broker confirmed."""
    confirmed = 0
    with deployment.broker.connection(OPERATOR, OPERATOR) as connection:
        channel = connection.channel()
        channel.confirm_delivery()
        for _ in range(count):
            with suppress(NackError):
                channel.basic_publish("", queue, b"{}", mandatory=True)
                confirmed += 1
    return confirmed


def reject_all(deployment, queue):
    with deployment.broker.connection(OPERATOR, OPERATOR) as connection:
        channel = connection.channel()
        while method := channel.basic_get(queue)[0]:
            channel.basic_reject(method.delivery_tag, requeue=False)


def assert_settled(deployment):
    applied = deployment.pod.reconciler.applied
    deployment.pod.reconcile()
    assert deployment.pod.reconciler.applied == applied


def store_as_0_7_0(deployment, name, priority, definition=None):
    """Give one of the chart's policies the priority, and maybe the keys, that 0.7.0 gave it."""
    policy = deployment.stored_policy(name)
    policy |= {"priority": priority, "definition": definition or policy["definition"]}
    deployment.send("PUT", "policies", "/", policy["name"], **policy)
