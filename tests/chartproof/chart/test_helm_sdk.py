"""Behavior of the Helm SDK that chartproof relies on, and that a new SDK version may change."""

import os
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest

from chartproof import yamlio
from chartproof.chart.helm import helm_sdk
from chartproof.chart.helm.kube_version import allows, resolved
from chartproof.chart.helm.options import RenderOptions
from tests.support.charts import chart

SEEN = "capabilities/templates/seen.yaml"


def test_private_sdk_call_accepts_capabilities() -> None:
    options = RenderOptions(kube_version="1.27.3", api_versions=("example.com/v1",))
    seen = yamlio.load(helm_sdk.render(chart("capabilities").archive, {}, options).files[SEEN])
    assert seen["data"]["kubeVersion"] == "v1.27.3"
    assert seen["data"]["hasQueues"] == "true"


def test_disabled_subchart_is_rendered_again_when_enabled() -> None:
    archive = chart("subcharts-by-condition").archive
    enabled = helm_sdk.render(archive, {}, RenderOptions())
    disabled = helm_sdk.render(archive, {"cache": {"enabled": False}}, RenderOptions())
    assert len(disabled.files) < len(enabled.files)
    assert helm_sdk.render(archive, {}, RenderOptions()) == enabled


def test_values_set_by_a_template_do_not_leak_into_the_next_render(tmp_path: Path) -> None:
    counting = 'seen: {{ .Values.nested.count }}{{ $_ := set .Values.nested "count" 2 }}\n'
    files = {
        "Chart.yaml": "{apiVersion: v2, name: counting, version: 1.0.0}",
        "values.yaml": "{nested: {count: 1}, top: x}",
        "templates/count.yaml": counting,
    }
    for name, text in files.items():
        (tmp_path / name).parent.mkdir(exist_ok=True)
        (tmp_path / name).write_text(text)
    archive = helm_sdk.pack(tmp_path)
    for values in ({}, {"nested": {"other": 1}}, {"top": None}, {}):
        rendered = helm_sdk.render(archive, values, RenderOptions())
        assert rendered.files["counting/templates/count.yaml"] == "seen: 1\n"


def test_crds_of_disabled_subcharts_are_left_out() -> None:
    archive = chart("subcharts-by-condition").archive
    assert helm_sdk.render(archive, {}, RenderOptions()).crds
    assert not helm_sdk.render(archive, {"cache": {"enabled": False}}, RenderOptions()).crds


def test_helms_own_log_lines_do_not_reach_stderr(capfd: pytest.CaptureFixture[str]) -> None:
    helm_sdk.merge_values(chart("values-seen").archive, {"map": "no map any more"})
    assert capfd.readouterr() == ("", "")


def test_stderr_is_restored_after_a_failed_render(capfd: pytest.CaptureFixture[str]) -> None:
    with pytest.raises(helm_sdk.TemplateFailedError):
        helm_sdk.render(chart("failing-templates").archive, {"fault": "nil"}, RenderOptions())
    os.write(2, b"heard")
    assert capfd.readouterr().err == "heard"


def test_threads_render_concurrently() -> None:
    archive = chart("values-seen").archive

    def seen(number: int) -> str:
        return helm_sdk.render(archive, {"kept": number}, RenderOptions()).files[
            "values-seen/templates/seen.yaml"
        ]

    with ThreadPoolExecutor(4) as pool:
        together = list(pool.map(seen, range(40)))
    assert together == [seen(number) for number in range(40)]


@pytest.mark.parametrize(
    ("constraint", "version", "allowed"),
    [
        (">=1.29.0-0", "1.28", False),
        (">=1.29.0-0", "1.29", True),
        (">=1.29.0-0", "v1.29.4-eks-1a2b3c", True),
        (">=1.29.0", "v1.29.4-eks-1a2b3c", False),
        ("^1.20", "1.37.0", True),
        ("1.28.x || >=1.30", "1.29.1", False),
    ],
)
def test_version_constraints_match_helm(constraint: str, version: str, allowed: bool) -> None:
    assert allows(constraint, resolved(version)) is allowed


def test_plain_scalars_are_read_as_helm_reads_them() -> None:
    text = helm_sdk.render(chart("plain-scalars").archive, {}, RenderOptions()).files[
        "plain-scalars/templates/seen.yaml"
    ]
    keys = {True: "true", False: "false"}
    ours = {keys.get(key, key): value for key, value in yamlio.load(text).items()}
    assert ours == helm_sdk.parse_values(text)
