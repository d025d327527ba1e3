"""The result of the reconciler's last pass, as the other commands fetch it."""

import json
from contextlib import closing
from dataclasses import dataclass
from http.client import HTTPConnection, HTTPException
from urllib.parse import urlsplit

from admin.common.errors import UnreachableError
from admin.common.findings import PAUSED, REFUSED, WAITING, Finding

PASS_TIMEOUT = 30.0
"""Seconds that a request for the status waits for a pass."""
CONNECT_TIMEOUT = 2.0


@dataclass(frozen=True)
class Status:
    """What one pass found."""

    checksum: str
    """Identifies the revision of the values."""
    findings: list[Finding]

    @property
    def drift(self) -> list[Finding]:
        """The reasons why the broker doesn't match the values."""
        return [finding for finding in self.findings if finding.code in (REFUSED, WAITING)]

    @property
    def is_paused(self) -> bool:
        """Whether the reconciler is paused. The broker may then differ, though `drift` is empty."""
        return any(finding.code == PAUSED for finding in self.findings)


def fetch_status(url: str) -> Status:
    """Ask the reconciler for a pass, and return its result. Raises UnreachableError."""
    with closing(HTTPConnection(urlsplit(url).netloc, timeout=CONNECT_TIMEOUT)) as connection:
        try:
            connection.connect()
            connection.sock.settimeout(PASS_TIMEOUT + CONNECT_TIMEOUT)
            connection.request("GET", "/status")
            body = json.load(connection.getresponse())
            return Status(body["checksum"], [Finding(**fields) for fields in body["findings"]])
        except (OSError, HTTPException, ValueError, KeyError, TypeError) as error:
            raise UnreachableError(f"{url} does not answer: {error}") from None
