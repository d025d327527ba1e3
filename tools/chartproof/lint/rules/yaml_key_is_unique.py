"""Values files, Chart.yaml and rendered templates have no duplicate keys.

Helm silently uses the last one, so editing the first has no effect. Other tools, such as Flux,
reject the object at install time. Because Helm installs the chart, this is a warning.
"""

from collections.abc import Iterator
from functools import lru_cache
from pathlib import Path

from chartproof.chart.rendering.release import Release
from chartproof.errors import Place
from chartproof.lint.findings import Finding, Severity
from chartproof.lint.values.context import LintContext
from chartproof.paths import FieldPath, format_path
from chartproof.yamlio import DuplicateKey, decode, duplicate_keys, read_text

SEVERITIES = (Severity.WARNING,)

_FILES = ("/values.yaml", "/Chart.yaml")


def check(release: Release) -> Iterator[Finding]:
    """Find duplicate keys in rendered objects."""
    for manifest in release.manifests:
        # A block that is included twice repeats all its keys, but is one mistake.
        by_origin: dict[Place, FieldPath] = {}
        for duplicate in _duplicates_in_output(manifest.text):
            by_origin.setdefault(manifest.place_to_fix(duplicate.path), duplicate.path)

        for path in by_origin.values():
            yield Finding.at(manifest, path, _message(path[-1]), severity=Severity.WARNING)


def check_chart(context: LintContext) -> Iterator[Finding]:
    """Find duplicate keys in Chart.yaml and values files."""
    chart = context.chart
    # Read the source files: in the archive, Helm has rewritten Chart.yaml without duplicates.
    unmodified = chart.source.files if chart.source else {}
    texts = {
        chart.path / name: decode(content, chart.path / name)
        for name, content in unmodified.items()
        if f"/{name}".endswith(_FILES)
    }
    texts |= {
        file: read_text(file) for case in context.cases for file in case.files if file.is_file()
    }

    for file, text in texts.items():
        for duplicate in duplicate_keys(text):
            yield _report_in_file(file, duplicate)


@lru_cache(maxsize=1024)
def _duplicates_in_output(text: str) -> list[DuplicateKey]:
    """Return a document's duplicate keys. Cached, because cases render mostly the same text."""
    return duplicate_keys(text)


def _report_in_file(file: Path, duplicate: DuplicateKey) -> Finding:
    return Finding(
        f"{_message(duplicate.path[-1])} on line {duplicate.first}",
        Severity.WARNING,
        field=format_path(duplicate.path),
        template=str(file),
        line=duplicate.line,
    )


def _message(key: str | int) -> str:
    return f"duplicate key {key!r} overrides the earlier one"
