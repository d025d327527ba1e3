"""How messages that wait in a delay queue are moved and restored."""

from __future__ import annotations

from rabbitmq_workers.delays import SHORTEST, delay_queue_name, find_owner


def arrival_queue(name: str) -> str:
    """Return where a copy of one of this queue's messages has to go.

    In a long delay queue, a copy would start its wait again, and be hours late. From the shortest
    it soon reaches a worker, which sends it back for the time that is left.
    """
    owner = find_owner(name)
    return delay_queue_name(owner, SHORTEST) if owner else name
