"""Plans changes to a classic repository. index.yaml goes last, so it never lists a missing file."""

import hashlib
from collections.abc import Iterable, Sequence
from datetime import UTC, datetime
from typing import Protocol

from chartproof.errors import ChartproofError
from chartproof.publish.package import source_date_epoch
from chartproof.publish.repository import index, page
from chartproof.publish.repository.archives import Archive
from chartproof.publish.repository.index import Index
from chartproof.publish.repository.plan import ARTIFACT_HUB, Plan, Settings, Step, write_steps


class Files(Protocol):
    """Read access to a repository's files."""

    def read(self, path: str) -> bytes | None:
        """Return a file's content, or None if it doesn't exist."""

    def has(self, path: str) -> bool:
        """Return whether a file exists."""


def plan(name: str, files: Files, archives: Sequence[Archive], settings: Settings) -> Plan:
    """Plan the changes that publish these archives to the repository `name`.

    Raises ChartproofError for conflicting content, and InputError for an invalid index.yaml.
    """
    old_text = files.read(index.FILE)
    old = Index.read(old_text, f"{name}/{index.FILE}")

    kept, new = [], []
    for archive in archives:
        entry = old.find(archive.name, archive.version)
        if entry is None:
            new.append(archive)
            continue

        digest = str(entry.get("digest") or "unknown").removeprefix("sha256:")
        if digest != archive.digest and not archive.has_same_files(files.read(archive.file)):
            raise archive.conflict_error(f"{archive} is published at {name}", f"sha256:{digest}")
        kept.append(f"{archive}, published as sha256:{digest}")

    merged = old.with_archives(new, settings.url, _now())
    hosted = {path for entry in merged.all() if (path := index.path(entry, settings.url))}
    to_upload = [archive for archive in archives if archive.file in hosted]
    _check_present(name, files, hosted - {archive.file for archive in to_upload})
    steps = [step for archive in to_upload for step in _archive_steps(name, files, archive)]

    if settings.has_artifact_hub:
        old_hub = files.read(ARTIFACT_HUB)
        new_hub = settings.artifact_hub(old_hub, f"{name}/{ARTIFACT_HUB}")
        steps += write_steps(ARTIFACT_HUB, new_hub, old_hub, by_line=True)

    html = files.read(page.FILE)
    if html is None or page.is_ours(html):
        added = {step.name for step in steps}
        signed = {path for path in hosted if f"{path}.prov" in added or files.has(f"{path}.prov")}
        steps += write_steps(page.FILE, page.build(merged, settings.url, signed).encode(), html)
    else:
        kept.append(f"{page.FILE}, which chartproof did not write")

    if new:
        steps += write_steps(index.FILE, merged.text().encode(), old_text, by_line=True)
    return Plan(name, steps, kept)


def _now() -> datetime:
    epoch = source_date_epoch()
    return datetime.now(UTC) if epoch is None else datetime.fromtimestamp(epoch, UTC)


def _check_present(name: str, files: Files, paths: Iterable[str]) -> None:
    missing = "".join(f"\n  {path}" for path in sorted(paths) if not files.has(path))
    if missing:
        raise ChartproofError(
            f"{name}/{index.FILE}: lists missing files; publish them too, or remove them:{missing}"
        )


def _archive_steps(name: str, files: Files, archive: Archive) -> list[Step]:
    """Return the steps that add an archive and its provenance file."""
    existing = files.read(archive.file)
    if existing is not None and existing != archive.content:
        if archive.has_same_files(existing):
            return []  # Our signature wouldn't match the published archive.
        raise ChartproofError(
            f"{name}/{archive.file}: exists with different content that {index.FILE} does not"
            f" list; remove it if nobody has downloaded it:\n"
            f"  existing  sha256:{hashlib.sha256(existing).hexdigest()}\n"
            f"  {archive.path}  sha256:{archive.digest}"
        )

    steps = write_steps(archive.file, archive.content, existing)
    signature = f"{archive.file}.prov"
    # Every signature is different, and the published one may be in use, so keep it.
    if not files.has(signature):
        steps += write_steps(signature, archive.provenance, None)
    return steps
