"""Hides the caller's shell from the tests: its brokers, clusters, settings and ignored signals."""

import os
import signal
from fnmatch import fnmatchcase
from pathlib import Path

REMOVED = (
    # They lead to somebody's broker, cluster, database or monitoring.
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
    # They change what commands print or write.
    "*COLOR*",
    "COLUMNS",
    "DJANGO_*",
    "GIT_AUTHOR_*",
    "GIT_COMMITTER_*",
    "GIT_CONFIG*",
    "GITHUB_*",
    "SOURCE_DATE_EPOCH",
    "TF_BUILD",
    "TTY_*",
)
"""Patterns of variables. Those of proxies, mirrors and certificates stay: downloads need them."""
FIXED = {
    "DEVCLUSTER_NAME": "tests-unnamed",  # Never the cluster of `make up`.
    "GIT_CONFIG_GLOBAL": str(Path(__file__).with_name("gitconfig")),
    "GIT_CONFIG_SYSTEM": os.devnull,
    "KUBECONFIG": os.devnull,
}
LOOPBACK = "127.0.0.1,localhost"


def isolate() -> None:
    """Give this process and its children the same state, whoever started it."""
    for name in list(os.environ):
        if any(fnmatchcase(name, pattern) for pattern in REMOVED):
            del os.environ[name]
    os.environ.update(FIXED)

    direct = os.environ.get("no_proxy") or os.environ.get("NO_PROXY")
    os.environ["no_proxy"] = os.environ["NO_PROXY"] = ",".join(filter(None, [direct, LOOPBACK]))

    # A script's background job ignores SIGINT, and its children would inherit that.
    signal.signal(signal.SIGINT, signal.default_int_handler)
    os.umask(0o022)
