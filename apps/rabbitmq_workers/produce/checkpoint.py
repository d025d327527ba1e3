"""The checkpoint that lets a killed producer resume."""

from __future__ import annotations

import logging
import os
from collections.abc import Callable
from pathlib import Path
from typing import IO

from pydantic import ConfigDict, Field, TypeAdapter, ValidationError
from pydantic.dataclasses import dataclass

from rabbitmq_workers.errors import ConfigError
from rabbitmq_workers.telemetry import logs

VARIABLE = "MQ_CHECKPOINT_FILE"
EVERY = 1.0
"""Seconds between writes, unless the reserved numbers run out first."""
LEAST_RESERVE = 16
START_OVER = "delete the file to start over"


@dataclass(frozen=True, config=ConfigDict(strict=True, extra="forbid"))
class Checkpoint:
    """A producer's progress."""

    source: str
    instance: str = Field(min_length=1)
    confirmed: int = Field(ge=0)
    """Every message up to this number is confirmed."""
    reserved: int = Field(ge=0)
    """No message beyond this number was ever sent."""


CHECKPOINT = TypeAdapter(Checkpoint)


def load(path: Path, source: str) -> Checkpoint | None:
    """Load a source's checkpoint, or return None. Raises ConfigError for an invalid file."""
    try:
        progress = CHECKPOINT.validate_json(path.read_bytes())
    except FileNotFoundError:
        return None
    except OSError as error:
        raise _fault(path, f"{error.strerror}") from None
    except ValidationError as error:
        first = error.errors()[0]
        why = f"{'.'.join(map(str, first['loc']))}: {first['msg']}".removeprefix(": ")
        raise _fault(path, f"it is not a checkpoint: {why}; {START_OVER}") from None
    if progress.source != source:
        raise _fault(
            path, f"it is the checkpoint of {progress.source!r}, not of {source!r}; {START_OVER}"
        )
    return progress


def save(path: Path, progress: Checkpoint) -> None:
    """Write the checkpoint atomically and durably. Raises OSError."""
    draft = path.with_name(path.name + ".tmp")
    with draft.open("wb") as file:
        file.write(CHECKPOINT.dump_json(progress))
        file.flush()
        os.fsync(file.fileno())
    draft.replace(path)
    folder = os.open(path.parent, os.O_RDONLY)
    try:
        os.fsync(folder)
    finally:
        os.close(folder)


def lock(path: Path) -> IO[bytes]:
    """Lock the checkpoint until the returned file is closed. Raises ConfigError."""
    try:
        import fcntl
    except ImportError:
        raise _fault(path, "it needs file locks, which this system does not have") from None
    try:
        held = path.with_name(path.name + ".lock").open("ab")
    except OSError as error:
        raise _fault(path, f"{error.strerror}") from None
    try:
        fcntl.flock(held, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except OSError:
        held.close()
        raise _fault(path, "another producer is using it") from None
    return held


class CheckpointWriter:
    """Reserves message numbers before they are sent, and records how many are `confirmed`."""

    def __init__(self, path: Path, progress: Checkpoint, confirmed: Callable[[], int]) -> None:
        self._path = path
        self._progress = progress
        self._confirmed = confirmed
        self._reserved_before = progress.reserved
        self._taken = progress.confirmed
        self._next = 0.0
        self._failed = False

    def room(self, taken: int, now: float) -> int:
        """Return how many messages may follow `taken`; 0 while the checkpoint is unwritable."""
        if taken >= self._progress.reserved and (not self._failed or now >= self._next):
            self._extend(taken, now)
        return max(0, self._progress.reserved - taken)

    def tick(self, taken: int, now: float) -> None:
        """Record progress periodically."""
        if now >= self._next and self._confirmed() != self._progress.confirmed:
            self._extend(taken, now)

    def close(self, taken: int) -> None:
        """Record the end of the run, releasing unused numbers."""
        self._write(taken)

    def _extend(self, taken: int, now: float) -> None:
        """Reserve twice what was sent since the last time, so that the writes stay rare."""
        ahead = max(LEAST_RESERVE, 2 * (taken - self._taken))
        if self._write(taken + ahead):
            self._taken = taken
        self._next = now + EVERY

    def _write(self, reserved: int) -> bool:
        # Keep the previous run's reservation until this run passes it.
        reserved = max(reserved, self._reserved_before)
        progress = Checkpoint(
            self._progress.source, self._progress.instance, self._confirmed(), reserved
        )
        try:
            save(self._path, progress)
        except OSError as error:
            if not self._failed:
                logs.event("checkpoint_unwritten", logging.WARNING, detail=f"{self._path}: {error}")
            self._failed = True
            return False
        self._failed = False
        self._progress = progress
        return True


def _fault(path: Path, why: str) -> ConfigError:
    return ConfigError(f"{VARIABLE}={path}: {why}")
