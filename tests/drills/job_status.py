"""`make drills`: the recipe for a job's status, with the failures that are too slow for CI."""

import time
from collections.abc import Iterator
from pathlib import Path

import pytest

from tests.support.broker import Broker
from tests.support.job_status import DONE, Reports, deployed_reports
from tests.support.waiting import wait_until

pytestmark = [pytest.mark.needs("broker", "packages", "namespaces"), pytest.mark.timeout(900)]


@pytest.fixture
def reports(tmp_path: Path, broker: Broker) -> Iterator[Reports]:
    with deployed_reports(tmp_path, broker) as deployed:
        yield deployed


def assert_done_after_a_redrive(reports: Reports, *job_ids: str) -> None:
    reports.fix()
    assert f"moved {len(job_ids)} " in reports.workers("dead", "redrive", "reports")
    for job_id in job_ids:
        reports.wait_for(job_id, DONE)


@pytest.mark.parametrize("pool", ["threads", "processes"])
def test_job_that_times_out_or_hangs_is_marked_as_failed(reports: Reports, pool: str) -> None:
    reports.start_worker(MQ_POOL=pool, MQ_TIMEOUT=10, MQ_RETRIES=0)
    job_ids = reports.start_jobs("slow", "hung socket")

    for job_id in job_ids:
        reports.wait_for(job_id, ("failed", 50, None, "HandlerTimeout"))
    assert_done_after_a_redrive(reports, *job_ids)


def test_jobs_that_keep_killing_the_worker_are_marked_as_failed(reports: Reports) -> None:
    job_ids = reports.start_jobs("kill", "kill")
    workers = [reports.start_worker()]

    def restart_until_marked() -> bool:
        if workers[-1].ended:
            workers.append(reports.start_worker())
        return all(reports.read(job_id) == ("failed", 50, None, "unknown") for job_id in job_ids)

    wait_until(restart_until_marked, 600, every_s=0.5)
    assert_done_after_a_redrive(reports, *job_ids)


def test_job_that_fails_in_a_database_outage_is_marked_afterwards(reports: Reports) -> None:
    [job_id] = reports.start_jobs("exception")
    reports.postgres.stop()
    reports.start_worker(MQ_BACKOFF=0.1).wait_for("failed", queue="reports.failures")

    reports.postgres.start()

    reports.wait_for(job_id, ("failed", 0, None, "sqlalchemy.exc.OperationalError"))
    assert_done_after_a_redrive(reports, job_id)


def test_jobs_are_done_after_a_database_outage_of_half_a_minute(reports: Reports) -> None:
    reports.fix()
    job_ids = reports.start_jobs(*["exception"] * 20)
    reports.postgres.stop()
    worker = reports.start_worker()
    worker.wait_for("failed")

    time.sleep(30)
    reports.postgres.start()

    assert len(worker.find("dead_lettered")) == 0
    for job_id in job_ids:
        reports.wait_for(job_id, DONE)
