"""Objects and notes contain no Go placeholders for missing values.

`<nil>`, `%!s(<nil>)` and, in an encoded Secret, `<no value>` are valid YAML, so the object installs
with a broken name, image or address. The rule decodes Secret data before checking it.
"""

from __future__ import annotations

import re
from collections.abc import Iterator

from chartproof.chart.release import Release
from chartproof.kubernetes.texts import text_at
from chartproof.lint.findings import Finding
from chartproof.paths import leaves

_LEFTOVER = re.compile(r"%!\w?\((?:[^()]|\([^()]*\))*\)|<no value>|<nil>")


def check(release: Release) -> Iterator[Finding]:
    """Find what Go printed in place of a value, in fields, keys and notes."""
    for manifest in release.manifests:
        if manifest.kind != "Secret" and not _LEFTOVER.search(manifest.text):
            continue
        for path, _ in leaves(manifest.body):
            for text in (text_at(manifest, path), *path[-1:]):
                if leftover := _LEFTOVER.search(str(text)):
                    yield Finding.at(manifest, path, _message(leftover))
    for line, text in enumerate(release.notes.splitlines(), 1):
        if leftover := _LEFTOVER.search(text):
            yield Finding(
                f"{_message(leftover)} in line {line} of the notes",
                template=str(release.chart.path / "templates" / "NOTES.txt"),
            )


def _message(leftover: re.Match[str]) -> str:
    return f"{leftover[0]} stands where a value is missing or of another type"
