"""What chartproof renders is what the Helm CLIs render, and Kubernetes' schemas accept it."""

import json
import re
import subprocess
from pathlib import Path

import pytest
import yaml

from chartproof import Chart, Release, load_values, render
from devcluster.host.programs import Program
from tests.support import custom_resources
from tests.support.charts import rendering_cases
from tests.support.tools import HELM3, HELM4, KUBECONFORM, kubernetes_schemas
from tests.support.words import Words

CHART = Path(__file__).parents[2] / "chart"
CASES = sorted(CHART.glob("ci/*-values.yaml"))
OLDEST, NEWEST = "1.29.0", "1.37.0"

each_case = pytest.mark.parametrize("values", CASES, ids=lambda path: path.stem, scope="module")


def helm_template(helm: Program, values: Path, *options: str) -> str:
    """Return what `helm template` prints for the chart with a values file.

    It drops the hook-output-log-policy annotation, which the chart adds only under the `helm`
    command. test_hooks.py checks that annotation.
    """
    command: Words = [helm.path(), "template", "release-name", CHART, "-f", values, *options]
    printed = subprocess.run(command, check=True, capture_output=True, text=True).stdout
    return re.sub(r" +helm.sh/hook-output-log-policy: .*\n", "", printed)


def documents(stream: str) -> list[object]:
    """Return the objects of a YAML stream in order, without the empty documents."""
    return [body for body in yaml.load_all(stream, yaml.CSafeLoader) if body is not None]


@pytest.fixture(scope="module")
def rendered(chart: Chart, values: Path) -> list[object]:
    """Return the objects that `chartproof render` prints for the chart with a values file."""
    return documents(str(render(chart, load_values([values]))))


@pytest.fixture(scope="module")
def releases(chart: Chart) -> dict[str, Release]:
    """Return the release of each case, by name."""
    return {case.name: render(chart, case.values) for case in rendering_cases(CHART)}


@each_case
@pytest.mark.needs("helm4")
def test_helm_4_prints_the_same_objects_in_the_same_order(
    values: Path, rendered: list[object]
) -> None:
    assert rendered == documents(helm_template(HELM4, values))


@each_case
@pytest.mark.needs("helm3")
def test_helm_3_prints_the_same_objects_as_chartproof_for_each_case(
    values: Path, rendered: list[object]
) -> None:
    # Built from source, Helm 3 defaults to Kubernetes 1.20.
    printed = helm_template(HELM3, values, f"--kube-version={NEWEST}")
    assert rendered == documents(printed)


@pytest.mark.needs("kubeconform")
@pytest.mark.parametrize("version", [OLDEST, NEWEST])
def test_kubeconform_accepts_every_object_of_every_case(
    releases: dict[str, Release], version: str, tmp_path: Path
) -> None:
    folder = "{{ .NormalizedKubernetesVersion }}-local{{ .StrictSuffix }}"
    schema = kubernetes_schemas() / folder / "{{ .ResourceKind }}{{ .KindSuffix }}.json"
    for name, release in releases.items():
        (tmp_path / f"{name}.yaml").write_text(str(release))
    # test_objects.py checks custom resources against their CRDs.
    objects = [each for release in releases.values() for each in release.manifests]
    custom = [each.kind for each in objects if custom_resources.is_custom(each)]
    command: Words = [
        *(KUBECONFORM.path(), "-strict", "-summary", "-output=json"),
        *("-kubernetes-version", version, "-schema-location", str(schema)),
        *("-skip", ",".join(sorted(set(custom))), tmp_path),
    ]
    run = subprocess.run(command, capture_output=True, text=True)
    assert run.returncode == 0, run.stdout + run.stderr
    summary = json.loads(run.stdout)["summary"]
    assert summary["valid"] == len(objects) - len(custom)
    assert summary["skipped"] == len(custom)
