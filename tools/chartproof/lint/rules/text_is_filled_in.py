"""Objects and notes contain no Go placeholders for missing values.

`<nil>`, `%!s(<nil>)` and, in an encoded Secret, `<no value>` are valid YAML, so the object installs
with a broken name, image or address. The rule decodes Secret data before checking it.

It also warns if a whole number from the values appears in a string as `1e+06`. Helm reads numbers
in values files as floats, so pipe large ones through `int64`.
"""

import re
from collections.abc import Iterator

from chartproof.chart.rendering.release import Release
from chartproof.kubernetes.texts import text_at
from chartproof.lint.findings import Finding, Severity
from chartproof.paths import leaves

SEVERITIES = (Severity.ERROR, Severity.WARNING)

_EXPONENT = re.compile(r"\d(?:\.\d+)?e\+\d\d")
_PLACEHOLDER = re.compile(r"%!\w?\((?:[^()]|\([^()]*\))*\)|<no value>|<nil>")
_SUSPECT = re.compile(rf"{_PLACEHOLDER.pattern}|e\+")


def check(release: Release) -> Iterator[Finding]:
    """Find Go placeholders in fields, keys and notes."""
    for manifest in release.manifests:
        if manifest.kind != "Secret" and not _SUSPECT.search(manifest.text):
            continue
        for path, _ in leaves(manifest.body):
            if path[:1] == ("binaryData",):
                continue  # Long base64 text can contain something like 2e+06 by chance.
            for text in (text_at(manifest, path), *path[-1:]):
                if placeholder := _PLACEHOLDER.search(str(text)):
                    yield Finding.at(manifest, path, _message(placeholder))
            for number in _EXPONENT.findall(text_at(manifest, path)):
                if any(value == float(number) for _, value in leaves(release.all_values)):
                    message = "a number from the values is printed like 1e+06: add `| int64`"
                    yield Finding.at(manifest, path, message, severity=Severity.WARNING)

    for line, text in enumerate(release.notes.splitlines(), 1):
        if placeholder := _PLACEHOLDER.search(text):
            yield Finding(
                f"{_message(placeholder)} in line {line} of the notes",
                template=str(release.chart.path / "templates" / "NOTES.txt"),
            )


def _message(placeholder: re.Match[str]) -> str:
    return f"{placeholder[0]} was printed for a missing or mistyped value"
