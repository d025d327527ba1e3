from typing import Any

import jobs
from flask import Flask, abort
from reports import build_report

from rabbitmq_workers import PublishError

app = Flask(__name__)


@app.post("/reports/<int:year>")
def start(year: int) -> tuple[str, int]:
    job_id = jobs.create()
    try:
        build_report.using(id=job_id).send(year)
    except PublishError:
        jobs.update(job_id, status="cancelled")  # Otherwise the job could wait forever.
        abort(503)
    return job_id, 202


@app.get("/jobs/<job_id>")
def show(job_id: str) -> dict[str, Any]:
    return jobs.read(job_id) or abort(404)


@app.get("/jobs/<job_id>/wait")
def wait(job_id: str) -> dict[str, Any]:
    return jobs.wait(job_id, seconds=5) or abort(404)


@app.post("/jobs/<job_id>/cancel")
def cancel(job_id: str) -> dict[str, Any]:
    jobs.update(job_id, status="cancelled")
    return show(job_id)
