import os
import time
from typing import Any
from uuid import uuid4

import sqlalchemy as sa

# NullPool connects for each query, so no connection goes stale while a job works.
engine = sa.create_engine(os.getenv("DATABASE_URL", "sqlite:///jobs.db"), poolclass=sa.NullPool)

table = sa.Table(
    "jobs",
    sa.MetaData(),
    sa.Column("id", sa.Text, primary_key=True),
    sa.Column("status", sa.Text, default="waiting"),
    sa.Column("percent", sa.Integer, default=0),
    sa.Column("result", sa.JSON),
    sa.Column("error", sa.Text),
)


def create() -> str:
    """Add a waiting job, and return its id."""
    job_id = str(uuid4())
    with engine.begin() as database:
        database.execute(table.insert().values(id=job_id))
    return job_id


def read(job_id: str) -> dict[str, Any] | None:
    with engine.begin() as database:
        row = database.execute(table.select().where(table.c.id == job_id)).mappings().first()
    return dict(row) if row else None


def wait(job_id: str, seconds: float) -> dict[str, Any] | None:
    """Return a job's row as soon as the job has ended, or else after `seconds`."""
    deadline = time.monotonic() + seconds
    while (job := read(job_id)) and job["status"] in ("waiting", "running"):
        if time.monotonic() >= deadline:
            break
        time.sleep(0.2)
    return job


def update(job_id: str | None, **columns: object) -> bool:
    """Change a job. Returns False, and changes nothing, if it is done, cancelled or unknown."""
    is_open = table.c.status.not_in(["done", "cancelled"])
    change = table.update().where(table.c.id == job_id, is_open).values(columns)
    with engine.begin() as database:
        return database.execute(change).rowcount == 1


if __name__ == "__main__":
    table.create(engine, checkfirst=True)
