"""What a real API server refuses: for `lint --server`, its offline verdicts, and our chart."""

from __future__ import annotations

import base64
import os
import random
from collections.abc import Callable, Iterator
from pathlib import Path

import pytest
import yaml

from chartproof import Chart, shell
from chartproof.chart.config.cases import Case
from chartproof.chart.helm.options import RenderOptions
from chartproof.chart.rendering.render import render
from chartproof.lint.dry_run import dry_run
from chartproof.lint.findings import Finding, Severity
from chartproof.lint.options import LintOptions
from chartproof.lint.release_size import secret_size
from chartproof.lint.run import lint
from devcluster import CHART
from devcluster.engines.node.cluster import NodeCluster
from tests.chartproof.lint.refusals.verdicts import ROWS, WIDGETS, write_table
from tests.cluster.drills.runbooks import BROKER, OnCall
from tests.cluster.support.operators import Operator
from tests.cluster.support.releases import BROKERS, create_target, end, helm
from tests.support.inline import write_chart
from tests.support.tools import HELM3, HELM4, KUBECTL
from tests.support.waiting import wait_until

pytestmark = [pytest.mark.slow, pytest.mark.needs("cluster", "helm4")]

NAMESPACE = "api-server"
Kubectl = Callable[..., str]

INSTALLABLE = """\
apiVersion: v1
kind: ServiceAccount
metadata: {name: tester, namespace: {{ .Release.Namespace }}}
---
apiVersion: v1
kind: Service
metadata: {name: fixed-port, namespace: api-server}
spec: {type: NodePort, ports: [{port: 80, nodePort: 30917}]}
---
apiVersion: v1
kind: Pod
metadata:
  generateName: test-
  annotations: {helm.sh/hook: test}
spec:
  serviceAccountName: tester
  securityContext: {runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}
  containers:
    - name: test
      image: test
      securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
---
apiVersion: dry.example.com/v1
kind: Widget
metadata: {name: widget}
spec: {size: 1}
"""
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
def kubectl(cluster: NodeCluster) -> Iterator[Kubectl]:
    """Point kubectl at the cluster, and give it a namespace and the table's CRD."""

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


def lint_on_server(kubectl: Kubectl, chart: Chart, namespace: str) -> list[Finding]:
    case = Case("defaults", options=RenderOptions(namespace=namespace))
    options = LintOptions(server=kubectl("config", "current-context"))
    return [it for it in lint(chart, [case], options) if it.rule == "server-accepts-the-object"]


def test_server_verdicts_equal_the_table(kubectl: Kubectl, tmp_path: Path) -> None:
    release = render(write_table(tmp_path), options=RenderOptions(namespace=NAMESPACE))
    findings = dry_run(kubectl("config", "current-context"), [(Case("defaults"), release)])
    assert [it.message for it in findings if it.severity is not Severity.ERROR] == []
    refused = {Path(it.template).stem: it.message for it in findings}
    wrong = [row for row in ROWS if row.is_refused != (row.name in refused)]
    assert [(row.name, row.change, refused.get(row.name)) for row in wrong] == []


@pytest.mark.parametrize("namespace", [NAMESPACE, "not-created-yet"])
def test_dry_run_reports_only_the_real_fault_and_changes_nothing(
    kubectl: Kubectl, tmp_path: Path, namespace: str
) -> None:
    files = {
        "crds/widgets.yaml": WIDGETS.read_text().replace("verdicts.", "dry."),
        "templates/good.yaml": INSTALLABLE,
        "templates/bad.yaml": ONLY_THE_SERVER_REFUSES,
    }
    chart = write_chart(tmp_path / "chart", files)
    service = tmp_path / "service.yaml"
    service.write_text(INSTALLABLE.split("---")[1].replace("port: 80", "port: 81"))
    kubectl("apply", "--filename", service)

    error, *others = lint_on_server(kubectl, chart, namespace)

    assert (Path(error.template).name, error.line, error.field) == ("bad.yaml", 8, "spec.timeZone")
    assert [(it.object, it.severity) for it in others] == [("Widget/widget", Severity.NOTE)]
    assert (
        yaml.safe_load(kubectl("get", "-f", service, "-o=yaml"))["spec"]["ports"][0]["port"] == 81
    )
    kinds = "namespaces,crds,serviceaccounts,pods"
    names = kubectl("get", kinds, f"--namespace={NAMESPACE}", "--output=name")
    names += kubectl("get", "serviceaccounts", "--namespace=default", "--output=name")
    assert not [it for it in ("not-created-yet", "dry.", "/tester", "pod/") if it in names]


def test_release_size_estimate_is_at_most_four_percent_below_helms(
    kubectl: Kubectl, cluster: NodeCluster, tmp_path: Path
) -> None:
    source = Path(shell.__file__).parent
    files = {
        f"files/{number}.txt": it.read_text() for number, it in enumerate(source.rglob("*.py"))
    }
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


# No pod needs to run, so none finds a node.
WITHOUT_PODS = (
    "--no-hooks",
    "--set=broker.nodeSelector.no=node,reconciler.nodeSelector.no=node",
    "--set=workerDefaults.nodeSelector.no=node",
)
JOB = f"workers.{'j' * 40}"
LEFT_TO_THE_SERVER = [
    ("consumer.resources.requests.cpu=2,consumer.resources.limits.cpu=1", "cpu limit"),
    ("reconciler.resources.requests.cpu=2,reconciler.resources.limits.cpu=1", "cpu limit"),
    ("broker.service.ipFamilies={IPv4,IPv6}", "'RequireDualStack' or 'PreferDualStack'"),
    (f"workers.{'w' * 64}.role=consumer", "must be no more than 63"),
    (f"{JOB}.role=producer,{JOB}.kind=Job,{JOB}.source=a:b", "must be no more than 63"),
]


@pytest.fixture(scope="module", params=["helm3", "helm4"])
def operator(cluster: NodeCluster, request: pytest.FixtureRequest) -> Iterator[Operator]:
    """Provide a release of our chart."""
    target = create_target(cluster, f"refused-{request.param}")
    operator = Operator(target, HELM3 if request.param == "helm3" else HELM4)
    operator.helm("install", CHART, *WITHOUT_PODS)
    yield operator
    end(target)


@pytest.mark.needs("helm3")
@pytest.mark.parametrize(("sets", "error"), LEFT_TO_THE_SERVER)
def test_mistake_without_a_check_is_refused_and_leaves_the_brokers_alone(
    operator: Operator, sets: str, error: str
) -> None:
    def broker_objects() -> str:
        fields = "--output=jsonpath={range .items[*]}{.metadata.uid}{.spec}{.data}{end}"
        return operator.kubectl(
            "get", "statefulsets,services,configmaps,secrets", f"--selector={BROKERS}", fields
        )

    before = broker_objects()

    assert error in operator.helm("upgrade", CHART, *WITHOUT_PODS, f"--set={sets}", code=1)
    assert broker_objects() == before
    operator.helm("upgrade", CHART, *WITHOUT_PODS)


@pytest.mark.parametrize("profile", ["", "external-broker"])
def test_every_object_passes_a_client_side_apply(cluster: NodeCluster, profile: str) -> None:
    operator = Operator(create_target(cluster, f"apply-{profile or 'defaults'}"))
    values = [f"--values={CHART}/profiles/{profile}.yaml"] if profile else []
    no_pods = [option for option in WITHOUT_PODS if option.startswith("--set")]
    manifests = operator.helm("template", CHART, *values, *no_pods)

    output = operator.kubectl("apply", "--filename=-", text=manifests)
    end(operator.target)

    assert output.count(" created\n") == manifests.count("\nkind: ")


def test_release_name_that_begins_with_a_digit_is_refused(cluster: NodeCluster) -> None:
    target = create_target(cluster, "1st")
    output = Operator(target).helm("install", CHART, *WITHOUT_PODS, code=1)
    end(target)
    assert "start with an alphabetic character" in output


def test_each_refused_upgrade_passes_after_the_runbook_that_it_links_to(
    cluster: NodeCluster, tmp_path: Path
) -> None:
    on_call = OnCall(cluster, "refused-runbooks", tmp_path)
    start = "broker.replicas=3,broker.persistence.storageClass=typo,broker.service.type=NodePort"
    on_call.operator.helm("install", CHART, *WITHOUT_PODS, f"--set={start}")

    for change in (
        "broker.persistence.storageClass=fast",
        "broker.persistence.labels.backup=nightly",
        "broker.tls.enabled=true",
        "broker.service.ports={amqps}",
        f"broker.auth.existingSecret={BROKER}",
    ):
        wait_until(lambda: len(on_call.operator.broker_pods()) == 3)
        on_call.follows_link(on_call.upgrade(change, "--no-hooks", code=1))
        on_call.upgrade(change, "--no-hooks")

    end(on_call.target)
