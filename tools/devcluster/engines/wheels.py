"""Python packages for pods that can't reach a package index."""

import hashlib
import sys
from pathlib import Path

from chartproof.shell import run
from devcluster import CHART
from devcluster.errors import DownloadError
from devcluster.host.cache import cache_dir, once

PINS = "charts/runtime/installer/requirements.txt"


def download_wheels(python: str, *requirements: str, chart: Path = CHART) -> Path:
    """Return a cached folder with the wheels of the chart's pinned packages and `requirements`.

    `python` is a version such as 3.15. Raises DownloadError.
    """
    # Drop the pins' hashes, or pip would demand a hash for every other requirement too.
    lines = (chart / PINS).read_text().splitlines()
    pins = [line.split()[0] for line in lines if line[:1].isalnum()]
    arguments = [f"--python-version={python}", "--only-binary=:all:", *pins, *requirements]
    key = hashlib.sha256(repr(arguments).encode()).hexdigest()[:12]

    def download(folder: Path) -> None:
        pip = [sys.executable, "-P", "-m", "pip", "--disable-pip-version-check"]
        result = run([*pip, "download", "--dest", folder, *arguments], check=False)
        if result.returncode != 0:
            last_line = result.stderr.strip().rpartition("\n")[2]
            raise DownloadError("the pods' Python packages", last_line)

    return once(cache_dir() / "wheels" / key, download)
