"""Helm actions on a cluster, through the SDK.

This is separate from `chart.helm_sdk`, which silences stderr during its short calls. An install
takes minutes while other threads print, and must be cancellable.
"""

from __future__ import annotations

import os
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass
from typing import Any

from setproctitle import setproctitle

from chartproof.cluster.engine import Cluster
from chartproof.errors import ChartproofError

WAIT = "watcher"


def apply_as_helm() -> None:
    """Use the field manager "helm", so that the Helm 4 CLI can upgrade what we install.

    The SDK takes it from the process name, once. Call this before loading a chart.
    """
    # Keep setproctitle from overwriting the original environment, which Go reads.
    os.environ["SPT_NOENV"] = "1"
    setproctitle("chartproof/helm")
    del os.environ["SPT_NOENV"]


@dataclass(frozen=True)
class Target:
    """Where a release lives."""

    cluster: Cluster
    namespace: str
    release: str


@dataclass(frozen=True)
class Revision:
    """One state of a release in Helm's history."""

    number: int
    status: str

    @property
    def pending(self) -> bool:
        """Whether an action on this revision never finished."""
        return self.status.startswith("pending-") or self.status == "uninstalling"


class HelmError(ChartproofError):
    """A failed action, with Helm's message."""


class Helm:
    """Helm actions on one release. Use it as a context manager."""

    def __init__(self, target: Target) -> None:
        import helm_python

        self.target = target
        self._context = helm_python.HelmContext()
        self._config = helm_python.Config(
            kubeconfig_path=target.cluster.kubeconfig,
            kube_context=target.cluster.context,
            namespace=target.namespace,
        )

    def __enter__(self) -> Helm:
        return self

    def __exit__(self, *_: object) -> None:
        self._config.close()
        self._context.close()

    def cancel(self) -> None:
        """Fail the running install or upgrade. Safe to call from any thread."""
        self._context.cancel()

    def history(self) -> list[Revision]:
        """Return the revisions, oldest first, or [] if the release doesn't exist."""
        import helm_python

        with _explained():
            try:
                found = self._config.history(self.target.release)
            except helm_python.HelmNotFoundError:
                return []
        return [Revision(revision["revision"], revision["status"]) for revision in found]

    def roll_out(
        self, archive: bytes, values: Mapping[str, Any], timeout_s: int, *, is_new: bool
    ) -> str:
        """Install or upgrade the release, wait until all of it is ready, and return its notes."""
        import helm_python

        act: Callable[..., dict[str, Any]] = self._config.install
        options: dict[str, Any] = {}
        if not is_new:
            act, options = self._config.upgrade, {"max_history": 5, "reset_values": True}
        with _explained(), helm_python.Chart.load_archive(archive) as chart:
            summary = act(
                chart,
                self.target.release,
                dict(values),
                context=self._context,
                namespace=self.target.namespace,
                timeout=timeout_s,
                wait=WAIT,
                **options,
            )
        return summary.get("notes") or ""

    def rollback(self, revision: int) -> None:
        """Roll back to a revision without waiting."""
        with _explained():
            self._config.rollback(self.target.release, version=revision)

    def uninstall(self, timeout_s: int) -> None:
        """Uninstall the release, if it exists, and wait until its objects are gone."""
        with _explained():
            self._config.uninstall(
                self.target.release, ignore_not_found=True, wait=WAIT, timeout=timeout_s
            )

    def test(self, timeout_s: int) -> None:
        """Run the chart's tests. Raises HelmError."""
        with _explained():
            self._config.test(self.target.release, timeout=timeout_s)


@contextmanager
def _explained() -> Iterator[None]:
    import helm_python

    try:
        yield
    except helm_python.HelmError as error:
        raise HelmError(str(error)) from error
