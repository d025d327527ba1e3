"""Declared and undeclared container ports."""

import re
from typing import Any

from chartproof.chart.rendering.release import Release
from chartproof.kubernetes.texts import text_at, texts
from chartproof.paths import leaves


def format_port(port: dict[str, Any]) -> str:
    """Format a container port: `http 8080`."""
    return " ".join(str(port[key]) for key in ("name", "containerPort") if key in port)


def is_configured(release: Release, port: int, under: str) -> bool:
    """Return whether the configuration suggests that a program listens on `port`.

    The number must appear in a variable, argument or config file, or in a chart value whose path
    contains the lowercase word `under`: "probe" matches `livenessProbe.httpGet.port`.
    """
    number = re.compile(rf"(?<![\d.]){port}(?![\d.])")
    if any(number.search(text_at(*place)) for place in texts(release)):
        return True

    return any(
        str(value) == str(port) and any(under in str(step).lower() for step in path)
        for path, value in leaves(release.all_values)
    )
