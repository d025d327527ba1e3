"""Sources that rely on what their module sets up at import."""

import asyncio
import decimal
import os
import signal
import sqlite3
import time
from pathlib import Path

import flask

with Path(os.environ["TRIAL_NOTED"]).open("a") as noted:
    noted.write("imported\n")


def time_out(*_):
    raise TimeoutError


decimal.getcontext().rounding = decimal.ROUND_HALF_UP
flask.Flask("shop").app_context().push()
database = sqlite3.connect(":memory:")
signal.signal(signal.SIGALRM, time_out)
signal.signal(signal.SIGTERM, lambda *_: os._exit(0))
loop = asyncio.new_event_loop()
asyncio.set_event_loop(loop)


def rows():
    yield str(round(decimal.Decimal("2.665"), 2))
    yield flask.current_app.name
    yield database.execute("select 'row'").fetchone()[0]
    try:
        signal.setitimer(signal.ITIMER_REAL, 0.01)
        time.sleep(3600)
    except TimeoutError:
        yield "alarm"


async def async_rows():
    assert asyncio.get_running_loop() is loop
    for row in rows():
        yield row
