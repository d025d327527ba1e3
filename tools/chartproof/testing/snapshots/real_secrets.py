"""Recognizing a chart that may render what its repository stores encrypted."""

import re

from chartproof.chart.chart import Chart
from chartproof.chart.config.file import environments_of
from chartproof.encryption import find_decrypted

_RENDERED = re.compile(r"(?:^|/)(?:templates/|values\.yaml$)")
"""Matches the files that Helm uses by itself. Only `.Files` gives a template any other file."""
_FILES_OBJECT = re.compile(r"\bFiles\b")


def may_render_real_secrets(chart: Chart) -> bool:
    """Return whether a template may read a file that is stored encrypted, such as values.yaml."""
    if chart.download or not chart.source:
        return False

    names = {local.folder / name: name for local in chart.source.walk() for name in local.files}
    decrypted = find_decrypted([*names])
    if any(_RENDERED.search(names[file]) for file in decrypted):
        return True

    if not (decrypted and {*decrypted} - {*environments_of(chart.path).encrypted()}):
        return False
    rendered = (text for name, text in chart.files.items() if _RENDERED.search(name))
    return any(map(_FILES_OBJECT.search, rendered))
