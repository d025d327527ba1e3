"""The recipe of docs/guides/workers/long-jobs.md. tests/drills/job_status.py has the slow cases."""

import re
import subprocess
import sys
from pathlib import Path

import pytest

from tests.support import program
from tests.support.broker import Broker
from tests.support.guide import read_page
from tests.support.job_status import DONE, EXAMPLE, deployed_reports

WAIT = """\
import threading, jobs, web
jobs.table.create(jobs.engine)
job_id = jobs.create()
print(jobs.wait(job_id, seconds=0.1)["status"])

threading.Timer(0.3, jobs.update, [job_id], {"status": "done"}).start()
print(web.app.test_client().get(f"/jobs/{job_id}/wait").json["status"])
print(jobs.wait(job_id, seconds=3600)["status"], jobs.wait("unknown", seconds=3600))
"""

WITHOUT_A_ROW = """\
import jobs, reports
from rabbitmq_workers.testing import MemoryBroker
jobs.table.create(jobs.engine)
cancelled = jobs.create()
jobs.update(cancelled, status="cancelled")

with MemoryBroker(reports.app, raise_errors=False) as broker:
    reports.build_report.send(2025)
    reports.build_report.using(id=cancelled).send(2025)
print([job.acked for job in broker.consumed("reports").results])
"""


def test_page_quotes_the_files_of_the_example() -> None:
    quotes = re.findall(r"(?s)```python\n(.*?)```", read_page("guides/workers/long-jobs.md"))

    for quote, name in zip(quotes, ("jobs.py", "reports.py", "web.py"), strict=True):
        assert quote in (EXAMPLE / name).read_text()


@pytest.mark.slow
def test_wait_returns_once_the_job_has_ended_or_the_time_is_up(tmp_path: Path) -> None:
    variables = program.environment(PYTHONPATH=EXAMPLE)
    command = [sys.executable, "-B", "-c", WAIT]

    printed = subprocess.check_output(command, cwd=tmp_path, env=variables, text=True, timeout=60)

    assert printed.split() == ["waiting", "done", "done", "None"]


@pytest.mark.slow
def test_job_without_a_row_fails_unlike_a_cancelled_job(tmp_path: Path) -> None:
    variables = program.environment(PYTHONPATH=EXAMPLE)
    command = [sys.executable, "-B", "-c", WITHOUT_A_ROW]

    printed = subprocess.check_output(command, cwd=tmp_path, env=variables, text=True, timeout=60)

    assert printed == "[False, True]\n"


@pytest.mark.slow
@pytest.mark.needs("broker", "packages", "namespaces")
def test_failed_jobs_are_done_after_a_redrive_and_a_cancelled_job_stops_at_its_next_step(
    tmp_path: Path, broker: Broker
) -> None:
    with deployed_reports(tmp_path, broker) as reports:
        worker = reports.start_worker(MQ_POOL="processes", MQ_RETRIES=0)
        raised, rejected, killed, slow = reports.start_jobs("exception", "reject", "kill", "slow")
        reports.wait_for(raised, ("failed", 50, None, "ValueError"))
        reports.wait_for(rejected, ("failed", 50, None, "Reject"))
        reports.wait_for(killed, ("failed", 50, None, "ProcessCrashError"))
        reports.wait_for(slow, ("running", 50, None, None))

        reports.cancel(slow)
        reports.fix()
        assert "moved 3" in reports.workers("dead", "redrive", "reports")
        for job_id in (raised, rejected, killed):
            reports.wait_for(job_id, DONE)

        assert worker.stop() == 0
        assert reports.read(slow) == ("cancelled", 50, None, None)
        assert len(worker.find("not JSON", line="month 8")) == 3
