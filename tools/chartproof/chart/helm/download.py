"""Runs a download in a process that has a memory limit and none of Helm's plugins.

The limit is needed because Helm reads each response whole, however large.
"""

import os
import re
import resource
import sys
from collections.abc import Callable
from contextlib import closing
from functools import partial
from subprocess import CalledProcessError

from chartproof.chart.helm.helm_sdk import SdkError
from chartproof.isolation import Child
from chartproof.shell import trusted_path

ARCHIVE_MIB = 512
INDEX_MIB = 2048
"""Higher than for an archive: parsing index.yaml takes many times the file's size in memory."""

_GO_SETTINGS = {"GOMAXPROCS": "2", "GOGC": "100"}
"""Limit Go's threads and keep its garbage collector on: stacks and garbage count as memory too."""
_NO_PLUGINS = {"HELM_PLUGINS": os.devnull}
"""A chart or an index chooses a plugin by a URL's scheme. With helm-git, that can run its code."""
_UNKNOWN_SCHEME = re.compile(r'could not find protocol handler for: \w|scheme ".+" not supported')


def download(fetch: Callable[[], object], limit_mib: int) -> None:
    """Call a picklable function in a child process; on Linux, limit its memory. Raises SdkError."""
    variables = {**_GO_SETTINGS, **_NO_PLUGINS, "PATH": trusted_path()}
    try:
        with closing(Child(variables)) as child:
            error = child.call(partial(_fetch_within_limit, fetch, limit_mib))
    except CalledProcessError as crash:
        raise SdkError(
            f"the download crashed, probably on reaching its memory limit of {limit_mib} MiB"
        ) from crash

    if error:
        raise SdkError(str(error))


def needs_plugin(reason: str) -> bool:
    """Return whether a download's error is about a plugin's scheme, such as s3://."""
    return _UNKNOWN_SCHEME.search(reason) is not None


def _fetch_within_limit(fetch: Callable[[], object], limit_mib: int) -> None:
    if sys.platform == "linux":
        limit = limit_mib << 20
        resource.setrlimit(resource.RLIMIT_DATA, (limit, limit))
        resource.setrlimit(resource.RLIMIT_CORE, (0, 0))
    fetch()
