"""The guard refuses an upgrade that changes what RabbitMQ fixed when it created a queue."""

import json
from contextlib import closing, redirect_stdout
from io import StringIO
from pathlib import Path
from typing import Any

import pytest

from admin.common.fixed_settings import change_findings
from admin.common.management import Management
from admin.common.settings import Login, Settings
from admin.guard.__main__ import main
from chartproof import Chart, Release, RenderOptions, render
from tests.admin.services import consuming
from tests.support.deployment import AUTH, Deployment, Values
from tests.support.management import serving
from tests.support.reconciler_pod import mounted, pod_spec, write_files

pytestmark = pytest.mark.needs("broker")

SINGLE = {"arguments": {"x-single-active-consumer": True}}
CLASSIC = {"type": "classic"}
REPEATED = {"arguments": {"x-dead-letter-exchange": "jobs.dead"}}
NO_DELAY = {"arguments": {"x-delayed-retry-type": "disabled"}}


def jobs(entry: Values) -> Values:
    return {"queues": {"jobs": entry}}


def expiring(milliseconds: int) -> Values:
    return jobs({"arguments": {"x-message-ttl": milliseconds}})


class Guard:
    """Runs the guard of an upgrade, with the files and options that the chart gives its pod."""

    def __init__(self, chart: Chart, deployment: Deployment, patch: pytest.MonkeyPatch) -> None:
        self._chart, self._deployment = chart, deployment
        self._folder = deployment.pod.folder.with_name("guard")
        patch.setenv("SECRETS_DIR", str(self._folder))
        patch.setenv("MANAGEMENT_URL", deployment.pod.settings.management_url)

    def refusal(self, before: Values, after: Values, *, has_lookup: bool = True) -> str:
        """Return the guard's output if it refuses the upgrade, or else nothing."""
        live = self._render(before, RenderOptions())
        stored = [*live.of_kind("StatefulSet"), live.get("ConfigMap", "reconciler-state")]
        objects = tuple(json.dumps(each.body) for each in stored) if has_lookup else ()
        release = self._render(after, RenderOptions(is_upgrade=has_lookup, objects=objects))
        if not any(job.short_name.startswith("guard") for job in release.of_kind("Job")):
            return ""

        files = mounted(release, name="guard", live=live)
        del files["management-url"]  # It names a Service.
        write_files(self._folder, files)
        command = pod_spec(release, "guard")["containers"][0]["command"]
        with redirect_stdout(StringIO()) as output:
            code = main([word for word in command[3:] if not word.startswith("--version")])
        return output.getvalue() if code else ""

    def _render(self, values: Values, options: RenderOptions) -> Release:
        return render(self._chart, values | {"broker": {"auth": AUTH}}, options)


@pytest.fixture
def guard(chart: Chart, deployment: Deployment, monkeypatch: pytest.MonkeyPatch) -> Guard:
    return Guard(chart, deployment, monkeypatch)


@pytest.mark.parametrize(
    ("before", "after", "error"),
    [
        (jobs({}), jobs(SINGLE), "its x-single-active-consumer is unset and can't change"),
        (jobs(SINGLE), jobs({}), "its x-single-active-consumer is true and can't change"),
        (jobs({}), jobs(SINGLE | {"adopt": True}), "the new values say true"),
        (expiring(5000), expiring(9000), "is 5000 and can't change. The new values say 9000"),
        (jobs({}), jobs(REPEATED), "its x-dead-letter-exchange is unset"),
        (jobs({}), jobs(CLASSIC), 'its type is "quorum"'),
        ({}, {"queueDefaults": SINGLE}, "queue test: its x-single-active-consumer"),
        (
            {"exchanges": {"events": {}}},
            {"exchanges": {"events": {"arguments": {"alternate-exchange": "amq.fanout"}}}},
            "exchange events: its alternate-exchange is unset",
        ),
    ],
    ids=lambda value: value if isinstance(value, str) else "",
)
def test_upgrade_that_changes_a_fixed_setting_is_refused(
    deployment: Deployment, guard: Guard, before: Values, after: Values, error: str
) -> None:
    deployment.upgrade(before)

    assert error.lower() in guard.refusal(before, after).lower()
    assert guard.refusal(before, before) == ""


def test_change_is_refused_without_lookup_too_and_the_error_links_to_the_steps(
    deployment: Deployment, guard: Guard
) -> None:
    deployment.upgrade(jobs({}))

    refusal = guard.refusal(jobs({}), jobs(SINGLE), has_lookup=False)

    assert "docs/guides/chart/clients.md#if-the-queue-already-exists" in refusal
    assert guard.refusal(jobs({}), jobs({"maxLength": 5}), has_lookup=False) == ""


def test_queue_that_left_the_values_cannot_return_with_another_argument(
    deployment: Deployment, guard: Guard
) -> None:
    deployment.upgrade(expiring(5000))
    deployment.upgrade({})

    assert guard.refusal({}, expiring(9000))
    assert guard.refusal({}, expiring(5000)) == ""
    assert guard.refusal({}, jobs({})) == ""


def test_new_queue_and_a_new_retry_type_pass(deployment: Deployment, guard: Guard) -> None:
    assert guard.refusal({}, jobs(SINGLE)) == ""

    deployment.upgrade(jobs({}))
    assert guard.refusal(jobs({}), jobs(NO_DELAY)) == ""
    assert guard.refusal(jobs(NO_DELAY), jobs({})) == ""


@pytest.mark.parametrize(("type_", "is_refused"), [("classic", False), ("quorum", True)])
def test_argument_that_only_rabbitmq_4_2_took_for_the_queue_can_leave_the_values(
    tmp_path: Path, type_: str, is_refused: bool
) -> None:
    now = {"name": "jobs", "type": type_}
    before = now | {"arguments": {"x-consumer-timeout": 3_600_000}}
    for name, queue in {"previous.json": before, "desired.json": now}.items():
        (tmp_path / name).write_text(json.dumps({"queues": [queue], "exchanges": []}))

    with serving({"/api/queues/%2F/jobs": (200, before)}) as url:
        settings = Settings(tmp_path, management_url=url)
        with closing(Management(settings, Login("guest", "guest"))) as api:
            findings = list(change_findings(api, settings, "chart"))

    assert bool(findings) == is_refused


def test_older_difference_blocks_neither_another_change_nor_its_repair(
    deployment: Deployment, guard: Guard
) -> None:
    deployment.upgrade(jobs({}))
    deployment.upgrade(jobs(SINGLE))

    assert guard.refusal(jobs(SINGLE), jobs(SINGLE | {"maxLength": 5}), has_lookup=False) == ""
    assert guard.refusal(jobs(SINGLE), jobs({})) == ""


def test_queue_of_a_client_can_be_adopted_and_is_then_guarded(
    deployment: Deployment, guard: Guard
) -> None:
    deployment.send("PUT", "queues", "/", "jobs", durable=True, arguments={"x-max-priority": 5})
    adopted = CLASSIC | {"adopt": True}

    assert guard.refusal({}, jobs(adopted | SINGLE)) == ""
    assert guard.refusal(jobs({}), jobs(adopted | SINGLE)) == ""
    assert guard.refusal(jobs(CLASSIC | {"adopt": False}), jobs({})) == ""

    deployment.upgrade(jobs(adopted))
    assert guard.refusal(jobs(adopted), jobs(adopted | SINGLE))


def test_change_passes_once_the_queue_is_deleted(deployment: Deployment, guard: Guard) -> None:
    deployment.upgrade(jobs({}))
    deployment.send("DELETE", "queues", "/", "jobs")

    assert guard.refusal(jobs({}), jobs(SINGLE)) == ""
    assert deployment.upgrade(jobs(SINGLE)) == []


def test_change_passes_while_no_broker_answers(
    guard: Guard, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("MANAGEMENT_URL", "http://127.0.0.1:1")
    assert guard.refusal({}, {"queueDefaults": SINGLE}) == ""


def test_change_on_a_shared_broker_is_refused_too(add_service: Any) -> None:
    shop = add_service("shop")
    shop.upgrade(consuming("jobs"))

    assert "its x-single-active-consumer is unset" in shop.refusal(consuming("jobs", jobs=SINGLE))
    shop.upgrade(consuming("jobs", "mails", mails=SINGLE))
