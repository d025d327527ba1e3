"""Services: releases without a broker of their own, which declare queues on a shared broker."""

from collections.abc import Sequence
from contextlib import redirect_stdout
from dataclasses import replace
from io import StringIO
from typing import Any

import yaml

from admin.commands.admission import admit
from admin.common.findings import Finding
from admin.common.management import path
from admin.common.settings import Settings
from admin.reconciler.status import Status
from chartproof import Chart, Release, RenderOptions, render
from chartproof.chart.values import merge
from devcluster import REPOSITORY
from tests.support.broker import Broker
from tests.support.deployment import EVERYTHING, Values
from tests.support.reconciler_pod import ReconcilerPod, mounted, pod_spec, variables, write_files

PROFILE = REPOSITORY / "chart/profiles/external-broker.yaml"
DEPLOYER = "deployer"
"""A policymaker of one virtual host. The name is also the password."""


def add_deployer(
    broker: Broker, administrator: str, vhost: str, tags: Sequence[str] = ("policymaker",)
) -> None:
    """Create a virtual host and its policymaker. `administrator` is USER:PASSWORD."""
    for where, body in {
        path("vhosts", vhost): {},
        path("users", DEPLOYER): {"password": DEPLOYER, "tags": list(tags)},
        path("permissions", vhost, DEPLOYER): EVERYTHING,
    }.items():
        assert broker.ask(f"/api/{where}", "PUT", body, administrator)[0] in (201, 204)


def consuming(*queues: str, **entries: Values) -> Values:
    """Return values for a service that consumes `queues`. `entries` fills the key "queues"."""
    consumer = {"queues": list(queues)} if queues else {"enabled": False}
    return {"producer": {"enabled": False}, "consumer": consumer, "queues": entries}


class Service:
    """A release with the profile external-broker.yaml, in a namespace named after the release."""

    def __init__(self, chart: Chart, broker: Broker, vhost: str, name: str) -> None:
        self._chart = chart
        self._live: Release | None = None
        self.name = name
        self.owner = f"{name}.{name}-rabbitmq-workers"
        self.pod = ReconcilerPod(None)
        self.url = broker.url(DEPLOYER, DEPLOYER, vhost)
        self.secrets = {
            "rabbitmq": {"MQ_URL": self.url},
            "rabbitmq-management": {
                "management_url": f"http://127.0.0.1:{broker.management_port}/",
                "username": DEPLOYER,
                "password": DEPLOYER,
            },
        }

    def render(self, values: Values) -> Release:
        """Render a revision."""
        merged = merge(yaml.safe_load(PROFILE.read_text()), values)
        return render(self._chart, merged, RenderOptions(release=self.name, namespace=self.name))

    def admit(self, release: Release) -> tuple[bool, str]:
        """Run the admission hook for a revision, and return whether it passed, and its output."""
        folder = self.pod.folder.with_name("guard")
        write_files(folder, mounted(release, self.secrets, "guard", self._live))
        settings = Settings.from_environment(variables(pod_spec(release, "guard")))
        with redirect_stdout(StringIO()) as output:
            return admit(replace(settings, folder=folder)), output.getvalue()

    def attempt(self, values: Values) -> list[Finding]:
        """Deploy a revision without its hooks, and return the findings of one pass."""
        self._live = self.render(values)
        self.pod.deploy(self._live, self.secrets)
        return self.pod.reconcile()

    def upgrade(self, values: Values) -> list[Finding]:
        """Install or upgrade as Helm does, and expect success. Returns the warnings."""
        release = self.render(values)
        is_admitted, output = self.admit(release)
        assert is_admitted, output
        assert "not checked" not in output

        self._live = release
        self.pod.deploy(release, self.secrets)
        findings = self.pod.reconcile()
        assert Status("", findings).drift == [], findings
        return findings

    def refusal(self, values: Values) -> str:
        """Expect the hook to refuse a revision, and return its output."""
        is_admitted, output = self.admit(self.render(values))
        assert not is_admitted, output
        return output


def topology(definitions: Any) -> Values:
    """Return an export's topology, in a fixed order."""
    sections = ("queues", "exchanges", "policies", "bindings")
    return {name: sorted(definitions[name], key=str) for name in sections}
