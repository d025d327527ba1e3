"""The sample producer. `workers produce` publishes what it yields, at MQ_RATE messages a second."""

import os
from collections.abc import Iterator
from itertools import count
from math import ceil

MAX_BATCH = 5000


def greetings() -> Iterator[list[str]]:
    """Yield "Hello World 1!", "Hello World 2!" and so on, forever."""
    # Each yield waits for the broker's confirm, so yield a second's messages at once.
    rate = float(os.environ.get("MQ_RATE") or 1)  # 0 means no limit.
    batch = min(ceil(rate), MAX_BATCH) if rate else MAX_BATCH

    for first in count(1, batch):
        yield [f"Hello World {number}!" for number in range(first, first + batch)]
