"""A release of real size, on a real broker."""

from collections.abc import Callable, Iterator
from pathlib import Path

import pytest
import yaml
from pika import BasicProperties
from pika.exceptions import ChannelClosedByBroker

from admin.topology.objects import delay_queue_names
from chartproof import Release
from tests.admin.services import Service
from tests.chart.support.workers import settings
from tests.support import company
from tests.support.company_app import QUEUES, TEAMS
from tests.support.deployment import OPERATOR, Deployment
from tests.support.guide import read_files
from tests.support.waiting import wait_until
from tests.support.worker_process import WorkerProcess

pytestmark = [pytest.mark.needs("broker"), pytest.mark.slow]

StartWorker = Callable[[Release, str], WorkerProcess]


@pytest.fixture
def start_worker(deployment: Deployment) -> Iterator[StartWorker]:
    """Provide a function that starts a team's worker, with the chart's settings and login."""
    workers = []

    def start(release: Release, team: str) -> WorkerProcess:
        url = deployment.broker.url(company.USER, deployment.broker.password(company.USER))
        local = {"MQ_URL": url, "MQ_SECRETS_DIR": "", "MQ_HEALTH_PORT": "0"}
        local["PYTHONPATH"] = str(Path(company.__file__).parent)
        workers.append(WorkerProcess("run", {}, None, **settings(release, team) | local))
        return workers[-1]

    yield start
    for worker in workers:
        worker.end()


def may_read(deployment: Deployment, user: str, queues: list[str]) -> list[str]:
    """Return the queues that a user may read. The others must answer with 403."""
    allowed, refusals = [], set()
    with deployment.broker.connection(user, deployment.broker.password(user)) as connection:
        for queue in queues:
            try:
                connection.channel().basic_get(queue)
                allowed.append(queue)
            except ChannelClosedByBroker as error:
                refusals.add(error.reply_code)
    assert refusals <= {403}
    return allowed


def test_company_consumes_30_queues_with_one_login_and_only_its_own_with_one_each(
    deployment: Deployment, start_worker: StartWorker
) -> None:
    deployment.upgrade(company.values())
    release = deployment.render(company.values())
    workers = {team: start_worker(release, team) for team in TEAMS}

    with deployment.broker.connection(OPERATOR, OPERATOR) as connection:
        channel = connection.channel()
        channel.confirm_delivery()
        channel.basic_publish("events", QUEUES[0], "{}", BasicProperties(type="Unknown"))
        for queue in QUEUES:
            channel.basic_publish("events", queue, queue)

    for queue in QUEUES:
        workers[queue.partition(".")[0]].wait_for("recorded", text=queue)
    wait_until(lambda: deployment.depth(f"{QUEUES[0]}.dead") == 1, every_s=0.2)
    assert [line["attempt"] for line in workers["orders"].find("failed")] == [1, 2]

    deployment.upgrade(company.values(workers={team: {"user": team} for team in TEAMS}))
    names = [name for each in QUEUES for name in (each, f"{each}.dead", *delay_queue_names(each))]
    assert may_read(deployment, "billing", names) == [name for name in names if "billing" in name]


def test_own_image_with_30_queues_may_declare_and_read_each(deployment: Deployment) -> None:
    consumer = {"user": "shop", "queues": QUEUES, **company.OWN_IMAGE}
    deployment.upgrade({"users": {"shop": {}}, "consumer": consumer})

    with deployment.broker.connection("shop", deployment.broker.password("shop")) as connection:
        for queue in QUEUES:
            connection.channel().queue_declare(queue, durable=True)
    assert may_read(deployment, "shop", [*QUEUES, "test"]) == QUEUES


def test_company_on_a_shared_broker_gets_a_leader_for_each_queue_despite_20_sigterms(
    deployment: Deployment, add_service: Callable[..., Service]
) -> None:
    service = add_service(company.OPTIONS.release)
    pod = service.pod
    pod.deploy(service.render(company.values()), service.secrets)

    for _ in range(20):
        pod.log.write_text("")
        pod.start()
        wait_until(lambda: "created queue" in pod.log.read_text(), every_s=0.005)
        pod.stop()

    assert service.upgrade(company.values()) == []
    assert len(deployment.get("queues", "apps")) == 6 * 31 + 1  # with that of `helm test`
    check = ("health", "checks", "quorum-queues-without-elected-leaders", "vhost", "apps")
    assert deployment.get(*check) == {"status": "ok"}


def test_guides_limit_on_dead_letters_applies_to_an_existing_queue(deployment: Deployment) -> None:
    deployment.upgrade({"queues": {"clicks": {"messageTtlSeconds": 1}}})
    guide = yaml.safe_load(read_files("guides/chart/queues.md")["expiry.yaml"])

    assert deployment.upgrade(guide) == []

    deployment.publish("clicks")
    wait_until(lambda: deployment.depth("clicks.dead") == 1, every_s=0.2)
    assert deployment.policy("clicks.dead") == {"message-ttl": 86_400_000, "delivery-limit": -1}
    assert deployment.get("queues", "/", "clicks.dead.dead") is None
