"""Reading and writing in untrusted folders, where a symlink could point anywhere."""

import os
from collections.abc import Iterable, Iterator
from pathlib import Path

from chartproof.errors import InputError

PART = ".part"


def write(file: Path, content: bytes) -> None:
    """Write a file atomically. A link in its place is replaced, not followed."""
    part = file.with_name(f".{os.urandom(8).hex()}{PART}")
    with part.open("xb") as opened:
        opened.write(content)
        opened.flush()
        os.fsync(opened.fileno())  # or a power failure could leave an empty file
    part.replace(file)


def clone_of(folder: Path) -> Path | None:
    """Return the root of the clone around a folder, or None.

    Git isn't asked: it may be missing, and a clone's `core.worktree` can name any folder.
    """
    real = folder.resolve()
    return next((it for it in (real, *real.parents) if (it / ".git").exists()), None)


def check_inside(folder: Path, names: Iterable[str | Path], otherwise: str = "") -> None:
    """Raise InputError if a path from `folder` leaves its clone or, without one, the folder."""
    start, clone = folder.resolve(), clone_of(folder)
    root = clone or start
    for name in names:
        real = Path(os.path.realpath(start / name))  # `resolve` raises for circular links
        if not real.is_relative_to(root) or (
            # .git/config can contain a token.
            real != start / name and ".git" in real.relative_to(root).parent.parts
        ):
            wider = otherwise if clone else ", or keep both in one git repository"
            raise InputError(
                f"{folder / name}: leads to {real}; expected a file of the project in {root}."
                f" Copy it there{wider}"
            )


def below(folder: Path, name: str) -> Iterator[Path]:
    """Yield `name` and all paths under it, relative to `folder`. Follow each link once."""
    pending, seen = [folder / name], set[Path]()
    while pending:
        path = pending.pop()
        yield path.relative_to(folder)
        if path.is_dir() and path.resolve() not in seen:
            seen.add(path.resolve())
            pending += path.iterdir()
