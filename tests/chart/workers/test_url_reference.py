"""A Python worker has no variable MQ_URL, so the notes warn about a reference to it."""

import re

import pytest

from tests.chart.support.rendering import Render

REFERENCE = "env.AMQP_URL=$(MQ_URL)?heartbeat=60"
CUSTOM_IMAGE = (
    "users.app.password=secret,consumer.framework=none,consumer.user=app,"
    "consumer.image.repository=shop/orders,consumer.image.tag=v1"
)


def warned_values(notes: str) -> list[str]:
    return re.findall(r"^WARNING: (\S+) refers to \$\(MQ_URL\).*from-pika\.md#", notes, re.M)


@pytest.mark.parametrize("section", ["consumer", "workerDefaults"])
def test_reference_in_a_python_worker_gets_one_warning_with_its_path(
    render_with: Render, section: str
) -> None:
    notes = render_with(f"{section}.{REFERENCE}").notes

    assert warned_values(notes) == [f"{section}.env.AMQP_URL"]


@pytest.mark.parametrize(
    "sets",
    [
        CUSTOM_IMAGE,
        "consumer.envFrom[0].secretRef.name=shop",
        "workerDefaults.envFrom[0].secretRef.name=shop",
        "consumer.existingSecret=login",
        "consumer.env.MQ_SECRETS_DIR=/vault,consumer.env.MQ_URL=amqp://mq",
        "consumer.env.AMQP_URL=$$(MQ_URL)",
        "consumer.env.AMQP_URL=$(MQ_URL_2)",
    ],
)
def test_variable_that_may_exist_or_is_not_referred_to_gets_no_warning(
    render_with: Render, sets: str
) -> None:
    assert warned_values(render_with(f"consumer.{REFERENCE}", sets).notes) == []
