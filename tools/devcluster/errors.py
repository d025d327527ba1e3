"""Errors of devcluster. All others are chartproof's."""

from chartproof.errors import ChartproofError


class DownloadError(ChartproofError):
    """A failed download, in one line. What did arrive stays in the cache."""

    def __init__(self, what: str, reason: str) -> None:
        reason = " ".join(reason.split()).rstrip(".")
        super().__init__(
            f"cannot download {what}: {reason}; check the network, and run again to continue"
        )
