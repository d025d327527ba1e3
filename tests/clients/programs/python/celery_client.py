"""A Celery task that fails on anything but a number. The guide provides celeryconfig.py.

`produce BODY...` sends a task for each body; "later" has a countdown of an hour.
"""

import sys

from celery import Celery

app = Celery(config_source="celeryconfig")


@app.task(name="handle", autoretry_for=(ValueError,), max_retries=1, default_retry_delay=2)
def handle(body: str) -> None:
    """Print the number."""
    print(f"handled {int(body)}")


if sys.argv[1] == "consume":
    app.worker_main(["worker"])
else:
    for body in sys.argv[2:]:
        handle.apply_async([body], countdown=3600 if body == "later" else None)
