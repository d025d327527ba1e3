"""Plans changes to a classic repository. index.yaml goes last, so it never lists a missing file."""

import hashlib
from collections.abc import Sequence
from datetime import UTC, datetime
from typing import Protocol

from chartproof.errors import ChartproofError
from chartproof.publish.package import given_time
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
        if entry := old.find(archive.name, archive.version):
            digest = str(entry.get("digest") or "unknown").removeprefix("sha256:")
            if digest != archive.digest and not archive.is_packed_in(files.read(archive.file)):
                raise archive.differs(f"{archive} is published at {name}", f"sha256:{digest}")
            kept.append(f"{archive}, published as sha256:{digest}")
        else:
            new.append(archive)
    when = given_time()
    now = datetime.now(UTC) if when is None else datetime.fromtimestamp(when, UTC)
    merged = old.with_archives(new, settings.url, now)
    here = {path for entry in merged.all() if (path := index.path(entry, settings.url))}
    coming = [archive for archive in archives if archive.file in here]
    if missing := sorted(it for it in here - {it.file for it in coming} if not files.has(it)):
        listed = "".join(f"\n  {path}" for path in missing)
        raise ChartproofError(
            f"{name}/{index.FILE}: lists missing files; publish them too, or remove them:{listed}"
        )
    steps = [step for archive in coming for step in _archive_steps(name, files, archive)]
    if settings.repository_id is not None or settings.owners:
        hub = files.read(ARTIFACT_HUB)
        hub_new = settings.artifact_hub(hub, f"{name}/{ARTIFACT_HUB}")
        steps += write_steps(ARTIFACT_HUB, hub_new, hub, by_line=True)
    html = files.read(page.FILE)
    if html is None or page.is_ours(html):
        signatures = {step.name for step in steps}
        signed = {it for it in here if f"{it}.prov" in signatures or files.has(f"{it}.prov")}
        steps += write_steps(page.FILE, page.build(merged, settings.url, signed).encode(), html)
    else:
        kept.append(f"{page.FILE}, which chartproof did not write")
    if new:
        steps += write_steps(index.FILE, merged.text().encode(), old_text, by_line=True)
    return Plan(name, steps, kept)


def _archive_steps(name: str, files: Files, archive: Archive) -> list[Step]:
    """Return the steps that add an archive and its provenance file."""
    existing = files.read(archive.file)
    if existing is not None and existing != archive.content:
        if archive.is_packed_in(existing):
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
    return (
        steps if files.has(signature) else steps + write_steps(signature, archive.provenance, None)
    )
