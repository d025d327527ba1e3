"""The lines of MQ_AUDIT, from which a reader can count lost and duplicated messages."""

import json
from collections import defaultdict
from collections.abc import Iterable
from typing import Any

from rabbitmq_workers.headers import AUDIT_ID
from rabbitmq_workers.message import Message
from rabbitmq_workers.telemetry import logs


def write(name: str, **fields: Any) -> None:
    """Write a line to the log's stream, as JSON in every log format."""
    # Bypass logging, which swallows write errors. If this fails, the ack must not be sent.
    output = logs.current_output()
    output.write(json.dumps({"event": name, **fields}) + "\n")
    output.flush()


def write_handled(messages: list[Message]) -> None:
    """Log which messages were handled. `marked` are those that may be duplicates."""
    marked = compress_ids(message for message in messages if message.repeated)
    redelivered = sum(message.redelivered for message in messages)
    write("handled", ranges=compress_ids(messages), marked=marked, redelivered=redelivered)


def compress_ids(messages: Iterable[Message]) -> dict[str, list[list[int]]]:
    """Compress ids of the form `<instance>-<sequence>` into `[first, last]` runs by instance.

    Other ids are left out. A duplicate id appears in two runs.
    """
    sequences: defaultdict[str, list[int]] = defaultdict(list)
    for message in messages:
        instance, _, sequence = str(message.headers.get(AUDIT_ID) or message.id).rpartition("-")
        if instance and sequence.isdecimal():
            sequences[instance].append(int(sequence))
    return {instance: _find_runs(numbers) for instance, numbers in sequences.items()}


def _find_runs(numbers: Iterable[int]) -> list[list[int]]:
    runs: list[list[int]] = []
    for number in sorted(numbers):
        if runs and number == runs[-1][1] + 1:
            runs[-1][1] = number
        else:
            runs.append([number, number])
    return runs
