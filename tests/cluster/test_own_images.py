"""docs/getting-started/own-images.md and the guides that build on it, on one release."""

from collections.abc import Iterator

import pika
import pytest

from devcluster.engine import Cluster
from devcluster.release.helm import Target
from devcluster.release.watch import Watch
from tests.cluster.support.own_images import (
    DEAD_LETTERS,
    FULLNAME,
    PAGE,
    WITH_GO_PRODUCER,
    administrator_login,
    load_go_producer,
    load_images,
    port_forward,
    queue_types,
)
from tests.cluster.support.reader import Reader, reader
from tests.cluster.support.releases import delete_namespace, wait_for
from tests.support.guide import read_page, section

pytestmark = [pytest.mark.slow, pytest.mark.needs("cluster", "helm4", "go", "packages")]

PRODUCERS = "--selector app.kubernetes.io/component=producer"
CONSUMERS = "--selector app.kubernetes.io/component=consumer"
DOCTOR = f"kubectl exec deploy/{FULLNAME}-reconciler -- python3 -m admin doctor"


@pytest.fixture(scope="module")
def user(cluster: Cluster, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Reader]:
    """Provide a Reader after the guide's install step.

    A wrong image is loaded first, to prove that `make load` replaces an image with the same tag.
    """
    load_go_producer("my-consumer:1")
    load_images()

    user = reader(cluster, "own-images", tmp_path_factory.mktemp("own-images"))
    try:
        user.run_page(section(PAGE, "Install"))
        yield user
    finally:
        delete_namespace(user.target)


def consumer_pods(user: Reader) -> set[str]:
    return set(user.run(f"kubectl get pods --output name {CONSUMERS}").split())


def wait_for_messages_in_three_consumers(user: Reader) -> None:
    def count_receivers() -> int:
        # kubectl fails while a container starts. The count is then too low, and we ask again.
        log = user.run(f"kubectl logs --prefix --since=3s {CONSUMERS} || true")
        return len({line.split()[0] for line in log.splitlines() if "handled" in line})

    # Wait for the rollouts, so that old pods, which still use the old login, aren't counted.
    for role in ("producer", "consumer"):
        user.run(f"kubectl rollout status deploy/{FULLNAME}-{role}")
    wait_for(lambda: len(consumer_pods(user)) == 3)
    wait_for(lambda: count_receivers() == 3)


def consumer_url(user: Reader) -> str:
    template = "go-template={{ .data.MQ_URL | base64decode }}"
    return user.run(f"kubectl get secret {FULLNAME}-consumer --output '{template}'")


def test_first_install_delivers_messages_without_a_restart(user: Reader) -> None:
    wait_for_messages_in_three_consumers(user)

    pods = Watch(Target(user.target.cluster, user.target.namespace, "own")).statuses()
    assert [pod.restarts for pod in pods if pod.component in ("producer", "consumer")] == [0] * 4
    wait_for(lambda: "healthy, and match the values" in user.run(DOCTOR))


def test_rejected_message_is_listed_and_sent_back(user: Reader) -> None:
    with port_forward(user):
        user.run_page(DEAD_LETTERS, 0, **administrator_login(user))

    wait_for(lambda: user.run(f"kubectl logs --tail=-1 {CONSUMERS}").count("invalid JSON") == 2)
    wait_for(lambda: "queues.md#read-dead-letters-from-your-own-machine" in user.run(DOCTOR))


def test_version_that_crashes_fails_the_upgrade_and_replaces_no_pod(user: Reader) -> None:
    load_go_producer()  # It declares its queue as soon as it starts.
    healthy = consumer_pods(user)
    upgrade = "helm upgrade own ./chart -f own.yaml --set 'consumer.command={python,missing.py}'"
    upgrade += f" {WITH_GO_PRODUCER} --set producer.queue=added"

    assert f"{FULLNAME}-consumer" in user.run(f"{upgrade} --wait --timeout 45s", code=1)
    assert consumer_pods(user) > healthy
    wait_for(lambda: "added" in queue_types(user))
    assert queue_types(user)["added"] == "quorum"
    wait_for(lambda: 'confirmed {"number"' in user.run(f"kubectl logs {PRODUCERS} || true"))

    user.run("helm rollback own --wait")
    wait_for_messages_in_three_consumers(user)
    assert consumer_pods(user) == healthy


def test_new_password_reaches_the_restarted_pods(user: Reader) -> None:
    guide = section(read_page("guides/chart/secrets.md"), "A custom image's password")
    user.run_page(guide)

    wait_for_messages_in_three_consumers(user)
    assert f"`{consumer_url(user)}`" in guide


def test_helm_test_passes_with_a_warning_of_a_queue_that_is_not_durable(user: Reader) -> None:
    url = f"{consumer_url(user).rpartition('@')[0]}@127.0.0.1:5673"
    with port_forward(user), pika.BlockingConnection(pika.URLParameters(url)) as connection:
        connection.channel().queue_declare("requests", durable=False)

    output = user.run("helm test own --logs")
    assert "warning: queue requests: it is not durable" in output
    assert "The brokers and queues are healthy" in output


def test_messages_flow_again_after_tls_is_turned_on(user: Reader) -> None:
    user.run_page(section(read_page("guides/chart/clients.md"), "TLS"))

    wait_for_messages_in_three_consumers(user)
    assert consumer_url(user).startswith("amqps://")
    assert "starting anyway" not in user.run(f"kubectl logs -c wait-for-broker {CONSUMERS}")
