"""docs/chart/from-bitnami.md, from a broker that runs as that chart sets one up.

For a large run with ten kills, set MIGRATION_MESSAGES=100000. pytest's -s shows each step's time.
"""

from __future__ import annotations

import json
import math
import os
from collections.abc import Callable
from functools import partial
from multiprocessing.pool import ThreadPool
from pathlib import Path
from time import monotonic
from typing import Any

import pytest
from kr8s.objects import Pod

from chartproof import Chart
from chartproof.chart.render import render
from devcluster.images import image_references
from devcluster.node.cluster import NodeCluster
from devcluster.standin import is_broker
from tests.cluster import migrating_clients as clients
from tests.cluster.conftest import REPOSITORY
from tests.cluster.migrating_clients import HEADLESS, IDLE, LIVE, NEW, OLD, QUEUES, Arrival
from tests.cluster.reader import Reader, reader
from tests.cluster.releases import TIMEOUT_SECONDS, end, helm, wait_for, worker_image_name
from tests.cluster.visitors import reached, visitor
from tests.docs.guide import section
from tests.support.inline import write_chart
from tests.support.tools import HELM4

pytestmark = [pytest.mark.slow, pytest.mark.needs("cluster", "helm4")]

PAGE = REPOSITORY / "docs/chart/from-bitnami.md"
NAMESPACE = "moving"
MESSAGES = int(os.environ.get("MIGRATION_MESSAGES", "4500"))
MESSAGES_PER_QUEUE = math.ceil(MESSAGES / len(QUEUES))
KILLS = math.ceil(MESSAGES / 10_000)
# Names, labels, ports, keys and the user are those of a release `old` of bitnami/rabbitmq.
MANIFESTS = """
apiVersion: v1
kind: Secret
metadata: {name: old-rabbitmq}
stringData: {rabbitmq-password: s3cret}
---
{{- $labels := "{app.kubernetes.io/instance: old, app.kubernetes.io/name: rabbitmq}" }}
{{- range $name, $address := dict "old-rabbitmq" "" "old-rabbitmq-headless" "None" }}
apiVersion: v1
kind: Service
metadata: {name: {{ $name }}}
spec:
  clusterIP: {{ quote $address }}
  selector: {{ $labels }}
  ports:
    - {name: amqp, port: 5672, targetPort: amqp}
    - {name: http-stats, port: 15672, targetPort: stats}
---
{{- end }}
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: old-rabbitmq}
spec:
  serviceName: old-rabbitmq-headless
  selector: {matchLabels: {{ $labels }}}
  template:
    metadata: {labels: {{ $labels }}}
    spec:
      securityContext: {runAsUser: 999, runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}
      containers:
        - name: rabbitmq
          image: IMAGE
          ports: [{name: amqp, containerPort: 5672}, {name: stats, containerPort: 15672}]
          env:
            - {name: RABBITMQ_DEFAULT_USER, value: user}
            - name: RABBITMQ_DEFAULT_PASS
              valueFrom: {secretKeyRef: {name: old-rabbitmq, key: rabbitmq-password}}
          readinessProbe: {tcpSocket: {port: 5672}, periodSeconds: 1}
          securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
"""
VALUES = "auth.username=user,replicaCount=1,resources.requests.cpu=100m,clustering.forceBoot=false"


def test_migration_keeps_queues_users_and_the_order_of_messages(
    cluster: NodeCluster, tmp_path: Path
) -> None:
    one = reader(cluster, NAMESPACE, tmp_path)
    (broker,) = filter(is_broker, image_references(render(Chart.load(REPOSITORY / "chart"))))
    old = write_chart(tmp_path / "old", {"templates/all.yaml": MANIFESTS.replace("IMAGE", broker)})
    helm(HELM4, cluster, NAMESPACE, "install", "old", old.path, "--set", VALUES, "--wait")
    client = visitor(cluster, NAMESPACE, "client")
    run = partial(run_in, client)
    page = PAGE.read_text("utf-8")
    page = page.replace("REGISTRY/rabbitmq-workers:TAG", worker_image_name(cluster))
    step = partial(follow_step, one, page)
    run(clients.fill, OLD, QUEUES, MESSAGES_PER_QUEUE)

    with ThreadPool(1) as pool:  # Unlike an executor, it doesn't wait for the traffic on failure.
        try:
            traffic = pool.apply_async(run, (clients.traffic, MESSAGES_PER_QUEUE))
            step("1. Convert the values and definitions")
            step("2. Install the new broker")
            run(clients.signal, "switch")
            run(clients.kill_moves, KILLS)
            step(
                "4. Move the messages",
                lambda: run(clients.waiting, HEADLESS) < 100,
                lambda: "progress" in one.runs("kubectl logs job/move"),
            )
            step(
                "5. Switch the producers",
                lambda: run(clients.waiting, HEADLESS) == 0,
                lambda: has_resumed(one),
            )
            assert reached(client, f"{OLD}:15672")
            step("6. Wait for the last messages")
            run(clients.signal, "stop")
            total, arrived = traffic.get(TIMEOUT_SECONDS)
            assert len({connection for _, connection, _ in arrived}) == 2
            check(LIVE, arrived, total)
            for queue in IDLE:
                check(queue, run(clients.take, NEW, queue), MESSAGES_PER_QUEUE)

            run(clients.fill, NEW, [LIVE], 10)
            step("Go back", lambda: run(clients.waiting, HEADLESS) == 10)
            check("back", run(clients.take, OLD, LIVE), 10)

            step("7. Remove the old release")
            wait_for(lambda: run(clients.address, OLD) == run(clients.address, NEW))
            run(clients.fill, OLD, [LIVE], 10)
            check("alias", run(clients.take, NEW, LIVE), 10)
        finally:
            end(one.target)  # also ends the traffic


def follow_step(one: Reader, page: str, heading: str, *conditions: Callable[[], bool]) -> None:
    """Type a section's commands, wait for the conditions, and then type its check."""
    began = monotonic()
    commands, _, checks = section(page, heading).partition("**Check")
    outcomes = [*one.types(commands)]
    for condition in conditions:
        wait_for(condition)
    outcomes += one.types(checks)
    print(f"{heading}: {monotonic() - began:.0f} s", *(it.printed for it in outcomes), sep="\n")


def has_resumed(one: Reader) -> bool:
    """Return whether the Job's container was restarted and is at work again."""
    count = "{.items[0].status.containerStatuses[0].restartCount}"
    restarts = one.runs(f"kubectl get pods -l job-name=move -o jsonpath='{count}'")
    return restarts != "0" and "connected  source=" in one.runs("kubectl logs job/move")


def check(name: str, arrived: list[Arrival], total: int) -> None:
    """Check that nothing is lost, each connection's order is kept, and repeats are marked."""
    seen: set[int] = set()
    last: dict[str, int] = {}
    for number, connection, _ in arrived:
        if number not in seen:
            assert number > last.get(connection, -1)
            last[connection] = number
            seen.add(number)
    assert seen == set(range(total))
    unmarked = [number for number, _, is_marked in arrived if not is_marked]
    assert len(unmarked) == len(set(unmarked))
    print(f"{name}: all {total} in order, {len(arrived) - total} marked duplicates")


def run_in(pod: Pod, function: Callable[..., object], *arguments: object) -> Any:
    """Call one of the clients' functions in a pod."""
    script = Path(clients.__file__).read_text("utf-8")
    done = pod.exec(["python", "-c", script, function.__name__, json.dumps(arguments)], check=False)
    assert done.returncode == 0, done.stderr.decode()
    return json.loads(done.stdout)
