"""A value of the previous version fails with the name of its successor."""

from __future__ import annotations

import subprocess
from collections.abc import Callable

import pytest

from chartproof import Release, ValuesError
from devcluster import CHART
from devcluster.programs import Program
from tests.support.tools import HELM3, HELM4

SUCCESSORS = {
    "worker.image.tag": "workerDefaults",
    "consumer.handlerCode": "workerDefaults.code.files",
    "consumer.handlerConfigMap": "workerDefaults.code.files",
    "producer.sourceCode": "workerDefaults.code.files",
    "producer.sourceConfigMap": "workerDefaults.code.files",
    "workers.mails.handlerCode": "workerDefaults.code.files",
    "consumer.deadLetterTraceback": "removed",
    "producer.confirmTimeoutSeconds": "env.MQ_CONFIRM_TIMEOUT",
    "workerDefaults.reconnectWaitSeconds": "env.MQ_RECONNECT_WAIT",
    "consumer.retryQueue": "backoffSeconds",
    "queueDefaults.retry": "backoffSeconds",
    "queues.test.retry": "delayedRetry",
    "producer.schedule": "@app.periodic",
    "workerDefaults.requireKeda": "removed",
}


@pytest.mark.parametrize(("path", "successor"), SUCCESSORS.items())
def test_old_value_fails_with_its_successor(
    render_with: Callable[..., Release], path: str, successor: str
) -> None:
    with pytest.raises(ValuesError, match=f"value must be '[^']*{successor}"):
        render_with("workers.mails.role=consumer", f"{path}=old")


@pytest.mark.parametrize(
    ("key", "name"),
    [("handler", "workers.handlers:log_message"), ("dedup", "workers.dedup:Recent")],
)
def test_old_import_fails_with_its_successor(
    render_with: Callable[..., Release], key: str, name: str
) -> None:
    with pytest.raises(ValuesError, match=f"use rabbitmq_{name}"):
        render_with(f"consumer.{key}={name}")


@pytest.mark.needs("helm3", "helm4")
@pytest.mark.parametrize("helm", [HELM3, HELM4], ids=["helm3", "helm4"])
def test_reused_values_fail_with_the_successor_although_new_keys_are_missing(helm: Program) -> None:
    # --reuse-values replaces the new chart's defaults with the old ones.
    reused = "--set=worker.logLevel=info,consumer.handlerCode=,workerDefaults=null"
    done = subprocess.run([helm.path(), "template", CHART, reused], capture_output=True, text=True)

    assert "at '/worker': value must be 'renamed to workerDefaults" in done.stderr
    assert "at '/consumer/handlerCode': value must be 'moved to workerDefaults.code" in done.stderr
    assert "--reuse-values" in done.stderr
