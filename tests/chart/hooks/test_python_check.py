"""An image with an older Python gets one clear line, before any pod is replaced."""

import sys

import pytest

from chartproof import load_values
from chartproof.shell import run
from devcluster import CHART
from devcluster.host.programs import Program
from tests.chart.support.pods import violations
from tests.chart.support.workers import pod

RUNTIME = CHART / "charts/runtime"
OLDER_TAG = "reconciler.image.tag=3.13-slim"
WITHOUT_RECONCILER = "broker.enabled=false,externalBroker.existingSecret=mine"
WORKER_IMAGE = "workerDefaults.image.repository=shop,workerDefaults.image.tag=v1"
REFUSAL = (
    "The image has Python 3.11, but this chart needs Python 3.15. "
    "Remove reconciler.image.tag and reconciler.image.digest from your values, "
    "or choose an image with Python 3.15.\n"
)


@pytest.fixture
def older_python():
    """Return a Python that is too old for the chart."""
    return Program("python3", "python", "3.11.17").path()


def checks(release):
    return [job for job in release.of_kind("Job") if "python-check" in job.template]


def arguments(release):
    (job,) = checks(release)
    (container,) = job.body["spec"]["template"]["spec"]["containers"]
    return container["command"][1:]


@pytest.mark.parametrize("sets", [OLDER_TAG, f"reconciler.image.digest=sha256:{'0' * 64}"])
def test_chosen_image_is_checked_before_every_other_hook(render, sets):
    release = render(load_values(sets=[sets]))

    (job,) = checks(release)
    spec = job.body["spec"]["template"]["spec"]
    assert job.hook_events == ["pre-install", "pre-upgrade"]
    assert spec["containers"][0]["image"] == pod(release, "reconciler")["containers"][0]["image"]
    assert spec["serviceAccountName"] == "default"
    assert not list(violations(spec))

    jobs = release.of_kind("Job")
    assert min(jobs, key=lambda it: int(it.annotations.get("helm.sh/hook-weight", 0))) == job


def test_check_runs_on_the_workers_nodes_if_only_they_use_the_image(render):
    sets = f"{OLDER_TAG},{WITHOUT_RECONCILER},workerDefaults.nodeSelector.pool=workers"

    (job,) = checks(render(load_values(sets=[sets])))

    assert job.body["spec"]["template"]["spec"]["nodeSelector"] == {"pool": "workers"}


@pytest.mark.parametrize(
    "sets",
    ["global.imageRegistry=mirror.example.com", f"{OLDER_TAG},{WITHOUT_RECONCILER},{WORKER_IMAGE}"],
    ids=["default tag", "unused image"],
)
def test_default_or_unused_image_costs_no_hook(render, sets):
    assert checks(render(load_values(sets=[sets]))) == []


def test_hook_passes_silently_on_the_required_python(render):
    done = run([sys.executable, *arguments(render(load_values(sets=[OLDER_TAG])))])
    assert done.stdout + done.stderr == ""


@pytest.mark.needs("packages")
def test_hook_refuses_an_older_python_in_one_line(render, older_python):
    done = run([older_python, *arguments(render(load_values(sets=[OLDER_TAG])))], check=False)
    assert (done.returncode, done.stderr) == (1, REFUSAL)


@pytest.mark.needs("packages")
def test_reconciler_that_no_hook_has_checked_prints_the_same_line(older_python):
    done = run([older_python, "-B", "-m", "admin", "reconcile"], cwd=RUNTIME, check=False)
    assert (done.returncode, done.stderr) == (1, REFUSAL)
