"""What the tests and the drills of `helm rollback` share."""

import json

import pytest

from devcluster import CHART
from tests.cluster.support.reader import FULLNAME, Reader
from tests.cluster.support.release_client import ReleaseClient
from tests.support.guide import read_page, section
from tests.support.tools import HELM3, HELM4

under_both_helms = pytest.mark.parametrize("helm", [HELM4, HELM3], ids=["helm4", "helm3"])
BROKER = f"{FULLNAME}-broker"
NO_WORKERS = "--set=producer.enabled=false,consumer.enabled=false"
BAD_POLICY = "--set=policies.bad.pattern=^x,policies.bad.definition.bogus=1"


def statuses(client: ReleaseClient) -> list[str]:
    """Return the status of each revision, oldest first."""
    return [each["status"] for each in json.loads(client.helm("history", "--output=json"))]


def clear_pending_rollback(user: Reader) -> None:
    """Run the runbook "Pending rollback", and check that it changes no broker."""
    client = ReleaseClient(user.target, user.helm)
    assert "another operation" in client.helm("upgrade", CHART, "--reuse-values", code=1)

    def brokers() -> object:
        objects = (f"statefulset/{BROKER}", f"configmap/{BROKER}")
        settings = client.kubectl("get", *objects, "-ojsonpath={.items[0].spec}{.items[1].data}")
        return settings, client.broker_pods()

    before = brokers()
    page = read_page("operations/runbooks.md")
    user.run_page(section(page, "Pending rollback"))

    assert brokers() == before
    assert "pending-rollback" not in statuses(client)
