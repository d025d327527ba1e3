"""The guide's advice for long jobs keeps quick ones from waiting behind them. On a real broker."""

import re

import pytest

from tests.rabbitmq_workers.consume.conftest import AppHarness
from tests.support.guide import read_page, section

pytestmark = pytest.mark.needs("broker")

ADVICE = section(read_page("guides/workers/handlers.md"), "Long jobs")
[AS_PRINTED] = re.findall(r'@app.consumer\("reports", (.*)\)', ADVICE)
REPORTS = """
    app = App()

    @app.consumer(FIRST, {options})
    def render(job: str) -> None:
        say(job)
        if job == "long":
            time.sleep(600)
"""


@pytest.mark.parametrize(
    ("options", "long_jobs"),
    [(AS_PRINTED, 1), ("concurrency=2, prefetch=2", 2), ("concurrency=20, prefetch=20", 19)],
    ids=["as printed", "all slots are busy", "acks are batched"],
)
def test_quick_jobs_do_not_wait_behind_long_ones(
    shop: AppHarness, options: str, long_jobs: int
) -> None:
    source = REPORTS.format(options=options)
    busy = shop.run(source)
    shop.first.publish(b"first")  # A worker's first message doesn't count towards its prefetch.
    busy.wait_for("first")

    shop.first.publish(*[b"long"] * long_jobs)
    busy.until(lambda: len(busy.find("long")) == long_jobs, "all long jobs")
    idle = shop.run(source)
    idle.wait_for("connected")

    shop.first.publish(*[b"quick"] * 8)
    idle.until(lambda: len(busy.find("quick") + idle.find("quick")) == 8, "all quick jobs")
