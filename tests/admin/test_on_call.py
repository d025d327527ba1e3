"""What the person on call changes by hand stays, and Helm says what a revision deleted."""

from __future__ import annotations

import shlex
from signal import SIGKILL

import pytest
from pika.exceptions import ConnectionClosedByBroker

from admin.common.findings import DELETED, EDITED, REFUSED
from admin.common.management import Management
from admin.reconciler import changes, deletions
from admin.topology.notes import Notes
from admin.topology.plan import Change
from devcluster import REPOSITORY
from tests.admin.deployment import AUTH, Deployment, Values
from tests.admin.test_commands import deploy, metric
from tests.docs.guide import Command, section, steps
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


def test_edit_that_drops_the_dead_letter_route_is_an_error(deployment: Deployment) -> None:
    deployment.upgrade(jobs(type="classic"))
    policy = {"pattern": "^jobs$", "definition": {"max-length": 100}}
    deployment.send("PUT", "policies", "/", "chart:jobs", **policy)

    (finding,) = deployment.upgrade(jobs(type="classic"))
    assert (finding.severity, finding.code) == ("error", EDITED)
    assert "miss their dead-letter queue" in finding.next_step


def test_policy_deleted_by_hand_stays_away_until_the_printed_command_is_run(
    deployment: Deployment,
) -> None:
    values = {"policies": {"-a b": {"pattern": "^a'", "definition": {"max-length": 3}}}}
    deployment.upgrade(values)
    deployment.send("DELETE", "policies", "/", "chart:-a b")

    (finding,) = deployment.upgrade(values)
    assert finding.message == "deleted by hand, and left so: max-length is unset, not 3"
    assert deployment.policy("-a b") is None

    deployment.broker.ctl(*shlex.split(finding.next_step.partition(" -- rabbitmqctl ")[2]))
    assert deployment.pod.reconcile() == []


def test_policy_goes_when_the_values_remove_what_an_edit_left_of_it(deployment: Deployment) -> None:
    def values(definition: Values) -> Values:
        return {"policies": {"jobs": {"pattern": "^jobs$", "definition": definition}}}

    deployment.upgrade(values({"max-length": 3, "expires": 9000}))
    deployment.send(
        "PUT", "policies", "/", "chart:jobs", pattern="^jobs$", definition={"expires": 9000}
    )
    deployment.upgrade(values({"max-length": 3}))
    assert deployment.policy("jobs") is None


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


def test_change_of_a_reconciler_that_died_is_no_edit_for_the_rollback(
    deployment: Deployment, monkeypatch: pytest.MonkeyPatch
) -> None:
    apply = changes.apply

    def apply_and_die(api: Management, notes: Notes, change: Change, first_node: str) -> None:
        apply(api, notes, change, first_node)
        raise SystemExit

    deployment.upgrade(jobs())
    with monkeypatch.context() as patch:
        patch.setattr(changes, "apply", apply_and_die)
        with pytest.raises(SystemExit):
            deployment.attempt(jobs(maxLength=5))

    assert limit(deployment) == 5
    assert deployment.upgrade(jobs()) == []
    assert limit(deployment) == 3


def test_pause_holds_through_an_upgrade_and_helm_doctor_and_metrics_say_so(
    deployment: Deployment,
) -> None:
    pod = deployment.pod
    pod.start()
    code, output = pod.run("pause")
    assert code == 0
    reconciler = deployment.render({}).get("Deployment", "reconciler").name
    assert f"deploy/{reconciler} -- python3 -m admin resume" in output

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
    def type_(command: Command) -> None:
        program, *words = shlex.split(command.words.partition(" -- ")[2])
        if program == "rabbitmqctl":
            broker.ctl(*words)
            return

        code, output = deployment.pod.run(*words[2:])
        assert code == 0
        assert all(line in output for line in command.shows)

    broker, leaked = deployment.broker, AUTH["workerPassword"]
    runbook = section((REPOSITORY / "docs/chart/runbooks.md").read_text(), "Leaked password")
    pause, lock_out, upgrade, resume, _ = (it for it in steps(runbook) if isinstance(it, Command))
    deployment.pod.start()
    deployment.publish("test")

    # The connection must be open during the commands, and is broken when it leaves the block.
    with pytest.raises(ConnectionClosedByBroker), broker.connection("worker", leaked) as thief:  # noqa: PT012
        assert thief.channel().basic_get("test")[2] == b"0"
        type_(pause)
        type_(lock_out)
        thief.process_data_events(30)

    restart_reconciler(deployment)
    assert not broker.accepts("worker", leaked)

    assert "broker.auth.workerPassword=" in upgrade.words
    deploy(deployment, {"broker": {"auth": {"workerPassword": "new"}}})
    assert deployment.pod.run("wait")[0] == 0
    assert not broker.accepts("worker", leaked)

    type_(resume)
    assert not broker.accepts("worker", leaked)
    with broker.connection("worker", "new") as worker:
        channel = worker.channel()
        wait_until(lambda: channel.basic_get("test", auto_ack=True)[2] == b"0")


def test_hook_lists_each_deletion_of_its_revision_also_after_a_restart(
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
    forgetful = {"users": {"crm": {"password": "pw"}}}
    deployment.upgrade(forgetful)

    deployment.pod.start()
    code, output = deployment.pod.run("wait")
    assert code == 0
    assert [line.split(": ")[1] for line in output.splitlines() if "deleted at" in line] == [
        "binding from events to test with key 'a'",
        "permissions of crm",
        "policy chart:short",
        "user app",
    ]

    deploy(deployment, forgetful | jobs())
    assert DELETED not in {finding.code for finding in deployment.pod.status().findings}

    deployment.pod.stop()
    deployment.upgrade(jobs())
    assert [finding.subject for finding in deployment.pod.reconciler.deletions] == ["user crm"]
    monkeypatch.setattr(deletions, "LISTED_SECONDS", 0)
    deployment.pod.reconcile()
    assert deployment.pod.reconciler.deletions == []
