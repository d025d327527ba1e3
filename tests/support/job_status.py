"""Runs apps/examples/job-status on a real broker and PostgreSQL, with steps that go wrong."""

import json
import shutil
import subprocess
import sys
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from pathlib import Path
from typing import Any
from uuid import uuid4

from devcluster import REPOSITORY
from tests.support import program
from tests.support.broker import Broker
from tests.support.postgres import Postgres
from tests.support.waiting import wait_until
from tests.support.worker_process import WorkerProcess

EXAMPLE = REPOSITORY / "apps/examples/job-status"
FAULTS = {
    "exception": "raise ValueError",
    "reject": "raise Reject('no')",
    "slow": "while not FIXED.exists(): time.sleep(0.02)",
    "hung socket": "ends = socket.socketpair(); ends[0].recv(1)",
    "kill": "os.kill(os.getpid(), 9)",
}
"""What a job can do in its seventh step. The report's year is the position in this table."""
SALES = f"""\
import os, pathlib, socket, time
from rabbitmq_workers import Reject

FIXED = pathlib.Path(__file__).with_name("fixed")

def count_sales(year, month):
    os.write(1, b"month %d\\n" % month)  # One write, so that no log line lands inside this one.
    if month == 7 and not FIXED.exists():
        exec({list(FAULTS.values())}[year])
    return 10 * month
"""
POST = """\
import sys, web
for path in sys.argv[1:]:
    print(web.app.test_client().post(path).text)
"""
DONE = ("done", 100, 780, None)
Row = tuple[object, ...]
"""A job's status, percent, result and error."""


class Reports:
    """A copy of the example in `folder`, with its web app, its workers and its database."""

    def __init__(self, folder: Path, postgres: Postgres, url: str, cleanup: ExitStack) -> None:
        self.postgres = postgres
        self._folder = folder
        self._cleanup = cleanup
        self._environment: dict[str, Any] = {
            "PYTHONPATH": str(folder),
            "MQ_URL": url,
            "DATABASE_URL": postgres.url.replace("postgresql", "postgresql+psycopg"),
        }

    def python(self, *words: str) -> str:
        """Run Python in the example's folder, and return its output."""
        variables = program.environment(**self._environment)
        command = [sys.executable, *words]
        return subprocess.check_output(command, cwd=self._folder, env=variables, text=True)

    def workers(self, *words: str) -> str:
        """Run the `workers` command, and return its output."""
        done = program.run(*words, **self._environment)
        assert done.returncode == 0, done.stdout + done.stderr
        return done.stdout

    def start_worker(self, **options: object) -> WorkerProcess:
        """Start a worker. `options`, such as MQ_POOL, override the task's."""
        queues = json.dumps({"reports": options, "reports.failures": {"MQ_BACKOFF": 0.1}})
        settings = {"health_port": 0, "queues": queues}
        worker = WorkerProcess("run reports:app", settings, None, **self._environment)
        self._cleanup.callback(worker.end)
        return worker

    def start_jobs(self, *faults: str) -> list[str]:
        """Ask the web app for a report with each of these FAULTS, and return the jobs' ids."""
        paths = [f"/reports/{list(FAULTS).index(fault)}" for fault in faults]
        return self.python("-c", POST, *paths).split()

    def cancel(self, job_id: str) -> None:
        """Ask the web app to cancel a job."""
        self.python("-c", POST, f"/jobs/{job_id}/cancel")

    def fix(self) -> None:
        """End all faults."""
        (self._folder / "fixed").touch()

    def read(self, job_id: str) -> Row:
        """Return a job's row."""
        rows = self.postgres.execute("select id, status, percent, result, error from jobs")
        return next(tuple(row[1:]) for row in rows if row[0] == job_id)

    def wait_for(self, job_id: str, expected: Row) -> None:
        """Wait until a job has this row."""
        wait_until(lambda: self.read(job_id) == expected, 180, every_s=0.2)


@contextmanager
def deployed_reports(folder: Path, broker: Broker) -> Iterator[Reports]:
    """Provide the example with its table, and its queues in a new virtual host."""
    code = shutil.copytree(EXAMPLE, folder / "code")
    (code / "sales.py").write_text(SALES)
    (folder / "database").mkdir()
    postgres = Postgres(folder / "database")
    vhost = uuid4().hex

    with ExitStack() as cleanup:
        cleanup.callback(postgres.stop)
        postgres.start()
        broker.add_vhost(vhost)
        cleanup.callback(broker.delete_vhost, vhost)

        reports = Reports(code, postgres, broker.url(vhost=vhost), cleanup)
        reports.python("jobs.py")
        definitions = json.loads(reports.workers("definitions", "reports:app", "--vhost", vhost))
        assert broker.ask("/api/definitions", "POST", definitions) == (204, "")
        yield reports
