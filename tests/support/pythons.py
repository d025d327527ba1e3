"""Runs `make test` on a newer Python, in a fresh copy of the project: `make test-python`."""

import argparse
import os
import subprocess
import sys
import tempfile
from pathlib import Path

from chartproof.errors import ChartproofError
from devcluster.host.programs import Program
from tests.support.clones import clone_project
from tests.support.make import INHERITED

RELEASES = {"3.12": "3.12.15", "3.13": "3.13.16", "3.14": "3.14.8", "3.15": "3.15.1"}


def run_tests(version: str) -> int:
    """Return make's exit code. Raises ChartproofError if that Python can't be downloaded."""
    python = Program("python3", "python", RELEASES[version]).path()
    environment = {name: value for name, value in os.environ.items() if name not in INHERITED}

    with tempfile.TemporaryDirectory() as folder:
        clone = clone_project(Path(folder) / "rabbitmq-workers")
        return subprocess.call(["make", "test", f"PYTHON={python}"], cwd=clone, env=environment)


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("version", nargs="?", choices=RELEASES, default=max(RELEASES))
    try:
        sys.exit(run_tests(parser.parse_args().version))
    except ChartproofError as error:
        sys.exit(str(error))
