"""Reads the CRDs from the files and folders given with `--crds`."""

import re
from pathlib import Path

from chartproof import yamlio
from chartproof.errors import InputError
from chartproof.kubernetes.crds import CRD

_SUFFIXES = (".yaml", ".yml", ".json")
_SEPARATOR = re.compile(r"^---[ \t]*", re.MULTILINE)


def read_crds(path: Path) -> list[str]:
    """Return the documents with CRDs in a file or folder, unparsed.

    Raises InputError if the path is missing or has no CRD.
    """
    if not path.exists():
        raise InputError(f"--crds {path}: no such file or folder")

    files = [path]
    if path.is_dir():
        files = sorted(
            file for file in path.rglob("*") if file.suffix in _SUFFIXES and file.is_file()
        )

    texts = (text for file in files for text in _SEPARATOR.split(yamlio.read_text(file)))
    documents = [text for text in texts if CRD in text]
    if not documents:
        raise InputError(f"--crds {path}: found no {CRD}; expected YAML or JSON files with CRDs")
    return documents
