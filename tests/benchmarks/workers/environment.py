"""Installs the competing libraries into a cached virtual environment."""

from pathlib import Path

from tests.support.environments import python_with

LIBRARIES = ("celery", "dramatiq", "faststream[rabbit]", "pika", "taskiq", "taskiq-aio-pika")


def python() -> Path:
    """Return the Python that has the other libraries, installed at the first call."""
    return python_with(*LIBRARIES)
