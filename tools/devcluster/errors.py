"""The error for failed downloads. The general error classes come from chartproof."""

from chartproof.errors import ChartproofError


class DownloadError(ChartproofError):
    """A failed download, with a one-line message. Finished downloads stay in the cache."""

    def __init__(self, what: str, reason: str) -> None:
        reason = " ".join(reason.split()).rstrip(".")
        super().__init__(
            f"cannot download {what}: {reason}; check the network, and run again to continue"
        )
