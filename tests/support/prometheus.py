"""A real Prometheus and Alertmanager on loopback, set up from releases as the operator would."""

import re
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import httpx
import yaml

from chartproof import Release
from devcluster.host.forward import free_ports
from tests.support.servers import running
from tests.support.tools import DebianTool
from tests.support.waiting import wait_until
from tests.support.words import Words

PROMETHEUS = DebianTool("prometheus", "prometheus")
ALERTMANAGER = DebianTool("prometheus-alertmanager", "prometheus-alertmanager")
SECONDS_PER_MINUTE = 2
"""What a minute in a rule's `for` or window is shortened to."""


@dataclass(frozen=True)
class Monitoring:
    """The URLs of both servers."""

    prometheus: str
    alertmanager: str

    def query(self, expression: str) -> list[float]:
        """Return the values of an instant query."""
        answer = httpx.get(f"{self.prometheus}/api/v1/query", params={"query": expression})
        return [float(sample["value"][1]) for sample in answer.json()["data"]["result"]]

    def alerts(self, receiver: str) -> set[tuple[str, str]]:
        """Return the name and the queue, if any, of each alert that is routed to a receiver."""
        found = httpx.get(f"{self.alertmanager}/api/v2/alerts", params={"receiver": receiver})
        return {(it["labels"]["alertname"], it["labels"].get("queue", "")) for it in found.json()}


@contextmanager
def monitoring(
    folder: Path, releases: Mapping[str, Release], port: int, component: str = "broker"
) -> Iterator[Monitoring]:
    """Scrape `component` at `port` for each namespace's release. Each namespace has a receiver."""
    own_port, manager_port = free_ports(2)
    routes = [{"receiver": name, "matchers": [f"namespace={name}"]} for name in releases]
    jobs = [job for each in releases.values() for job in _jobs(each, port, component)]
    files = {
        "alertmanager.yml": {
            "route": {"receiver": "nobody", "routes": routes},
            "receivers": [{"name": name} for name in ("nobody", *releases)],
        },
        "prometheus.yml": {
            "global": {"scrape_interval": "2s", "evaluation_interval": "1s"},
            "alerting": {"alertmanagers": [_target(manager_port)]},
            "rule_files": ["*.rules"],
            "scrape_configs": jobs,
        },
    }
    for name, content in files.items():
        (folder / name).write_text(yaml.safe_dump(content))
    for namespace, release in releases.items():
        (folder / f"{namespace}.rules").write_text(_shortened_rules(release))

    # Debian's build reads its templates from /usr/share, but its package is only unpacked.
    mount = f'mount --bind "{ALERTMANAGER.path().parents[1]}/share" /usr/share && exec "$@"'
    in_namespace = ["unshare", "--map-root-user", "--mount", "sh", "-c", mount, "sh"]
    manager: Words = [
        *in_namespace,
        ALERTMANAGER.path(),
        f"--config.file={folder}/alertmanager.yml",
        f"--storage.path={folder}/alerts",
        f"--web.listen-address=127.0.0.1:{manager_port}",
        "--cluster.listen-address=",
    ]
    server: Words = [
        PROMETHEUS.path(),
        f"--config.file={folder}/prometheus.yml",
        f"--storage.tsdb.path={folder}/series",
        f"--web.listen-address=127.0.0.1:{own_port}",
    ]
    with (
        running(manager, manager_port, folder / "alertmanager.log"),
        running(server, own_port, folder / "prometheus.log"),
    ):
        servers = Monitoring(f"http://127.0.0.1:{own_port}", f"http://127.0.0.1:{manager_port}")
        wait_until(lambda: httpx.get(f"{servers.prometheus}/-/ready").is_success, every_s=1)
        yield servers


def _target(port: int, **labels: str) -> dict[str, Any]:
    return {"static_configs": [{"targets": [f"127.0.0.1:{port}"], "labels": labels}]}


def _jobs(release: Release, port: int, component: str) -> Iterator[dict[str, Any]]:
    monitor = release.get("ServiceMonitor", component)
    namespace = monitor.metadata["namespace"]
    for endpoint in monitor.body["spec"]["endpoints"]:
        path = endpoint.get("path", "/metrics")
        relabelings = yaml.safe_dump(endpoint.get("metricRelabelings", []))
        yield {
            "job_name": namespace + path,
            "metrics_path": path,
            "params": endpoint.get("params", {}),
            "metric_relabel_configs": yaml.safe_load(relabelings.replace("Labels", "_labels")),
            **_target(port, namespace=namespace, service=monitor.name, pod=f"{monitor.name}-0"),
        }


def _shortened_rules(release: Release) -> str:
    (rule,) = release.of_kind("PrometheusRule")
    text = yaml.safe_dump(rule.body["spec"], width=10_000)
    return re.sub(
        r"(for: |\[)(\d+)m", lambda it: f"{it[1]}{int(it[2]) * SECONDS_PER_MINUTE}s", text
    )
