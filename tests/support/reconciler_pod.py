"""Simulates the pods that run `admin`, with their files, variables and process."""

import json
import signal
import socket
import subprocess
import sys
import tempfile
from collections.abc import Mapping
from contextlib import closing
from pathlib import Path
from typing import Any

from admin.common.findings import Finding
from admin.common.settings import Settings
from admin.reconciler.reconciler import Reconciler
from admin.reconciler.status import Status, fetch_status
from admin.topology.objects import build_topology
from chartproof import Release
from devcluster.host.forward import free_ports
from devcluster.host.process_group import ProcessGroup
from tests.support.waiting import wait_until

Secrets = Mapping[str, Mapping[str, str]]
# As in the pod, there are no installed packages, and no bytecode is written.
PYTHON = (sys.executable, "-S", "-B")
PAUSE = {"delayed-retry-type": "failed", "delayed-retry-min": 5000, "delayed-retry-max": 60_000}
"""From RabbitMQ 4.3, the policy has these keys for a listed queue that no worker consumes."""


def desired(release: Release) -> dict[str, Any]:
    """Return the definitions that a release's reconciler declares, and the users."""
    values = json.loads(_state(release)["desired.json"])
    return build_topology(values) | {key: values[key] for key in ("users", "importFrom")}


def described(release: Release) -> dict[str, Any]:
    """Return the parsed release.json from the reconciler's ConfigMap."""
    found: dict[str, Any] = json.loads(_state(release)["release.json"])
    return found


def _state(release: Release) -> dict[str, str]:
    found: dict[str, str] = release.get("ConfigMap", "reconciler-state").body["data"]
    return found


def pod_spec(release: Release, name: str = "reconciler") -> dict[str, Any]:
    """Return the spec of the reconciler's pod, or of the hook `name`, given without its hash."""
    (found,) = (
        manifest.body["spec"]
        for manifest in release.manifests
        if manifest.kind in ("Deployment", "StatefulSet", "CronJob", "Job", "Pod")
        and name in (manifest.short_name, manifest.short_name.rpartition("-")[0])
    )
    found = found.get("jobTemplate", {"spec": found})["spec"]
    spec: dict[str, Any] = found.get("template", {"spec": found})["spec"]
    return spec


def variables(pod: Mapping[str, Any]) -> dict[str, str]:
    """Return the variables of a pod's first container."""
    return {each["name"]: each.get("value", "") for each in pod["containers"][0]["env"]}


def mounted(
    release: Release,
    others: Secrets | None = None,
    name: str = "reconciler",
    live: Release | None = None,
) -> dict[str, str]:
    """Return the files in a pod's volume `secrets`. `others` are Secrets outside the release.

    A hook that runs before an upgrade sees the ConfigMaps of the revision `live`.
    """
    secrets = dict(others or {})
    for manifest in release.of_kind("Secret"):
        secrets[manifest.name] = manifest.body["stringData"]

    stored = [each for each in (live or release).of_kind("ConfigMap") if not each.is_hook]
    hooks = [each for each in release.of_kind("ConfigMap") if each.is_hook]
    config_maps = {each.name: each.body.get("data", {}) for each in [*stored, *hooks]}

    (volume,) = (each for each in pod_spec(release, name)["volumes"] if each["name"] == "secrets")
    files: dict[str, str] = {}
    for source in volume["projected"]["sources"] if "projected" in volume else [volume]:
        objects = secrets if "secret" in source else config_maps
        reference = source.get("secret") or source["configMap"]
        object_name = reference.get("name") or reference["secretName"]
        is_optional = reference.get("optional")
        content = objects.get(object_name, {}) if is_optional else objects[object_name]
        for item in reference.get("items", [{"key": key, "path": key} for key in content]):
            if item["key"] in content or not is_optional:
                files[item["path"]] = content[item["key"]]
    return files


def mounted_code(release: Release, name: str = "reconciler") -> dict[str, str]:
    """Return the files in a pod's volume `code`."""
    (volume,) = (each for each in pod_spec(release, name)["volumes"] if each["name"] == "code")
    files: dict[str, str] = {}
    for source in volume["projected"]["sources"]:
        data = release.get("ConfigMap", source["configMap"]["name"]).body["data"]
        files |= {item["path"]: data[item["key"]] for item in source["configMap"]["items"]}
    return files


class ReconcilerPod:
    """A release's reconciler for a broker on loopback.

    `reconcile` runs a pass in this process. `start` runs the chart's own command instead.
    """

    def __init__(self, management_port: int | None) -> None:
        """Pass no port for an external broker, whose address comes from the values."""
        self._management_url = f"http://127.0.0.1:{management_port}" if management_port else ""
        self._temporary = tempfile.TemporaryDirectory(prefix="reconciler-")
        self._root = Path(self._temporary.name)
        self.folder = self._root / "secrets"
        self.log = self._root / "log"
        (self.port,) = free_ports(1)
        self._process: subprocess.Popen[bytes] | None = None

    def deploy(self, release: Release, others: Secrets | None = None) -> None:
        """Switch to a revision's files and variables, and restart the process if it was running."""
        was_running = self._process is not None
        self.stop()
        self._spec = pod_spec(release)
        self.variables = variables(self._spec) | {"RECONCILER_URL": f"http://127.0.0.1:{self.port}"}
        if self._management_url:
            self.variables["MANAGEMENT_URL"] = self._management_url
        write_files(self._root / "code/admin", mounted_code(release))
        self.mount(mounted(release, others))
        folders = {"SECRETS_DIR": str(self.folder), "PYTHONPATH": str(self._root / "code")}
        self._environment = self.variables | folders
        self.settings = Settings.from_environment(self._environment)
        self.reconciler = Reconciler(self.settings)
        if was_running:
            self.start()

    def mount(self, files: Mapping[str, str]) -> None:
        """Replace the mounted files, as the kubelet does when Secrets change."""
        write_files(self.folder, files)

    def reconcile(self) -> list[Finding]:
        """Run one pass in this process."""
        return self.reconciler.reconcile()

    def start(self) -> None:
        """Start the pod's process, and wait until it listens."""
        _python, *arguments = self._spec["containers"][0]["command"]
        command = [*PYTHON, *arguments, "--host=127.0.0.1", f"--port={self.port}"]
        self._group = ProcessGroup()
        with self.log.open("ab") as log:
            self._process = self._group.start(command, self._environment, self._root, log)
        wait_until(self._listens, every_s=0.02)

    def status(self) -> Status:
        """Ask the running process for a new pass, and return its result."""
        return fetch_status(self.variables["RECONCILER_URL"])

    def run(self, *words: str) -> tuple[int, str]:
        """Run `python3 -m admin` as `kubectl exec` does, and return its exit code and output."""
        done = subprocess.run(
            [*PYTHON, "-m", "admin", *words],
            env=self._environment,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            check=False,
        )
        return done.returncode, done.stdout

    @property
    def pid(self) -> int:
        """The id of the pod's process."""
        assert self._process is not None, "the reconciler is not running"
        return self._process.pid

    def stop(self, how: signal.Signals = signal.SIGTERM) -> None:
        """Signal the process, if there is one, and wait for up to the pod's grace period."""
        if self._process is not None:
            process, self._process = self._process, None
            with closing(self._group):
                process.send_signal(how)
                process.wait(self._spec["terminationGracePeriodSeconds"])

    def close(self) -> None:
        """End the process, and delete the files."""
        self.stop(signal.SIGKILL)
        self._temporary.cleanup()

    def _listens(self) -> bool:
        assert self._process is not None
        assert self._process.poll() is None, self.log.read_text()
        with socket.socket() as probe:
            return probe.connect_ex(("127.0.0.1", self.port)) == 0


def write_files(folder: Path, files: Mapping[str, str]) -> None:
    """Make these the only files in a folder."""
    for stale in {path for path in folder.rglob("*") if path.is_file()} - {
        folder / f for f in files
    }:
        stale.unlink()
    for name, text in files.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        written = folder.with_name("written")
        written.write_bytes(text.encode())
        written.chmod(0o444)
        written.rename(folder / name)
