"""docs/getting-started/own-images.md, with two images that know nothing of our framework."""

from __future__ import annotations

import shutil
from collections.abc import Iterator
from pathlib import Path

import pytest

from devcluster.helm import Target
from devcluster.images import build_worker_image, extend_worker_image
from devcluster.node.cluster import NodeCluster
from devcluster.progress import Progress
from tests.cluster.everything import tag
from tests.cluster.reader import Reader, reader
from tests.cluster.releases import end, wait_for
from tests.docs.guide import read_page, section

pytestmark = [pytest.mark.slow, pytest.mark.needs("cluster", "helm4")]

# The worker image is a Python with pika that every builder here has. Like most images, this one
# asks for root.
DOCKERFILE = """\
FROM rabbitmq-workers
USER 0
RUN rm -r /opt/workers/bin/workers /opt/workers/lib/*/site-packages/rabbitmq_workers
COPY pika_client.py /
STOPSIGNAL SIGINT
ENTRYPOINT ["python3", "/pika_client.py", "{role}"]
"""
FULLNAME = "own-rabbitmq-workers"
CONSUMERS = "--selector app.kubernetes.io/component=consumer"


@pytest.fixture
def user(cluster: NodeCluster, tmp_path: Path) -> Iterator[Reader]:
    """Provide a reader whose two images are on the nodes, as after `k3d image import`."""
    for role in ("producer", "consumer"):
        context = tmp_path / role
        context.mkdir()
        shutil.copy(Path(__file__).with_name("pika_client.py"), context)
        (context / "Dockerfile").write_text(DOCKERFILE.format(role=role))

        image = extend_worker_image(build_worker_image(Progress()), context, Progress())
        cluster.load([image])
        tag(cluster, image.reference, f"docker.io/library/my-{role}:1")

    user = reader(cluster, "own-images", tmp_path)
    yield user
    end(Target(cluster, user.target.namespace, "own"))


def wait_for_messages_in_three_consumers(user: Reader) -> None:
    def count_receivers() -> int:
        # kubectl fails while a container starts. The count is then too low, and we ask again.
        log = user.runs(f"kubectl logs --prefix --since=3s {CONSUMERS} || true")
        return len({line.split()[0] for line in log.splitlines() if "Hello World" in line})

    # Old pods would go on with their old login.
    for role in ("producer", "consumer"):
        user.runs(f"kubectl rollout status deploy/{FULLNAME}-{role}")
    wait_for(lambda: len(user.runs(f"kubectl get pods --output name {CONSUMERS}").split()) == 3)
    wait_for(lambda: count_receivers() == 3)


def consumer_url(user: Reader) -> str:
    return user.runs(f"kubectl exec deploy/{FULLNAME}-consumer -- printenv MQ_URL")


def test_own_images_get_messages_after_install_new_password_and_tls(user: Reader) -> None:
    page = read_page("getting-started/own-images.md")

    user.types(section(page, "Install"))
    wait_for_messages_in_three_consumers(user)

    user.types(section(page, "Change the password"))
    wait_for_messages_in_three_consumers(user)
    assert f"`{consumer_url(user).strip()}`" in section(page, "Change the password")
    assert "The release is healthy" in user.runs("helm test own --logs")

    doctor = f"kubectl exec deploy/{FULLNAME}-reconciler -- python3 -m admin doctor"
    wait_for(lambda: "healthy, and the broker matches the values" in user.runs(doctor))

    user.types(section(page, "Turn on TLS"))
    wait_for_messages_in_three_consumers(user)
    assert consumer_url(user).startswith("amqps://")
