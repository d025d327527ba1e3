"""The notes name each worker that runs the user's code with a memory limit that it didn't set."""

import re
import shutil
from pathlib import Path

import pytest
import yaml

from devcluster import CHART
from devcluster.host.programs import Program
from tests.chart.support.rendering import Render
from tests.chart.support.workers import pod
from tests.support.helm import Helm
from tests.support.tools import HELM3, HELM4

NOTE = "NOTE: Kubernetes kills a worker that exceeds its memory limit."
CUSTOM_IMAGES = (
    "users.app.password=secret,workerDefaults.framework=none,workerDefaults.user=app,"
    "workerDefaults.image.repository=shop/app,workerDefaults.image.tag=v1"
)
BOTH = {"producer": "256Mi", "consumer": "256Mi"}


def listed_limits(notes: str) -> dict[str, str]:
    """Return the memory limits in the note, by the worker's path in the values."""
    limits = dict(re.findall(r"^  (\S+): (\S+)$", notes.partition(NOTE)[2], re.MULTILINE))
    assert notes.count(NOTE) == (1 if limits else 0)
    return limits


@pytest.mark.parametrize(
    ("sets", "expected"),
    [
        ("consumer.resources.limits.cpu=1", BOTH),
        ("consumer.resources.requests.memory=100Mi", BOTH),
        ("consumer.resources.requests.memory=300Mi", BOTH | {"consumer": "300Mi"}),
        ("workerDefaults.resources.requests.memory=1Gi", dict.fromkeys(BOTH, "1Gi")),
        ("workerDefaults.resources.limits.memory=256Mi", BOTH),
        ("consumer.enabled=false", {"producer": "256Mi"}),
    ],
)
def test_custom_image_without_its_own_limit_is_listed_with_the_limit_of_its_pod(
    render_with: Render, sets: str, expected: dict[str, str]
) -> None:
    release = render_with(CUSTOM_IMAGES, sets)

    assert listed_limits(release.notes) == expected
    for worker, limit in expected.items():
        assert pod(release, worker)["containers"][0]["resources"]["limits"]["memory"] == limit


@pytest.mark.parametrize(
    ("sets", "still_listed"),
    [
        ("consumer.resources.limits.memory=1Gi", ["producer"]),
        ("consumer.resources.limits.memory=256Mi", ["producer"]),
        ("consumer.resources.limits.memory=null", ["producer"]),
        ("consumer.resources.limits=null", ["producer"]),
        ("workerDefaults.resources.limits.memory=1Gi", []),
        ("workerDefaults.resources.limits.memory=null", []),
        ("workerDefaults.resources.limits=null", []),
    ],
)
def test_worker_whose_limit_is_set_or_removed_is_not_listed(
    render_with: Render, sets: str, still_listed: list[str]
) -> None:
    assert list(listed_limits(render_with(CUSTOM_IMAGES, sets).notes)) == still_listed


def test_python_worker_is_listed_only_if_it_runs_the_users_code(render_with: Render) -> None:
    assert listed_limits(render_with().notes) == {}
    assert listed_limits(render_with("consumer.handler=shop:app").notes) == {"consumer": "256Mi"}
    assert listed_limits(render_with("producer.source=shop:orders").notes) == {"producer": "256Mi"}


def test_note_for_12_workers_lists_ten_and_counts_the_rest(render_with: Render) -> None:
    workers = (f"workers.mail-{number}.role=consumer" for number in range(10))

    notes = render_with(CUSTOM_IMAGES, *workers).notes

    assert len(listed_limits(notes)) == 10
    assert "\n  workers.mail-7: 256Mi\n  and 2 more\n" in notes


@pytest.mark.parametrize(
    "program",
    [
        pytest.param(HELM3, id="helm 3", marks=pytest.mark.needs("helm3")),
        pytest.param(HELM4, id="helm 4", marks=pytest.mark.needs("helm4")),
    ],
)
def test_helm_prints_the_note_except_for_a_limit_or_null(program: Program, tmp_path: Path) -> None:
    # `helm template` prints no notes, so a copy of the chart puts them in a manifest.
    chart = shutil.copytree(CHART, tmp_path / "chart")
    template = 'notes: {{ include (print .Template.BasePath "/NOTES.txt") . | toJson }}'
    (chart / "templates/notes.yaml").write_text(template)
    values = tmp_path / "values.yaml"
    values.write_text(
        "producer: {resources: {limits: {memory: 1Gi}}}\n"
        "consumer: {resources: {limits: {memory: null}}}\n"
        "workers: {mails: {role: consumer}}\n"
    )

    printed = Helm(program, tmp_path)(
        *("template", chart, "--kube-version=1.34.0", "--show-only=templates/notes.yaml"),
        *("--values", values, "--set", CUSTOM_IMAGES),
    )

    assert listed_limits(yaml.safe_load(printed)["notes"]) == {"workers.mails": "256Mi"}
