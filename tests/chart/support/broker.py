"""Reads the broker's settings from a rendered release."""

import re

from chartproof import Release


def configuration(release: Release) -> dict[str, str]:
    """Return the settings in the broker's conf.d. Later files override earlier ones."""
    files = release.get("ConfigMap", "broker").body["data"]
    text = "\n".join(files[name] for name in sorted(files) if name.endswith(".conf"))
    return dict(re.findall(r"^([\w.]+) = (.*)$", text, re.MULTILINE))
