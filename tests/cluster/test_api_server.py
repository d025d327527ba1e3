"""Checks lint's offline rules and our chart against a real API server."""

import base64
import os
import random
import re
from collections.abc import Callable, Iterator
from pathlib import Path

import pytest

from chartproof import shell
from chartproof.chart.rendering.manifest import Manifest
from chartproof.chart.rendering.render import render
from chartproof.errors import ChartproofError
from chartproof.lint.release_size import secret_size
from devcluster import CHART
from devcluster.engine import Cluster
from devcluster.engines.node.api import Api
from tests.chartproof.lint.refusals.verdicts import ROWS, WIDGETS, write_table
from tests.cluster.drills.runbooks import BROKER, OnCall
from tests.cluster.support.release_client import ReleaseClient
from tests.cluster.support.releases import BROKERS, create_target, delete_namespace, helm
from tests.support.command_line import CHARTPROOF
from tests.support.commands import shell_lines
from tests.support.guide import read_page
from tests.support.inline import write_chart
from tests.support.tools import HELM3, HELM4, KUBECTL
from tests.support.waiting import wait_until

pytestmark = [pytest.mark.slow, pytest.mark.needs("cluster", "helm4")]

NAMESPACE = "api-server"
Kubectl = Callable[..., str]

REFUSAL = re.compile(r"(POST \S+: (400|403|413|422)|GET \S+: 404) ")
"""Matches the refusal of an object or its apiVersion. Other errors don't tell if it is valid."""
ONLY_THE_SERVER_REFUSES = """\
apiVersion: batch/v1
kind: CronJob
metadata:
  name: nightly
  annotations: {helm.sh/hook: pre-install}
spec:
  schedule: "@daily"
  timeZone: Mars/Olympus
  jobTemplate: {spec: {template: {spec: {restartPolicy: Never, containers: [{name: a, image: a}]}}}}
"""


@pytest.fixture(scope="module")
def kubectl(cluster: Cluster) -> Iterator[Kubectl]:
    """Provide kubectl for the cluster, with a namespace and the Widget CRD that ROWS needs."""

    def run(*words: str | Path) -> str:
        return shell.run(["kubectl", *words]).stdout.strip()

    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("KUBECONFIG", str(cluster.kubeconfig))
        patch.setenv("PATH", str(KUBECTL.path().parent), prepend=os.pathsep)
        run("create", "namespace", NAMESPACE)
        run("create", "--filename", WIDGETS)
        wait_until(lambda: "widgets" in run("api-resources", "--api-group=verdicts.example.com"))
        yield run
        run("delete", "--wait=false", "--filename", WIDGETS)
        run("delete", "--wait=false", "namespace", NAMESPACE)


def collection_of(api: Api, manifest: Manifest) -> str:
    """Return the path at which the server creates objects of this kind."""
    prefix = "/apis" if "/" in manifest.api_version else "/api"
    group = f"{prefix}/{manifest.api_version}"
    resource = next(
        served
        for served in api.get(group)["resources"]
        if served["kind"] == manifest.kind and "/" not in served["name"]
    )
    scope = f"/namespaces/{NAMESPACE}" if resource["namespaced"] else ""
    return f"{group}{scope}/{resource['name']}"


def refusal_of(api: Api, manifest: Manifest) -> str | None:
    """Return why the server refuses an object in a dry run, or None if it accepts it."""
    try:
        path = f"{collection_of(api, manifest)}?dryRun=All&fieldValidation=Strict"
        api.create(path, manifest.body)
    except ChartproofError as error:
        if not REFUSAL.match(str(error)):
            raise
        return str(error)
    return None


@pytest.mark.usefixtures("kubectl")
def test_server_verdicts_equal_the_table(cluster: Cluster, tmp_path: Path) -> None:
    manifests = render(write_table(tmp_path)).manifests
    with Api(cluster.kubeconfig) as api:
        refusals = {Path(it.source).stem: refusal_of(api, it) for it in manifests}

    wrong = [row for row in ROWS if row.is_refused != bool(refusals[row.name])]
    assert [(row.name, row.change, refusals[row.name]) for row in wrong] == []


@pytest.mark.usefixtures("kubectl")
def test_dry_run_of_the_lint_guide_finds_what_only_the_server_refuses(tmp_path: Path) -> None:
    write_chart(tmp_path / "chart", {"templates/bad.yaml": ONLY_THE_SERVER_REFUSES})
    lines = shell_lines(read_page("guides/chartproof/lint.md"))
    (command,) = [line for line in lines if "--dry-run=server" in line]
    path = f"{CHARTPROOF.parent}{os.pathsep}{os.environ['PATH']}"

    done = shell.run(["sh", "-c", command], cwd=tmp_path, env={"PATH": path}, check=False)

    assert done.returncode == 1
    assert "spec.timeZone" in done.stderr


def test_release_size_estimate_is_at_most_four_percent_below_helms(
    kubectl: Kubectl, cluster: Cluster, tmp_path: Path
) -> None:
    # Take only some of the modules, so that the release fits however chartproof grows.
    modules = sorted(Path(shell.__file__).parent.rglob("*.py"))[:150]
    files = {f"files/{number}.txt": it.read_text() for number, it in enumerate(modules)}
    noise = random.Random(1).randbytes(300_000).hex()  # noqa: S311 - no secret
    files |= {
        "noise.txt": noise[:300_000],
        "charts/sub/Chart.yaml": "{apiVersion: v2, name: sub, version: 1.0.0}",
        "charts/sub/noise.txt": noise[300_000:],
        "templates/a.yaml": "{apiVersion: v1, kind: ConfigMap, metadata: {name: a},"
        ' data: {a: {{ .Files.Get "noise.txt" | trunc 100000 | quote }} }}',
    }
    chart = write_chart(tmp_path, files)
    helm(HELM4, cluster, NAMESPACE, "install", "sized", chart.path)
    secret = ["secret", "sh.helm.release.v1.sized.v1", f"--namespace={NAMESPACE}"]
    stored = base64.b64decode(kubectl("get", *secret, "--output=jsonpath={.data.release}"))
    assert 0.96 < secret_size(render(chart)) / len(stored) < 1.01


# These tests need no running pod, so the node selectors match no node.
WITHOUT_PODS = (
    "--no-hooks",
    "--set=broker.nodeSelector.no=node,reconciler.nodeSelector.no=node",
    "--set=workerDefaults.nodeSelector.no=node",
)
LEFT_TO_THE_SERVER = [
    (r"consumer.resources.requests.nvidia\.com/gpu=1", "Limit must be set"),
    (r"reconciler.resources.requests.nvidia\.com/gpu=1", "Limit must be set"),
    ("broker.service.ipFamilies={IPv4,IPv6}", "'RequireDualStack' or 'PreferDualStack'"),
    (f"workers.{'w' * 64}.role=consumer", "must be no more than 63"),
]


@pytest.fixture(scope="module", params=[pytest.param("helm3", marks=pytest.mark.extended), "helm4"])
def client(cluster: Cluster, request: pytest.FixtureRequest) -> Iterator[ReleaseClient]:
    """Provide a release of our chart."""
    target = create_target(cluster, f"refused-{request.param}")
    client = ReleaseClient(target, HELM3 if request.param == "helm3" else HELM4)
    client.helm("install", CHART, *WITHOUT_PODS)
    yield client
    delete_namespace(target)


@pytest.mark.needs("helm3")
@pytest.mark.parametrize(("sets", "error"), LEFT_TO_THE_SERVER)
def test_mistake_that_only_the_server_refuses_leaves_the_brokers_alone(
    client: ReleaseClient, sets: str, error: str
) -> None:
    def broker_objects() -> str:
        fields = "--output=jsonpath={range .items[*]}{.metadata.uid}{.spec}{.data}{end}"
        return client.kubectl(
            "get", "statefulsets,services,configmaps,secrets", f"--selector={BROKERS}", fields
        )

    before = broker_objects()

    assert error in client.helm("upgrade", CHART, *WITHOUT_PODS, f"--set={sets}", code=1)
    assert broker_objects() == before
    client.helm("upgrade", CHART, *WITHOUT_PODS)


def test_cron_job_of_a_worker_with_a_long_name_is_accepted(cluster: Cluster) -> None:
    client = ReleaseClient(create_target(cluster, "long-job"))
    name = "j" * 40
    own = ("role=producer", "kind=CronJob", "source=a:b")

    client.helm("install", CHART, *WITHOUT_PODS, *(f"--set=workers.{name}.{each}" for each in own))
    cron_job = client.resource("cronjob", name)
    delete_namespace(client.target)

    assert name in cron_job


@pytest.mark.parametrize("profile", ["", "external-broker"])
def test_every_object_passes_a_client_side_apply(cluster: Cluster, profile: str) -> None:
    client = ReleaseClient(create_target(cluster, f"apply-{profile or 'defaults'}"))
    values = [f"--values={CHART}/profiles/{profile}.yaml"] if profile else []
    no_pods = [option for option in WITHOUT_PODS if option.startswith("--set")]
    manifests = client.helm("template", CHART, *values, *no_pods)

    output = client.kubectl("apply", "--filename=-", text=manifests)
    delete_namespace(client.target)

    assert output.count(" created\n") == manifests.count("\nkind: ")


def test_each_refused_upgrade_passes_after_the_runbook_that_it_links_to(
    cluster: Cluster, tmp_path: Path
) -> None:
    on_call = OnCall(cluster, "refused-runbooks", tmp_path)
    start = "broker.replicas=3,broker.persistence.storageClass=typo,broker.service.type=NodePort"
    on_call.client.helm("install", CHART, *WITHOUT_PODS, f"--set={start}")

    for change in (
        "broker.persistence.storageClass=fast",
        "broker.persistence.labels.backup=nightly",
        "broker.tls.enabled=true",
        "broker.service.ports={amqps}",
        f"broker.auth.existingSecret={BROKER}",
    ):
        wait_until(lambda: len(on_call.client.broker_pods()) == 3)
        on_call.run_linked_runbook(on_call.upgrade(change, "--no-hooks", code=1))
        on_call.upgrade(change, "--no-hooks")

    delete_namespace(on_call.target)
