"""Manual changes during an incident are kept, and Helm reports what a revision deleted."""

import json
import shlex
import sys
from collections.abc import Callable
from signal import SIGKILL

import pytest
from pika.exceptions import ConnectionClosedByBroker, NackError

from admin.common.findings import DELETED, EDITED, REFUSED
from admin.common.management import Management
from admin.reconciler import deletions
from tests.admin.services import Service, consuming
from tests.support.deployment import Deployment, Values, deploy, metric
from tests.support.guide import Command, read_page, section, steps
from tests.support.waiting import wait_until

pytestmark = [pytest.mark.slow, pytest.mark.needs("broker")]


def jobs(**settings: object) -> Values:
    return {"queues": {"jobs": {"maxLength": 3, "overflow": "drop-head", **settings}}}


def limit(deployment: Deployment) -> object:
    return (deployment.policy("jobs") or {}).get("max-length")


def restart_reconciler(deployment: Deployment) -> None:
    deployment.pod.stop(SIGKILL)
    deployment.pod.start()
    deployment.pod.status()


def test_limit_raised_by_hand_keeps_its_messages_through_a_restart_and_an_upgrade(
    deployment: Deployment,
) -> None:
    deployment.upgrade(jobs(type="classic"))
    deployment.pod.start()
    deployment.edit_policy("jobs", {"max-length": 100})
    deployment.publish("jobs", 10)

    restart_reconciler(deployment)
    code, output = deployment.pod.run("wait")
    assert (code, deployment.depth("jobs")) == (0, 10)
    assert "policy chart:jobs: edited by hand, and left so: max-length is 100, not 3\n" in output
    assert "matches the values" not in output
    assert metric(deployment, "rabbitmq_reconciler_unmanaged", reason=EDITED) == 1

    deployment.pod.stop()
    deployment.upgrade(jobs(type="classic", messageTtlSeconds=600))
    assert (deployment.policy("jobs") or {})["message-ttl"] == 600_000
    assert (limit(deployment), deployment.depth("jobs")) == (100, 10)

    assert deployment.upgrade(jobs(type="classic", maxLength=50)) == []
    assert (limit(deployment), deployment.depth("jobs")) == (50, 10)


def test_deleted_policy_is_restored_and_a_new_limit_drops_no_confirmed_message(
    deployment: Deployment,
) -> None:
    deployment.upgrade({"queues": {"jobs": {"maxLength": 3}}})
    whole = deployment.policy("jobs") or {}
    deployment.delete_policy("jobs")
    deployment.publish("jobs", 30)

    assert deployment.upgrade({"queues": {"jobs": {"maxLength": 10}}}) == []
    assert deployment.policy("jobs") == whole | {"max-length": 10}
    with pytest.raises(NackError):
        deployment.publish("jobs", 30)
    assert deployment.depth("jobs") >= 30


def test_policy_replaced_by_hand_keeps_its_limit_and_gets_its_other_keys_back(
    deployment: Deployment,
) -> None:
    deployment.upgrade({"queues": {"jobs": {"maxLength": 3}}})
    expected = deployment.stored_policy("chart:jobs")
    expected["definition"]["max-length"] = 100
    definition = {"max-length": 100, "overflow": "drop-head", "expires": 600_000}
    policy = {"pattern": "^job", "priority": 7, "definition": definition}
    deployment.send("PUT", "policies", "/", "chart:jobs|max-length=3", **policy)

    assert [finding.code for finding in deployment.pod.reconcile()] == [EDITED]
    assert deployment.stored_policy("chart:jobs") == expected


def test_limits_removed_and_added_by_hand_stay_until_the_printed_command_is_run(
    deployment: Deployment,
) -> None:
    values = {"policies": {"-a b": {"pattern": "^a'", "definition": {"max-length": 3}}}}
    deployment.upgrade(values)
    deployment.edit_policy("-a b", {"max-length": None, "max-age": "7D"})

    (finding,) = deployment.upgrade(values)
    assert finding.message.endswith('max-age is "7D", not unset; max-length is unset, not 3')
    assert deployment.policy("-a b") == {"max-age": "7D"}

    deployment.follow(finding)
    assert deployment.pod.reconcile() == []


def test_policy_that_an_edit_would_leave_empty_is_written_whole(deployment: Deployment) -> None:
    deployment.upgrade({"policies": {"jobs": {"pattern": "^a$", "definition": {"max-length": 3}}}})
    deployment.edit_policy("jobs", {"max-length": None, "expires": 9000})
    assert deployment.pod.reconcile() == []
    assert deployment.policy("jobs") == {"max-length": 3}


@pytest.mark.parametrize("name", ["jobs|max-length=3", "jobs|", "a|b:c", "ü" * 120])
def test_queue_of_any_name_has_its_own_policy_and_keeps_an_edit(
    deployment: Deployment, name: str
) -> None:
    assert deployment.upgrade({"queues": {"jobs": {"maxLength": 3}, name: {}}}) == []
    deployment.edit_policy(name, {"max-length": 100})

    limits = {"maxLengthBytes": "20Gi", "messageTtlSeconds": 600, "deliveryLimit": 9}
    (finding,) = deployment.upgrade({"queues": {"jobs": {"maxLength": 3}, name: limits}})
    assert finding.subject == f"policy chart:{name}"
    assert ((deployment.policy(name) or {})["max-length"], limit(deployment)) == (100, 3)
    assert deployment.pod.reconciler.deletions.findings() == [], "a rename is no deletion"


def test_imported_export_brings_back_no_earlier_limit(deployment: Deployment) -> None:
    deployment.upgrade(jobs())
    secrets = {"export": {"definitions.json": json.dumps(deployment.get("definitions"))}}
    importing = {"broker": {"definitions": {"existingSecret": "export"}}}

    assert deployment.upgrade(jobs(maxLength=50) | importing, secrets) == []
    names = [each["name"] for each in deployment.get("policies") if each["pattern"] == "^jobs$"]
    assert names == ["chart:jobs|max-length=50"]


def test_full_queue_takes_messages_again_by_the_runbook(deployment: Deployment) -> None:
    entry = {"pattern": "^jobs$", "priority": 999, "definition": {"max-length": 2}}
    deployment.upgrade({"queues": {"jobs": {"maxLength": 3}}, "policies": {"short": entry}})
    runbook = section(read_page("operations/runbooks.md"), "Full queue")
    for command in (it for it in steps(runbook) if isinstance(it, Command)):
        words = command.words.replace("\\\n", "").partition(" -- rabbitmqctl ")[2]
        output = deployment.broker.ctl(*shlex.split(words))
        assert all(line in output for line in command.shows)

    deployment.publish("jobs", 30)
    assert deployment.depth("jobs") == 30
    assert EDITED in [finding.code for finding in deployment.pod.reconcile()]


def test_policy_returns_with_its_deleted_vhost(deployment: Deployment) -> None:
    values = jobs(vhost="v") | {"vhosts": ["v"]}
    deployment.upgrade(values)
    deployment.send("DELETE", "vhosts", "v")
    assert deployment.upgrade(values) == []
    assert deployment.policy("jobs", "v")


def test_edit_survives_a_refused_upgrade_and_its_rollback(deployment: Deployment) -> None:
    def values(definition: Values) -> Values:
        return {"policies": {"jobs": {"pattern": "^jobs$", "definition": definition}}}

    deployment.upgrade(values({"max-length": 3}))
    deployment.edit_policy("jobs", {"max-length": 100})
    assert deployment.attempt(values({"max-length": 5, "bogus": 1}))[0].code == REFUSED
    deployment.upgrade(values({"max-length": 3}))
    assert limit(deployment) == 100


@pytest.mark.parametrize("next_ttl", [600, 700, 800], ids=["reverted", "repeated", "changed"])
def test_rename_that_a_crash_interrupted_ends_with_one_policy_and_keeps_the_edit(
    deployment: Deployment, monkeypatch: pytest.MonkeyPatch, next_ttl: int
) -> None:
    deployment.upgrade(jobs(messageTtlSeconds=600))
    deployment.edit_policy("jobs", {"max-length": 100})
    deployment.publish("jobs", 10)
    with monkeypatch.context() as patch:
        patch.setattr(Management, "delete", lambda *_: sys.exit())
        with pytest.raises(SystemExit):
            deployment.attempt(jobs(messageTtlSeconds=700))
    assert [each["pattern"] for each in deployment.get("policies")].count("^jobs$") == 2

    deployment.upgrade(jobs(messageTtlSeconds=next_ttl))
    deployment.publish("jobs")
    assert (deployment.policy("jobs") or {})["message-ttl"] == next_ttl * 1000
    assert (limit(deployment), deployment.depth("jobs")) == (100, 11)


def test_pause_holds_through_an_upgrade_and_helm_doctor_and_metrics_say_so(
    deployment: Deployment,
) -> None:
    pod = deployment.pod
    pod.start()
    code, output = pod.run("pause")
    assert code == 0
    reconciler = deployment.render({}).get("Deployment", "reconciler").name
    assert f"deploy/{reconciler} -- python3 -m admin resume" in output

    restart_reconciler(deployment)
    deploy(deployment, {"users": {"app": {"password": "s3cret"}}})
    code, output = pod.run("wait")
    assert code == 0, "a failure could roll back the repair"
    assert "Once resumed, it will create user app\n" in output
    assert "matches" not in output
    assert "error: reconciler: paused since 20" in pod.run("doctor")[1]
    assert metric(deployment, "rabbitmq_reconciler_paused") == 1
    assert metric(deployment, "rabbitmq_reconciler_last_match_timestamp_seconds") == 0
    assert deployment.get("users", "app") is None

    for _ in range(2):
        assert pod.run("resume") == (0, "The reconciler has resumed.\n")
    assert deployment.get("users", "app")
    assert metric(deployment, "rabbitmq_reconciler_paused") == 0


def test_pause_without_a_login_fails_with_the_reason(deployment: Deployment) -> None:
    other = {"erlangCookie": "ANOTHER-COOKIE-OF-ENOUGH-CHARACTERS", "password": "other"}
    deploy(deployment, {"broker": {"auth": other}})
    code, output = deployment.pod.run("pause")
    assert code == 1
    assert output.startswith("error: the reconciler is not paused: ")


def test_leaked_password_stays_locked_out_by_the_runbook(deployment: Deployment) -> None:
    def rabbitmqctl(command: Command) -> None:
        broker.ctl(*shlex.split(command.words.partition(" rabbitmqctl ")[2].partition(" 2>&1")[0]))

    broker, leaked = deployment.broker, "leaked"
    runbook = section(read_page("operations/runbooks.md"), "Leaked password")
    upgrade, wait, close, _ = (it for it in steps(runbook) if isinstance(it, Command))
    deployment.upgrade({"broker": {"auth": {"workerPassword": leaked}}})
    deployment.publish("test")

    # Connect first: the commands must close a connection that is already open.
    with pytest.raises(ConnectionClosedByBroker), broker.connection("worker", leaked) as thief:  # noqa: PT012
        assert thief.channel().basic_get("test")[2] == b"0"
        assert "broker.auth.workerPassword=" in upgrade.words
        deployment.upgrade({"broker": {"auth": {"workerPassword": "new"}}})
        with pytest.raises(AssertionError, match=wait.words.split("'")[1]):
            rabbitmqctl(wait)
        rabbitmqctl(close)
        thief.process_data_events(30)

    assert not broker.accepts("worker", leaked)
    with broker.connection("worker", "new") as worker:
        channel = worker.channel()
        wait_until(lambda: channel.basic_get("test", auto_ack=True)[2] == b"0")


def test_each_deletion_of_a_revision_is_listed_for_an_hour(
    deployment: Deployment, monkeypatch: pytest.MonkeyPatch
) -> None:
    reader = {"password": "pw", "permissions": {"/": {"read": ".*"}}}
    deployment.upgrade(
        {
            "users": {"app": reader, "crm": reader},
            "exchanges": {"events": {}},
            "policies": {"short": {"pattern": "^tmp", "definition": {"expires": 1000}}},
            "queues": {"test": {"bindings": {"events": ["a"]}}},
        }
    )
    forgetful = {"users": {"crm": {"password": "pw"}}, "queues": {"test": {"bindings": {}}}}
    deploy(deployment, forgetful)

    deployment.pod.start()
    findings = deployment.pod.status().findings
    assert [finding.subject for finding in findings if finding.code == DELETED] == [
        "binding from events to test with key 'a'",
        "permissions of crm",
        "policy chart:short",
        "user app",
    ]

    deploy(deployment, forgetful | jobs())
    assert DELETED not in {finding.code for finding in deployment.pod.status().findings}

    deployment.pod.stop()
    deployment.upgrade(jobs())
    listed = deployment.pod.reconciler.deletions
    assert [finding.subject for finding in listed.findings()] == ["user crm"]
    monkeypatch.setattr(deletions, "LISTED_SECONDS", 0)
    assert listed.findings() == []


def test_queue_that_moves_to_another_release_is_not_reported_as_deleted(
    deployment: Deployment, add_service: Callable[..., Service]
) -> None:
    """One release drops a queue that another adopts. Both have the same binding to it."""
    billing = add_service("billing", "/")
    invoices = {"maxLength": 100_000, "bindings": {"amq.topic": ["order.placed"]}}
    deployment.upgrade({"queues": {"invoices": invoices}})
    billing.upgrade(consuming("invoices", invoices=invoices | {"adopt": True}))

    assert deployment.upgrade({}) == []
    for pod in (billing.pod, deployment.pod):
        assert pod.reconcile() == []
        assert pod.reconciler.deletions.findings() == []


def test_workers_that_move_to_a_user_of_their_own_cause_no_warning(deployment: Deployment) -> None:
    assert deployment.upgrade({"users": {"app": {}}, "workerDefaults": {"user": "app"}}) == []

    assert deployment.get("permissions", "/", "worker") is None
    assert deployment.pod.reconciler.deletions.findings() == []
