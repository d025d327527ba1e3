"""What the workers' logins may do on a real broker, and a worker with a login of its own."""

import json
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any

import pytest
import yaml

from admin.topology.objects import delay_queue_names
from chartproof import Chart, Release
from chartproof import render as render_chart
from rabbitmq_workers import Publisher, RefusedError
from rabbitmq_workers.address import Address
from rabbitmq_workers.settings import load_connection
from tests.chart.support.pods import helm_test_pod
from tests.chart.support.refusals import refusals
from tests.chart.support.rendering import Render
from tests.chart.support.running import ChartBroker, may
from tests.chart.support.workers import pod, queue_settings, settings
from tests.support import program
from tests.support.guide import read_files

WEB_VALUES = read_files("guides/workers/web-app.md")["values-web.yaml"]
WEB_USER = yaml.safe_load(WEB_VALUES)["users"]["web"]
VALUES: dict[str, Any] = {
    "broker": {"auth": {"password": "admin", "workerPassword": "worker"}},
    "vhosts": ["shop"],
    "queues": {
        "test": {"bindings": {"events": ["test"], "amq.topic": ["test"]}},
        "payroll": {"deadLetter": {"enabled": True}, "bindings": {"events": ["pay"]}},
        "a.b": {"deadLetter": {"queue": "graveyard"}},
        "a-b": {},
        "graveyard": {},
        "reports": {},
        "later": {"messageTtlSeconds": 1, "deadLetter": {"queue": "payroll"}},
    },
    "exchanges": {"events": {"type": "topic"}},
    "users": {
        "mailer": {"password": "mailer", "permissions": {"/": {"read": "^reports$"}}},
        "till": {"password": "till"},
        "web": WEB_USER | {"password": "web"},
        "narrow": {"password": "narrow", "permissions": {"/": {"write": "^mails$"}}},
    },
    "workers": {
        "dotted": {"role": "consumer", "queues": ["a.b"]},
        "feed": {"role": "producer", "queue": "feed"},
        "delayed": {"role": "producer", "queue": "later"},
        "mails": {"role": "consumer", "queues": ["mails"], "user": "mailer"},
        "sales": {"role": "producer", "queue": "sales", "vhost": "shop", "user": "till"},
    },
}
HANDLER = (
    "import rabbitmq_workers\ndef fail(message):\n    raise rabbitmq_workers.Reject('no stock')\n"
)


@pytest.fixture(scope="module")
def installed(chart: Chart) -> Release:
    return render_chart(chart, VALUES)


@pytest.fixture(scope="module")
def broker(installed: Release) -> Iterator[ChartBroker]:
    with ChartBroker(installed) as running:
        yield running


@pytest.mark.needs("broker")
@pytest.mark.parametrize(
    ("user", "readable"),
    [
        ("worker", {"test", "test.dead", "test.helm-test", "a.b", "graveyard", "feed.dead"}),
        ("mailer", {"mails", "mails.dead", "reports"}),
        ("web", set()),
    ],
)
def test_login_reads_and_purges_only_its_workers_queues(
    broker: ChartBroker, user: str, readable: set[str]
) -> None:
    listed: Any = broker.answer_to("admin", "admin", "queues/%2F")[1]
    queues = {queue["name"] for queue in listed}
    assert {"payroll", "payroll.dead", "a-b", "feed"} <= queues

    consumed = readable & {"test", "a.b", "mails"}
    readable = readable | {name for queue in consumed for name in delay_queue_names(queue)}
    for method in ("basic_get", "queue_purge"):
        assert {queue for queue in queues if may(broker, user, method, queue)} == readable


@pytest.mark.needs("broker")
@pytest.mark.parametrize("user", ["worker", "mailer", "web"])
def test_login_cannot_remove_any_binding(broker: ChartBroker, user: str) -> None:
    listed: Any = broker.answer_to("admin", "admin", "bindings/%2F")[1]
    bindings = [(it["destination"], it["source"], it["routing_key"]) for it in listed]
    assert ("test.dead", "test.dead", "") in bindings
    assert not [it for it in bindings if it[1] and may(broker, user, "queue_unbind", *it)]


@pytest.mark.needs("broker")
def test_shared_login_publishes_to_listed_and_built_in_exchanges(broker: ChartBroker) -> None:
    for exchange in ("", "events", "amq.topic", "amq.fanout"):
        assert may(broker, "worker", "basic_publish", exchange, "nowhere", b"")
    assert not may(broker, "worker", "basic_publish", "payroll.dead", "", b"")
    assert not may(broker, "mailer", "basic_publish", "events", "nowhere", b"")


@pytest.mark.needs("broker")
@pytest.mark.parametrize(
    ("worker", "user", "vhost"), [("feed", "worker", None), ("sales", "till", "shop")]
)
def test_producer_without_read_permission_publishes(
    broker: ChartBroker, worker: str, user: str, vhost: str | None
) -> None:
    url = broker.url(user, user, vhost)
    done = program.run("produce", MQ_URL=url, MQ_QUEUE=worker, MQ_COUNT=1, MQ_REFUSAL_GRACE=1)
    assert done.returncode == 0, done.stdout


@pytest.mark.needs("broker")
@pytest.mark.parametrize(
    ("worker", "user", "dead"),
    [
        ("consumer", "worker", "test"),
        ("dotted", "worker", "graveyard --exact"),
        ("mails", "mailer", "mails"),
    ],
)
def test_consumer_annotates_lists_redrives_and_purges_dead_letters(
    broker: ChartBroker, installed: Release, tmp_path: Path, worker: str, user: str, dead: str
) -> None:
    (tmp_path / "broken.py").write_text(HANDLER)
    variables = settings(installed, worker) | {
        "MQ_URL": broker.url(user, user),
        "MQ_SECRETS_DIR": "",
        "MQ_HEALTH_PORT": "0",
        "MQ_HANDLER": "broken:fail",
        "MQ_COUNT": "1",
        "PYTHONPATH": str(tmp_path),
    }

    def run(*words: str) -> str:
        done = program.run(*words, **variables)
        assert done.returncode == 0, done.stdout + done.stderr
        return done.stdout

    def fail_once() -> None:
        process, (log,) = program.start(["run"], program.environment(**variables))
        with log:
            line = next(line for line in log if "attempts" in line)
            process.terminate()
            process.join()
        assert json.loads(line)["event"] == "dead_lettered", line

    run("produce")
    fail_once()
    assert "broken.py" in run("dead", "list", *dead.split())
    assert json.loads(run("dead", "redrive", *dead.split(), "--json"))["moved"] == {
        variables["MQ_QUEUE"]: 1
    }
    fail_once()
    assert "purged 1" in run("dead", "purge", *dead.split(), "--yes")


@pytest.mark.needs("broker")
def test_web_apps_user_publishes_now_later_and_to_an_exchange_but_declares_nothing(
    broker: ChartBroker,
) -> None:
    with Publisher(broker.url("web", "web")) as publisher:
        publisher.publish("now", "reports")
        publisher.publish("later", "mails", delay=86_400)
        publisher.publish("routed", "pay", "events")

    assert not may(broker, "web", "queue_declare", "mine", False, True)
    assert not may(broker, "web", "queue_delete", "mails")


@pytest.mark.needs("broker")
def test_user_that_may_only_write_to_a_queue_is_told_why_it_is_refused(broker: ChartBroker) -> None:
    with (
        Publisher(broker.url("narrow", "narrow")) as publisher,
        pytest.raises(RefusedError, match=r"needs write permission on amq\.default"),
    ):
        publisher.publish("now", "mails")


@pytest.mark.needs("broker")
def test_user_that_may_not_write_to_an_exchange_is_told_what_it_needs(broker: ChartBroker) -> None:
    with (
        Publisher(broker.url("narrow", "narrow")) as publisher,
        pytest.raises(RefusedError, match="give the user write permission on that exchange"),
    ):
        publisher.publish("routed", "pay", "events")


def test_dead_letter_exchange_with_other_bindings_still_gets_the_copies(render: Render) -> None:
    release = render({"queues": {"alerts": {"bindings": {"test.dead": [""]}}}})
    assert queue_settings(release, "consumer")["MQ_DEAD_LETTER_EXCHANGE"] == "test.dead"


def address(
    release: Release, spec: dict[str, Any], folder: Path, others: Mapping[str, dict[str, str]]
) -> Address:
    """Mount a pod's login, and return what a worker reads from it."""
    secrets = {each.name: each.body["stringData"] for each in release.of_kind("Secret")}
    (volume,) = (each for each in spec["volumes"] if each["name"] == "login")
    for source in (each["secret"] for each in volume["projected"]["sources"]):
        data = {**secrets, **others}[source["name"]]
        for item in source["items"]:
            if item["key"] in data or not source.get("optional"):
                (folder / item["path"]).write_text(data[item["key"]])
    return load_connection(environ={"MQ_SECRETS_DIR": str(folder)}).broker


@pytest.mark.parametrize(
    ("user", "username", "password"),
    [
        ({}, "shop", None),
        ({"username": "a@b", "password": "p/w"}, "a@b", "p/w"),
        ({"existingSecret": "mine"}, "shop", "kept"),
        ({"existingSecret": "mine", "secretKeys": {"username": "login"}}, "named", "kept"),
    ],
    ids=["generated", "given", "existing Secret", "username in the Secret"],
)
def test_worker_with_user_and_helm_test_log_in_as_that_user(
    render: Render, tmp_path: Path, user: dict[str, Any], username: str, password: str | None
) -> None:
    producer = {"user": "shop", "vhost": "a/b"}
    values = {"users": {"shop": user}, "producer": producer, "vhosts": ["a/b"]}
    release = render(
        values | {"broker": {"tls": {"enabled": True}}, "consumer": {"enabled": False}}
    )
    password = password or release.get("Secret", "broker-user-shop").body["stringData"]["password"]
    for spec in (pod(release, "producer"), helm_test_pod(release).body["spec"]):
        found = address(release, spec, tmp_path, {"mine": {"login": "named", "password": "kept"}})
        assert (found.username, found.password) == (username, password)
        assert (found.vhost, found.tls) == ("a/b", True)


def test_pods_roll_for_a_new_username_but_not_for_a_new_password(render: Render) -> None:
    def template(**user: str) -> object:
        release = render({"users": {"shop": user}, "consumer": {"user": "shop"}})
        return release.get("Deployment", "consumer").body["spec"]["template"]

    assert template(password="one") == template(password="two")
    assert template(password="one") != template(password="one", username="renamed")


def test_entry_of_workers_does_not_inherit_a_user(render: Render, tmp_path: Path) -> None:
    more = {"more": {"role": "consumer"}}
    release = render({"users": {"shop": {}}, "consumer": {"user": "shop"}, "workers": more})
    assert address(release, pod(release, "more"), tmp_path, {}).username == "worker"


def test_entry_of_workers_with_user_does_not_inherit_a_secret(
    render: Render, tmp_path: Path
) -> None:
    more = {"more": {"role": "consumer", "user": "shop"}}
    release = render({"users": {"shop": {}}, "consumer": {"existingSecret": "s"}, "workers": more})
    assert address(release, pod(release, "more"), tmp_path, {}).username == "shop"


@pytest.mark.parametrize(
    ("values", "refusal"),
    [
        (
            {"users": {"shop": {}, "crm": {}}, "consumer": {"user": "shp"}},
            "consumer.user is shp, which is not a key of users: add users.shp,"
            " or use one of crm, shop",
        ),
        (
            {"workers": {"a": {"role": "producer", "user": "administrator"}}},
            "workers.a.user is administrator, which is not a key of users",
        ),
        (
            {"users": {"shop": {}}, "consumer": {"user": "shop", "existingSecret": "mine"}},
            "consumer.user and consumer.existingSecret are both set",
        ),
        (
            {
                "broker": {"enabled": False},
                "externalBroker": {"url": "amqp://u:p@host/"},
                "consumer": {"user": "shop"},
            },
            "consumer.user is set, but broker.enabled is false",
        ),
    ],
)
def test_unusable_user_is_refused(render: Render, values: dict[str, Any], refusal: str) -> None:
    (found,) = refusals(render, values)
    assert found.startswith(refusal)
