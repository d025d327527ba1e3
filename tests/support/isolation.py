"""Hides the caller's shell from the tests: its brokers, clusters, settings and ignored signals."""

import os
import signal
from fnmatch import fnmatchcase
from pathlib import Path

REMOVED = (
    # These could point the tests at a real broker, cluster, database or monitoring service.
    "MQ_*",
    "RABBITMQ_*",
    "HELM_*",
    "KUBERNETES_SERVICE_*",
    "PG*",
    "OTEL_*",
    "SENTRY_*",
    # Git sets these for its hooks.
    "GIT_*DIR",
    "GIT_INDEX_FILE",
    "GIT_WORK_TREE",
    # These change what commands print or write.
    "*COLOR*",
    "COLUMNS",
    "DJANGO_*",
    "GIT_AUTHOR_*",
    "GIT_COMMITTER_*",
    "GIT_CONFIG*",
    "GITHUB_*",
    "ONLY",
    "SOURCE_DATE_EPOCH",
    "TF_BUILD",
    "TTY_*",
)
"""The variables to remove. Proxy, mirror and certificate settings stay, for downloads."""
FIXED = {
    "DEVCLUSTER_NAME": "tests-unnamed",  # Keeps tests away from the cluster of `make up`.
    "GIT_CONFIG_GLOBAL": str(Path(__file__).with_name("gitconfig")),
    "GIT_CONFIG_SYSTEM": os.devnull,
    "KUBECONFIG": os.devnull,
}
LOOPBACK = "127.0.0.1,localhost"


def isolate() -> None:
    """Reset the environment, SIGINT and the umask, for this process and its children."""
    for name in list(os.environ):
        if any(fnmatchcase(name, pattern) for pattern in REMOVED):
            del os.environ[name]
    os.environ.update(FIXED)

    direct = os.environ.get("no_proxy") or os.environ.get("NO_PROXY")
    os.environ["no_proxy"] = os.environ["NO_PROXY"] = ",".join(filter(None, [direct, LOOPBACK]))

    # When a shell script starts pytest in the background, SIGINT is ignored. Child processes would
    # inherit that, and tests couldn't interrupt them.
    signal.signal(signal.SIGINT, signal.default_int_handler)
    os.umask(0o022)
