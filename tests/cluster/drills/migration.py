"""`make drills`: follows docs/guides/chart/from-bitnami.md, from a broker like Bitnami's.

Run pytest with -s to see each step's output and the message counts.
"""

import json
import re
from collections.abc import Callable, Iterator
from functools import partial
from multiprocessing.pool import ThreadPool
from pathlib import Path
from time import monotonic
from typing import Any

import pytest
from kr8s.objects import Pod

from chartproof import Chart
from chartproof.chart.rendering.render import render
from devcluster.engines.images import image_references
from devcluster.engines.node.cluster import NodeCluster
from devcluster.host.standin import is_broker
from tests.cluster.conftest import REPOSITORY
from tests.cluster.support import migrating_clients as clients
from tests.cluster.support.migrating_clients import HEADLESS, IDLE, LIVE, NEW, OLD, RETRY, Arrival
from tests.cluster.support.probe_pods import reachable, start_probe_pod
from tests.cluster.support.reader import Reader, reader
from tests.cluster.support.releases import TIMEOUT_SECONDS, delete_namespace, helm, wait_for
from tests.support.guide import read_page, section
from tests.support.inline import write_chart
from tests.support.tools import HELM4

pytestmark = [pytest.mark.slow, pytest.mark.needs("cluster", "helm4")]

PAGE = read_page("guides/chart/from-bitnami.md")
RECIPE = section(PAGE, "Move messages with a shovel")
NAMESPACE = "moving"
BACKLOG = 1500
RETRIES = 100
OLD_CTL = f"kubectl exec {OLD}-0 -- rabbitmqctl --quiet"
NEW_CTL = f"kubectl exec {NEW}-0 -- rabbitmqctl --quiet"
# Names, labels, ports, keys and the user are those of a release `old` of bitnami/rabbitmq.
MANIFESTS = """
apiVersion: v1
kind: Secret
metadata: {name: old-rabbitmq}
stringData: {rabbitmq-password: {{ quote .Values.password }}}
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


@pytest.fixture
def user(cluster: NodeCluster, tmp_path: Path) -> Iterator[Reader]:
    """Provide a Reader in a namespace with the Bitnami-like release `old`."""
    user = reader(cluster, NAMESPACE, tmp_path)
    (broker,) = filter(is_broker, image_references(render(Chart.load(REPOSITORY / "chart"))))
    old = write_chart(tmp_path / "old", {"templates/all.yaml": MANIFESTS.replace("IMAGE", broker)})
    password = f"--set=password={clients.PASSWORD}"
    try:
        helm(HELM4, cluster, NAMESPACE, "install", "old", old.path, password, "--wait")
        yield user
    finally:
        delete_namespace(user.target)  # also ends the traffic


def test_migration_under_traffic_with_waiting_retries_loses_nothing(
    cluster: NodeCluster, user: Reader
) -> None:
    client = start_probe_pod(cluster, NAMESPACE, "client")
    run = partial(run_in, client)
    user.run(f"{OLD_CTL} add_user admin kept")  # The chart's admin has the same name.
    run(clients.declare_routes)
    run(clients.fill, OLD, LIVE, BACKLOG)
    run(clients.fill, OLD, IDLE, BACKLOG)

    with ThreadPool(1) as pool:  # On a failure, an executor would wait for the traffic to end.
        traffic = pool.apply_async(run, (clients.traffic, BACKLOG))
        migrate(user, run)
        run(clients.signal, "stop")
        total, arrived = traffic.get(TIMEOUT_SECONDS)

    check(LIVE, [(number, origin) for number, origin in arrived if origin != RETRY], total)
    check(RETRY, [(number, origin) for number, origin in arrived if origin == RETRY], RETRIES)
    check(IDLE, run(clients.take, NEW, IDLE), BACKLOG)
    assert reachable(client, f"{OLD}:15672")
    user.run(f"{NEW_CTL} authenticate_user admin kept")

    go_back(user, run)
    remove_the_old_release(user, run)
    move_within_the_new_broker(user, run)


def migrate(user: Reader, run: Callable[..., Any]) -> None:
    follow_step(user, "1. Install the new broker")
    follow_step(user, "2. Import the definitions")
    run(clients.signal, "switch")

    run(clients.fill, OLD, RETRY, RETRIES)
    user.run_page(RECIPE)
    follow_step(user, "4. Start the shovels", lambda: run(clients.waiting, HEADLESS, IDLE) == 0)
    follow_step(user, "5. Switch the producers", lambda: old_logins(user) == {"shovel"})
    assert run(clients.waiting, HEADLESS, RETRY) == RETRIES

    wait_for(lambda: run(clients.waiting, HEADLESS, RETRY, LIVE) == 0)
    follow_step(user, "6. Wait for the last messages")


def go_back(user: Reader, run: Callable[..., Any]) -> None:
    run(clients.fill, NEW, LIVE, 10)
    follow_step(user, "Go back", lambda: run(clients.waiting, HEADLESS, LIVE) >= 10)
    check("back", run(clients.take, OLD, LIVE), 10)


def remove_the_old_release(user: Reader, run: Callable[..., Any]) -> None:
    password = (user.folder / "password").read_text().strip()
    assert password in user.run(f"{NEW_CTL} export_definitions -")

    follow_step(user, "7. Remove the old release")
    assert password not in user.run(f"{NEW_CTL} export_definitions -")

    wait_for(lambda: run(clients.address, OLD) == run(clients.address, NEW))
    run(clients.fill, OLD, LIVE, 10)
    check("alias", run(clients.take, NEW, LIVE), 10)


def move_within_the_new_broker(user: Reader, run: Callable[..., Any]) -> None:
    (command,) = re.findall(r"`(sh shovel\.sh .*?)`", RECIPE)
    run(clients.fill, NEW, IDLE, 10)
    user.run(command)
    wait_for(lambda: run(clients.waiting, NEW, LIVE) == 10)
    check("within one broker", run(clients.take, NEW, LIVE), 10)


def follow_step(user: Reader, heading: str, is_done: Callable[[], bool] = lambda: True) -> None:
    """Run a section's commands, wait until `is_done`, and then run the section's check."""
    began = monotonic()
    commands, _, checks = section(PAGE, heading).partition("**Check")
    outcomes = [*user.run_page(commands)]
    wait_for(is_done)
    outcomes += user.run_page(checks)
    print(f"{heading}: {monotonic() - began:.0f} s", *(it.printed for it in outcomes), sep="\n")


def old_logins(user: Reader) -> set[str]:
    """Return the users that are connected to the old broker."""
    return set(user.run(f"{OLD_CTL} list_connections user --no-table-headers").split())


def check(name: str, arrived: list[Arrival], total: int) -> None:
    """Check that nothing is lost, and that each backlog's or connection's messages are in order."""
    seen: set[int] = set()
    last: dict[str, int] = {}
    for number, origin in arrived:
        if number not in seen:
            assert number > last.get(origin, -1)
            last[origin] = number
            seen.add(number)
    assert seen == set(range(total))
    print(f"{name}: sent {total}, lost 0, repeated {len(arrived) - total}")


def run_in(pod: Pod, function: Callable[..., object], *arguments: object) -> Any:
    """Call one of the clients' functions in a pod."""
    script = Path(clients.__file__).read_text("utf-8")
    done = pod.exec(["python", "-c", script, function.__name__, json.dumps(arguments)], check=False)
    assert done.returncode == 0, done.stderr.decode()
    return json.loads(done.stdout)
