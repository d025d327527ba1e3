"""Recognizing files that a repository stores encrypted."""

import os
import re
from collections.abc import Iterable, Sequence
from contextlib import suppress
from functools import cache
from itertools import batched
from pathlib import Path

from chartproof.errors import ChartproofError
from chartproof.files import read
from chartproof.git import Git, find_clone

_CIPHERTEXT = re.compile(
    rb"""\A(\0GITCRYPT | \$ANSIBLE_VAULT; | age-encryption\.org/ | U2FsdGVk | \#\ STRONGBOX
          | -----BEGIN\ (AGE\ ENCRYPTED\ FILE|PGP\ MESSAGE))
    | \bmac"?:\ *"?ENC\[AES256_GCM,  # SOPS
    | !vault\ +\|""",
    re.VERBOSE,
)
_DECRYPTED_COPY = re.compile(r"\.dec(rypted)?\.")
"""Matches the names that helm-secrets and editors' SOPS plugins give to decrypted copies."""
_ENCRYPTING_FILTER = re.compile(rb"crypt|sops|secret|strongbox|vault|\bage")


def find_encrypted(files: Sequence[Path]) -> list[Path]:
    """Return the files that are encrypted, or are decrypted copies of encrypted files."""
    decrypted = find_decrypted(files)
    return [file for file in files if file in decrypted or _CIPHERTEXT.search(read(file))]


def find_decrypted(files: Sequence[Path]) -> list[Path]:
    """Return the files that are stored encrypted, but may be plain text in the checkout."""
    real = {file: file.resolve() for file in files}
    filtered = _decrypted_by_git(real.values())
    return [file for file in files if real[file] in filtered or _DECRYPTED_COPY.search(file.name)]


def _decrypted_by_git(files: Iterable[Path]) -> set[Path]:
    """Return those of the resolved files that a git filter, such as git-crypt, decrypts."""
    by_clone: dict[Path, list[bytes]] = {}
    clone_of = cache(find_clone)
    for file in files:
        if clone := clone_of(file.parent):
            by_clone.setdefault(clone, []).append(os.fsencode(file) + b"\0")

    found: set[Path] = set()
    for clone, paths in by_clone.items():
        with suppress(ChartproofError):  # If git is missing, no filter has decrypted a file.
            # Set GIT_DIR, or git would refuse to work in a clone that another user owns.
            env = {"GIT_DIR": str(clone / ".git")}
            names = b"".join(paths)
            output = Git(clone).read("check-attr", "-z", "--stdin", "filter", env=env, stdin=names)
            for name, _attribute, used in batched(output.split(b"\0")[:-1], 3, strict=True):
                if _ENCRYPTING_FILTER.search(used):
                    found.add(Path(os.fsdecode(name)))
    return found
