"""The other libraries, installed once into the cache."""

from __future__ import annotations

import hashlib
import sys
import venv
from pathlib import Path

from chartproof.shell import run
from devcluster.host.cache import cache_dir, once

LIBRARIES = (
    "celery==5.7.0",
    "dramatiq[rabbitmq]==2.2.1",
    "faststream[rabbit]==0.7.8",
    "pika==1.5.2",
    "taskiq-aio-pika==0.6.1",
    "taskiq==0.13.0",
)


def python() -> Path:
    """Return the Python that has the other libraries, installed at the first call."""
    digest = hashlib.sha256("\n".join((sys.version, *LIBRARIES)).encode()).hexdigest()[:12]

    def make(part: Path) -> None:
        venv.create(part, with_pip=True, symlinks=True)
        run([part / "bin/python", "-m", "pip", "install", "--quiet", *LIBRARIES])

    return once(cache_dir() / "benchmarks" / f"python-{digest}", make) / "bin/python"
