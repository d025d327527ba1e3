import csv
import json
import sqlite3
import threading
from collections.abc import Iterator
from pathlib import Path

from rabbitmq_workers import App, Message, Publishing

TABLE = "create table if not exists orders (id integer primary key, customer text, cents integer)"
INSERT = "insert into orders values (:id, :customer, :cents) on conflict (id) do nothing"

app = App()

# Handlers run in threads, and each thread needs its own connection.
local = threading.local()


def read() -> Iterator[Publishing]:
    with Path("orders.csv").open(newline="") as file:
        for row in csv.DictReader(file):
            yield Publishing(json.dumps(row), id=f"order-{row['id']}")


@app.consumer("imports", concurrency=4)
def store(message: Message) -> None:
    if not hasattr(local, "database"):
        local.database = sqlite3.connect("orders.db")
    with local.database as database:  # commits before the message is acknowledged
        database.execute(TABLE)
        is_new = database.execute(INSERT, json.loads(message.body)).rowcount
    print(f"{'stored' if is_new else 'skipped'} {message.id}")
