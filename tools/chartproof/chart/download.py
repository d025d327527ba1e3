"""Downloads with a memory limit, because Helm reads each response whole, however large."""

import os
import pickle
import resource
import subprocess
import sys
from collections.abc import Callable

from chartproof.chart.helm_sdk import SdkError

ARCHIVE_MIB = 512
INDEX_MIB = 2048
"""Parsing a repository's index.yaml takes many times its size."""


def download(fetch: Callable[[], None], limit_mib: int) -> None:
    """Call a picklable function in a child process; on Linux, limit its memory. Raises SdkError."""
    done = subprocess.run(
        [sys.executable, "-P", "-m", __name__],
        input=pickle.dumps((fetch, limit_mib)),  # not as arguments: it may hold a password
        # Thread stacks and garbage count towards the limit.
        env=os.environ | {"GOMAXPROCS": "2", "GOGC": "100"},
        capture_output=True,
        check=False,
    )
    if done.returncode:
        crashed = f"the download crashed, probably on reaching its memory limit of {limit_mib} MiB"
        raise SdkError(done.stdout.decode(errors="replace") or crashed)


def _main() -> None:
    fetch, limit_mib = pickle.load(sys.stdin.buffer)  # noqa: S301 - from `download`
    if sys.platform == "linux":
        resource.setrlimit(resource.RLIMIT_DATA, (limit_mib << 20,) * 2)
        resource.setrlimit(resource.RLIMIT_CORE, (0, 0))
    try:
        fetch()
    except SdkError as error:
        sys.stdout.write(str(error))
        sys.exit(1)


if __name__ == "__main__":
    _main()
