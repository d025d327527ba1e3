"""Every object names its namespace, because tools that only render don't add one."""

import os
import subprocess
from pathlib import Path
from textwrap import dedent

import pytest
import yaml

from chartproof import Chart, Release, RenderOptions
from chartproof import render as render_chart
from devcluster import CHART
from tests.chart.support.rendering import Render
from tests.support.charts import rendering_cases
from tests.support.tools import HELM3, KUBECTL

SHOP = RenderOptions(namespace="shop")


def namespaces(release: Release) -> dict[str, str | None]:
    """Return the namespace that each object names, by its kind and name."""
    return {
        f"{manifest.kind}/{manifest.name}": manifest.body["metadata"].get("namespace")
        for manifest in release.manifests
    }


def test_every_object_of_every_case_names_the_release_namespace(chart: Chart) -> None:
    for case in rendering_cases(CHART):
        release = render_chart(chart, case.values, SHOP)
        assert set(namespaces(release).values()) == {"shop"}, case.name


def test_namespace_like_a_number_stays_text(render: Render) -> None:
    release = render(options=RenderOptions(namespace="123"))
    assert set(namespaces(release).values()) == {"123"}


def test_extra_objects_get_the_namespace_unless_they_have_or_need_none(render: Render) -> None:
    several = """
        # A comment is no object.
        ---
        {apiVersion: v1, kind: ConfigMap, metadata: {name: first}}
        --- # the second
        apiVersion: v1
        kind: ConfigMap
        metadata:
          name: second
        data:
          script: |
            ---
            text
        """
    elsewhere = {"name": "elsewhere", "namespace": "monitoring"}
    objects = [
        dedent(several),
        {"apiVersion": "v1", "kind": "ConfigMap", "metadata": elsewhere},
        {"apiVersion": "scheduling.k8s.io/v1", "kind": "PriorityClass", "metadata": {"name": "up"}},
        {"apiVersion": "example.com/v1", "kind": "SecretProviderClass", "metadata": {"name": "a"}},
    ]

    release = render({"extraObjects": objects}, SHOP)

    expected = {
        "ConfigMap/first": "shop",
        "ConfigMap/second": "shop",
        "ConfigMap/elsewhere": "monitoring",
        "PriorityClass/up": None,
        "SecretProviderClass/a": "shop",
    }
    assert expected.items() <= namespaces(release).items()
    assert release.get("ConfigMap", "second").body["data"] == {"script": "---\ntext\n"}


def test_extra_object_keeps_its_last_newline_and_large_numbers(render: Render) -> None:
    spec = {"bytes": 10_000_000_000, "text": "one\ntwo\n"}
    extra = {
        "apiVersion": "example.com/v1",
        "kind": "Note",
        "metadata": {"name": "a"},
        "spec": spec,
    }
    (note,) = render({"extraObjects": [extra]}).of_kind("Note")
    assert note.body["spec"] == spec


@pytest.mark.needs("helm3")
def test_kustomize_puts_every_object_into_the_charts_namespace(tmp_path: Path) -> None:
    chart = {
        "name": CHART.name,
        "releaseName": "demo",
        "namespace": "shop",
        "valuesFile": str(CHART / "ci/everything-on-values.yaml"),
    }
    kustomization = {"helmGlobals": {"chartHome": str(CHART.parent)}, "helmCharts": [chart]}
    (tmp_path / "kustomization.yaml").write_text(yaml.safe_dump(kustomization))

    options = ["--enable-helm", "--load-restrictor=LoadRestrictionsNone"]
    output = subprocess.check_output(
        [KUBECTL.path(), "kustomize", tmp_path, *options],
        env={**os.environ, "PATH": str(HELM3.path().parent)},
    )

    objects = yaml.load_all(output, yaml.CSafeLoader)
    assert {each["metadata"].get("namespace") for each in objects} == {"shop"}
