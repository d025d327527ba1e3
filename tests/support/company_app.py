"""The app of company.py: 60 handlers on 30 queues, and 12 periodic jobs on one more."""

import logging
from itertools import product

from rabbitmq_workers import App, Message

SUBJECTS = ("invoice", "payment", "shipment", "customer", "refund")
TEAMS = ("orders", "billing", "notifications")
QUEUES = [".".join(words) for words in product(TEAMS, SUBJECTS, ("created", "cancelled"))]
JOBS_QUEUE = "orders.reminders"
JOBS = [
    f"send_{period}_{subject}_reminders"
    for period, subject in product(("daily", "weekly", "monthly"), SUBJECTS[:4])
]


def record(message: Message) -> None:
    logging.getLogger("company").info("recorded", extra={"text": message.body.decode()})


def fail() -> None:
    raise RuntimeError("an unknown type")


app = App()
for queue in QUEUES:
    app.consumer(queue, type="Event")(record)
    app.consumer(queue, type="*", retries=1, backoff=[1])(fail)
for job in JOBS:
    app.periodic("0 3 * * *", queue=JOBS_QUEUE, name=job)(lambda: None)
