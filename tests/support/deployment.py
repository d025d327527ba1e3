"""A release on a real broker. Tests upgrade it, and inspect or edit the broker as an operator."""

import json
import subprocess
from typing import Any

from prometheus_client.parser import text_string_to_metric_families

from admin.common.findings import Finding
from admin.common.management import path
from admin.common.settings import PRIVATE_VHOST, RECONCILER_USER
from admin.reconciler.status import Status
from admin.topology.objects import delay_queue_names
from admin.topology.policies import name_without_limits
from chartproof import Chart, Release, render
from devcluster.host.broker import Installation, install_newest
from tests.chart.support.running import ChartBroker
from tests.support.reconciler_pod import PAUSE, Secrets
from tests.support.worker_process import ask

Values = dict[str, Any]
AUTH = {
    "password": "admin-password",
    "workerPassword": "worker-password",
    "erlangCookie": "A-COOKIE-OF-THIRTY-TWO-CHARACTERS",
}
OPERATOR = "operator"
"""An administrator that the chart doesn't know. The name is also the password."""
EVERYTHING = {"configure": ".*", "write": ".*", "read": ".*"}
ALWAYS_THERE = {"/", OPERATOR, RECONCILER_USER, "admin", "worker", "owner:chart"}
ALWAYS_THERE |= {"test", "test.dead", "test.helm-test", *delay_queue_names("test")}
ALWAYS_THERE |= {"chart:test", "chart:test.dead", "chart:test.helm-test", "chart:amq.delay.test"}
"""The names of the objects that the broker has before each test."""


def expected_pause() -> Values:
    """Return PAUSE, or nothing if the tests' broker is too old for it."""
    return {} if install_newest().version.startswith("4.2") else PAUSE


class Deployment:
    """An installed release with its own broker and reconciler. It starts with default values."""

    def __init__(self, chart: Chart, installation: Installation | None = None) -> None:
        self._chart = chart
        self._installation = installation or install_newest()
        self._default_release = self.render({})
        self.broker = ChartBroker(self._default_release, installation=self._installation)
        self.pod = self.broker.pod
        self.add_operator()

    def render(self, values: Values) -> Release:
        """Render the chart with fixed passwords and the broker's version, unless given others."""
        broker = {"image": {"tag": self._installation.version}} | values.get("broker", {})
        auth = broker.get("auth", {})
        auth = auth if "existingSecret" in auth else AUTH | auth
        return render(self._chart, values | {"broker": broker | {"auth": auth}})

    def upgrade(self, values: Values, secrets: Secrets | None = None) -> list[Finding]:
        """Upgrade to these values, and expect that the broker then matches. Returns warnings."""
        findings = self.attempt(values, secrets)
        assert Status("", findings).drift == [], findings
        return findings

    def attempt(self, values: Values, secrets: Secrets | None = None) -> list[Finding]:
        """Upgrade to these values, and return the findings of one pass, even if it fails."""
        return self.broker.upgrade(self.render(values), secrets)

    def add_operator(self) -> None:
        """Create the operator's login."""
        own = self.pod.settings.reconciler_login()
        assert own
        user = {"password": OPERATOR, "tags": ["administrator"]}
        for name, body in {
            f"users/{OPERATOR}": user,
            f"permissions/%2F/{OPERATOR}": EVERYTHING,
        }.items():
            assert self.broker.answer_to(*own, name, "PUT", body)[0] in (201, 204)

    def get(self, *names: str) -> Any:
        """Return an object of the management API, or None if it doesn't exist."""
        status, answer = self.broker.answer_to(OPERATOR, OPERATOR, path(*names))
        assert status in (200, 404), answer
        return answer if status == 200 else None

    def send(self, method: str, *names: str, **body: object) -> Any:
        """Send a request to the management API as the operator, and expect success."""
        status, answer = self.broker.answer_to(OPERATOR, OPERATOR, path(*names), method, body)
        assert status in (200, 201, 204), answer
        return answer

    def stored_policy(self, name: str, vhost: str = "/") -> Values:
        """Return the policy with this name, ignoring the limits in its suffix, or else {}."""
        policies = self.get("policies", vhost) or []
        found = [each for each in policies if name_without_limits(each["name"]) == name]
        assert len(found) <= 1, found
        return found[0] if found else {}

    def policy(self, name: str, vhost: str = "/", prefix: str = "chart:") -> Values | None:
        """Return a policy's definition, or None. By default, look among the chart's policies."""
        return self.stored_policy(prefix + name, vhost).get("definition")

    def edit_policy(self, name: str, settings: Values) -> None:
        """Change one of the chart's policies, as in the management UI. None removes a setting."""
        policy = self.stored_policy(f"chart:{name}")
        edited = policy["definition"] | settings
        policy["definition"] = {key: value for key, value in edited.items() if value is not None}
        self.send("PUT", "policies", "/", policy["name"], **policy)

    def delete_policy(self, name: str) -> None:
        """Delete one of the chart's policies."""
        self.send("DELETE", "policies", "/", self.stored_policy(f"chart:{name}")["name"])

    def follow(self, finding: Finding) -> None:
        """Run the command in a finding's next step, as a shell and `kubectl exec` would."""
        command = finding.next_step.partition(": ")[2]
        kubectl = r"""kubectl() { printf '%s\0' "$@"; echo; }"""
        calls = subprocess.check_output(["/bin/sh", "-c", f"{kubectl}; {command}"], text=True)
        for call in calls.splitlines():
            words = call.split("\0")[:-1]
            self.broker.ctl(*words[words.index("rabbitmqctl") + 1 :])

    def bindings(self, source: str) -> set[tuple[str, str]]:
        """Return the destination and routing key of an exchange's bindings."""
        found = self.get("exchanges", "/", source, "bindings", "source") or []
        return {(binding["destination"], binding["routing_key"]) for binding in found}

    def publish(self, queue: str, count: int = 1) -> None:
        """Publish confirmed messages."""
        with self.broker.connection(OPERATOR, OPERATOR) as connection:
            channel = connection.channel()
            channel.confirm_delivery()
            for number in range(count):
                channel.basic_publish("", queue, json.dumps(number), mandatory=True)

    def depth(self, queue: str) -> int:
        """Count a queue's ready messages."""
        with self.broker.connection(OPERATOR, OPERATOR) as connection:
            return connection.channel().queue_declare(queue, passive=True).method.message_count or 0

    def reset(self) -> None:
        """Go back to the default release, and delete everything else."""
        self.pod.stop()
        definitions = self.get("definitions")
        for section in ("queues", "exchanges", "policies"):
            for each in definitions[section]:
                is_extra = each["name"] not in ALWAYS_THERE and not each["name"].startswith("amq.")
                if is_extra and each["vhost"] == "/":
                    target = path(section, "/", each["name"])
                    status, _ = self.broker.answer_to(OPERATOR, OPERATOR, target, "DELETE")
                    assert status in (204, 404)  # An auto-delete object may be gone by now.
        for each in self.get("bindings", "/"):
            # The release would keep these, as it does when a values file is forgotten.
            source, destination = each["source"], each["destination"]
            if source not in ("", "owner:chart", destination):
                ends = ("e", source, each["destination_type"][0], destination)
                self.send("DELETE", "bindings", "/", *ends, each["properties_key"])
        for section in ("vhosts", "users", "global_parameters"):
            for each in definitions[section]:
                if each["name"] not in ALWAYS_THERE:
                    self.send("DELETE", section.replace("_", "-"), each["name"])

        if self.get("vhosts", PRIVATE_VHOST):
            self.send("DELETE", "vhosts", PRIVATE_VHOST)
        assert self.broker.upgrade(self._default_release) == []


def deploy(running: Deployment, values: Values) -> None:
    running.broker.deploy(running.render(values))


def metric(running: Deployment, name: str, **labels: str) -> float:
    families = text_string_to_metric_families(ask(running.pod.port, "/metrics")[1])
    samples = (sample for family in families for sample in family.samples)
    return next(it.value for it in samples if (it.name, it.labels) == (name, labels))
