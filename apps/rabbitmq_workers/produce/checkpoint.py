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
WRITE_INTERVAL = 1.0
"""Seconds between writes, unless the reserved numbers run out first."""
MIN_RESERVE = 16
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
        raise _config_error(path, f"{error.strerror}") from None
    except ValidationError as error:
        first = error.errors()[0]
        field = ".".join(map(str, first["loc"]))
        reason = f"{field}: {first['msg']}" if field else first["msg"]
        raise _config_error(path, f"it is not a checkpoint: {reason}; {START_OVER}") from None

    if progress.source != source:
        raise _config_error(
            path, f"it is the checkpoint of {progress.source!r}, not of {source!r}; {START_OVER}"
        )
    return progress


def save(path: Path, progress: Checkpoint) -> None:
    """Write the checkpoint atomically and durably. Raises OSError."""
    temporary = path.with_name(path.name + ".tmp")
    with temporary.open("wb") as file:
        file.write(CHECKPOINT.dump_json(progress))
        file.flush()
        os.fsync(file.fileno())
    temporary.replace(path)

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
        raise _config_error(path, "it needs file locks, which this system does not have") from None

    try:
        lock_file = path.with_name(path.name + ".lock").open("ab")
    except OSError as error:
        raise _config_error(path, f"{error.strerror}") from None

    try:
        fcntl.flock(lock_file, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except OSError:
        lock_file.close()
        raise _config_error(path, "another producer is using it") from None
    return lock_file


class CheckpointWriter:
    """Reserves message numbers before they are sent, and records how many are `confirmed`."""

    def __init__(self, path: Path, progress: Checkpoint, confirmed: Callable[[], int]) -> None:
        self._path = path
        self._progress = progress
        self._confirmed = confirmed
        self._reserved_before = progress.reserved
        self._taken = progress.confirmed
        self._next_write_at = 0.0
        self._is_unwritable = False

    def room(self, taken: int, now: float) -> int:
        """Return how many messages may follow `taken`; 0 while the checkpoint is unwritable."""
        may_write = not self._is_unwritable or now >= self._next_write_at
        if taken >= self._progress.reserved and may_write:
            self._extend(taken, now)
        return max(0, self._progress.reserved - taken)

    def tick(self, taken: int, now: float) -> None:
        """Record progress periodically."""
        if now >= self._next_write_at and self._confirmed() != self._progress.confirmed:
            self._extend(taken, now)

    def close(self, taken: int) -> None:
        """Record the end of the run, releasing unused numbers."""
        self._write(taken)

    def _extend(self, taken: int, now: float) -> None:
        """Reserve twice what was sent since the last time, so that the writes stay rare."""
        ahead = max(MIN_RESERVE, 2 * (taken - self._taken))
        if self._write(taken + ahead):
            self._taken = taken
        self._next_write_at = now + WRITE_INTERVAL

    def _write(self, reserved: int) -> bool:
        # Keep the previous run's reservation until this run passes it.
        reserved = max(reserved, self._reserved_before)
        progress = Checkpoint(
            self._progress.source, self._progress.instance, self._confirmed(), reserved
        )

        try:
            save(self._path, progress)
        except OSError as error:
            if not self._is_unwritable:
                logs.event("checkpoint_unwritten", logging.WARNING, detail=f"{self._path}: {error}")
            self._is_unwritable = True
            return False

        self._is_unwritable = False
        self._progress = progress
        return True


def _config_error(path: Path, reason: str) -> ConfigError:
    return ConfigError(f"{VARIABLE}={path}: {reason}")
