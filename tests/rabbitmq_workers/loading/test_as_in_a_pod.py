"""A project, installed as in a pod, runs on the Python of the pods."""

import json
import os
import subprocess
from pathlib import Path
from typing import TYPE_CHECKING

import pip
import pytest

from devcluster import CHART
from devcluster.engines.node.images import PYTHON, PYTHON_VERSION
from devcluster.host.forward import free_ports
from tests.support.files import write
from tests.support.wheels import index_folder

if TYPE_CHECKING:
    from tests.support.harness import WorkerHarness

pytestmark = [pytest.mark.slow, pytest.mark.needs("broker", "packages")]

JOBS = """\
import asyncio, sys
from concurrent.futures import ProcessPoolExecutor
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

def square(number: int) -> None:
    with ProcessPoolExecutor(1) as pool:
        print("squared:", pool.submit(pow, number, 2).result(), flush=True)
"""


@pytest.fixture(scope="module")
def pod(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """Return a project's root, in which the chart's installer has created `packages`."""
    root = tmp_path_factory.mktemp("pod")
    write(root, {"src/jobs.py": JOBS})

    # conda's Python comes without pip.
    user_packages = root / f"user/lib/python{PYTHON_VERSION}/site-packages"
    user_packages.mkdir(parents=True)
    (user_packages / "pip").symlink_to(Path(pip.__file__).parent)

    script = CHART / "charts/runtime/installer/install.py"
    projects = (index_folder(PYTHON_VERSION) / "simple").iterdir()
    links = " ".join(folder.as_uri() for folder in projects)
    variables = {
        "PYTHONUSERBASE": str(root / "user"),
        "PIP_CONFIG_FILE": os.devnull,
        "PIP_NO_INDEX": "1",
        "PIP_FIND_LINKS": links,
    }
    command = [str(PYTHON.path()), "-I", str(script), str(root / "packages"), "--workers"]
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
    pod: Path, harness: WorkerHarness, handler: str, pool: str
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

    assert f"done on {PYTHON_VERSION}." in printed
    assert [body for _, body in harness.fetch(harness.dead)] == [b'{"action": "hang"}']


@pytest.mark.parametrize("pool", ["threads", "processes"])
def test_handlers_own_process_pool_starts_no_second_worker(pod, harness, pool):
    harness.publish(b"7")
    (port,) = free_ports(1)

    printed = workers(
        pod,
        *("run", "jobs:square", harness.queue),
        MQ_URL=harness.broker.url(),
        MQ_POOL=pool,
        MQ_RETRIES="0",
        MQ_COUNT="1",
        MQ_HEALTH_PORT=str(port),
    )

    assert "squared: 49" in printed
