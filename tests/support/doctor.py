"""Runs `doctor` on a release with a real broker."""

import json

from admin.commands.doctor import Report, examine
from admin.common.findings import Finding
from tests.support.deployment import Deployment
from tests.support.waiting import wait_until


def doctor(deployment: Deployment, host: str = "127.0.0.1") -> Report:
    """Examine the release, whose broker is on `host`. Its reconciler doesn't run."""
    file = deployment.pod.folder / "release.json"
    original = file.read_text()
    file.chmod(0o644)
    file.write_text(json.dumps(json.loads(original) | {"hosts": [host]}))
    try:
        return examine(deployment.pod.settings)
    finally:
        file.write_text(original)


def loss_warnings(deployment: Deployment) -> list[Finding]:
    """Return `doctor`'s warnings of lost messages, once its statistics show every consumer."""

    def current_report() -> Report | None:
        consumed = {consumer["queue"]["name"] for consumer in deployment.get("consumers")}
        report = doctor(deployment)
        counted = {queue.name for queue in report.queues if queue.consumers}
        return report if consumed and consumed <= counted else None

    findings = wait_until(current_report, every_s=0.5).findings
    return [finding for finding in findings if finding.code in ("transient", "no-dead-letters")]
