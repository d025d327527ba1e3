"""A project, installed as in a pod, runs on Python 3.12 to 3.15."""

import json
import os
import subprocess
from pathlib import Path
from typing import TYPE_CHECKING

import pip
import pytest

from devcluster import CHART
from devcluster.host.programs import Program
from tests.support.files import write
from tests.support.pythons import RELEASES
from tests.support.wheels import index_folder

if TYPE_CHECKING:
    from tests.support.harness import WorkerHarness

pytestmark = [pytest.mark.slow, pytest.mark.needs("broker", "packages")]

JOBS = """\
import asyncio, sys
from dataclasses import dataclass

@dataclass
class Job:
    action: str

def work(job: Job) -> None:
    while job.action == "hang":
        pass
    print("done on %d.%d." % sys.version_info[:2], flush=True)

async def work_async(job: Job) -> None:
    if job.action == "hang":
        await asyncio.Event().wait()
    work(job)
"""
IN_CI = ("3.13", max(RELEASES))
"""The Python of the chart's default image, and the newest."""
VERSIONS = [
    pytest.param(version, marks=[] if version in IN_CI else pytest.mark.extended)
    for version in RELEASES
]


@pytest.fixture(scope="module", params=VERSIONS)
def python(request: pytest.FixtureRequest) -> str:
    return str(request.param)


@pytest.fixture(scope="module")
def pod(python: str, tmp_path_factory: pytest.TempPathFactory) -> Path:
    """Return a project's root, in which the chart's installer has created `packages`."""
    root = tmp_path_factory.mktemp("pod")
    write(root, {"src/jobs.py": JOBS})

    # conda's Python comes without pip.
    user_packages = root / f"user/lib/python{python}/site-packages"
    user_packages.mkdir(parents=True)
    (user_packages / "pip").symlink_to(Path(pip.__file__).parent)

    interpreter = Program("python3", "python", RELEASES[python]).path()
    script = CHART / "charts/runtime/installer/install.py"
    links = " ".join(folder.as_uri() for folder in (index_folder(python) / "simple").iterdir())
    variables = {
        "PYTHONUSERBASE": str(root / "user"),
        "PIP_CONFIG_FILE": os.devnull,
        "PIP_NO_INDEX": "1",
        "PIP_FIND_LINKS": links,
    }
    command = [str(interpreter), "-I", str(script), str(root / "packages"), "--workers"]
    subprocess.run(command, env=variables, check=True)
    return root


def workers(pod: Path, *words: str, **variables: str) -> str:
    done = subprocess.run(
        [pod / "packages/bin/workers", *words],
        cwd=pod,
        env={"PYTHONWARNINGS": "error::DeprecationWarning", **variables},
        capture_output=True,
        text=True,
        timeout=60,
        check=False,
    )
    assert (done.returncode, done.stderr) == (0, ""), done.stdout
    return done.stdout


@pytest.mark.parametrize(
    ("handler", "pool"), [("work", "threads"), ("work", "processes"), ("work_async", "threads")]
)
def test_worker_handles_one_message_and_interrupts_another(
    python: str, pod: Path, harness: WorkerHarness, handler: str, pool: str
) -> None:
    harness.publish(*(json.dumps({"action": action}).encode() for action in ("hang", "finish")))

    printed = workers(
        pod,
        *("run", f"jobs:{handler}", harness.queue),
        MQ_URL=harness.broker.url(),
        MQ_POOL=pool,
        MQ_TIMEOUT="0.5",
        MQ_RETRIES="0",
        MQ_COUNT="1",
        MQ_HEALTH_PORT="0",
    )

    assert f"done on {python}." in printed
    assert [body for _, body in harness.fetch(harness.dead)] == [b'{"action": "hang"}']
