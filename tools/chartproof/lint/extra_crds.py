"""The CRDs that `--crds` names."""

import re
from collections.abc import Sequence
from dataclasses import replace
from pathlib import Path

from chartproof import yamlio
from chartproof.chart.manifest import Manifest
from chartproof.chart.release import Release
from chartproof.errors import InputError
from chartproof.kubernetes.crds import CRD

_SUFFIXES = (".yaml", ".yml", ".json")
_SEPARATOR = re.compile(r"^---[ \t]*", re.MULTILINE)


def read_crds(paths: Sequence[Path]) -> list[str]:
    """Return the documents with CRDs in these files and folders, unparsed.

    Raises InputError if a path is missing or has no CRD.
    """
    return [document for path in paths for document in _documents(path)]


def with_crds(release: Release, documents: Sequence[str]) -> Release:
    """Return the release with more CRDs. The chart's own take precedence."""
    if not documents:
        return release
    extra = (Manifest("--crds", text, release.chart) for text in documents)
    return replace(release, crds=(*release.crds, *extra))


def _documents(path: Path) -> list[str]:
    if not path.exists():
        raise InputError(f"--crds {path}: no such file or folder")
    files = [path]
    if path.is_dir():
        files = sorted(it for it in path.rglob("*") if it.suffix in _SUFFIXES and it.is_file())
    texts = (text for file in files for text in _SEPARATOR.split(yamlio.text_of(file)))
    documents = [text for text in texts if CRD in text]
    if not documents:
        raise InputError(f"--crds {path}: found no {CRD}; expected YAML or JSON files with CRDs")
    return documents
