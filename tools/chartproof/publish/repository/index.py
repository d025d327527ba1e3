"""A classic repository's index.yaml (https://helm.sh/docs/topics/chart_repository)."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from datetime import datetime
from pathlib import Path
from typing import Any

from chartproof import yamlio
from chartproof.chart.config.node import Node
from chartproof.publish.repository.archives import Archive
from chartproof.semver import Version

FILE = "index.yaml"
Entry = Mapping[str, Any]


@dataclass(frozen=True)
class Index:
    """Each chart's versions, newest first, and the other fields of index.yaml."""

    entries: Mapping[str, Sequence[Entry]]
    rest: Mapping[str, Any]

    @classmethod
    def read(cls, content: bytes | None, where: str) -> Index:
        """Parse index.yaml, or return an empty index for None. Raises InputError with the line."""
        if content is None:
            return cls({}, {"apiVersion": "v1"})

        text = content.decode("utf-8", errors="replace")
        yamlio.validate(text, where)
        body = Node(Path(where), text, yamlio.load(text) or {})
        fields = body.entries()
        if body.value.get("apiVersion") != "v1":
            raise body.error(f"apiVersion is {body.value.get('apiVersion')!r}, expected v1")

        charts = fields.pop("entries", None)
        if charts is None or charts.value is None:
            return cls({}, body.value)

        for chart in charts.entries().values():
            for entry in chart.items():
                if not isinstance(entry.value, dict) or not entry.value.get("version"):
                    raise entry.error(f"expected a version of a chart, found {entry.value!r:.60}")
        return cls(charts.value, {key: node.value for key, node in fields.items()})

    def find(self, name: str, version: str) -> Entry | None:
        """Return the entry of a chart's version."""
        return next(
            (entry for entry in self.entries.get(name, ()) if entry["version"] == version), None
        )

    def all(self) -> Iterator[Entry]:
        """Yield the entries of all charts."""
        for versions in self.entries.values():
            yield from versions

    def with_archives(self, archives: Sequence[Archive], url: str | None, now: datetime) -> Index:
        """Return the index with new archives added. Existing entries don't change."""
        if not archives:
            return self

        time = now.isoformat(timespec="seconds").replace("+00:00", "Z")
        merged = {name: list(versions) for name, versions in self.entries.items()}
        for archive in archives:
            address = f"{url.rstrip('/')}/{archive.file}" if url else archive.file
            published = {"created": time, "digest": archive.digest, "urls": [address]}
            merged.setdefault(archive.name, []).append({**archive.metadata, **published})

        entries = {name: newest_first(merged[name]) for name in sorted(merged)}
        return Index(entries, {**self.rest, "generated": time})

    def text(self) -> str:
        """Return reproducible YAML."""
        return yamlio.dump_sorted({**self.rest, "entries": self.entries})


def newest_first(entries: Sequence[Entry]) -> Sequence[Entry]:
    """Sort entries as Helm does. Invalid versions go last, and the text breaks ties."""

    def order(entry: Entry) -> tuple[bool, Version, str]:
        version = Version.read(str(entry["version"]))
        return version is not None, version or Version(0, 0, 0), str(entry["version"])

    return sorted(entries, key=order, reverse=True)


def address(entry: Entry) -> str:
    """Return an entry's first URL, which is the one Helm uses."""
    return str((entry.get("urls") or [""])[0])


def path(entry: Entry, url: str | None) -> str | None:
    """Return an archive's path in the repository, or None if it is hosted elsewhere."""
    location = address(entry)
    if url:
        location = location.removeprefix(f"{url.rstrip('/')}/")

    if not location or "://" in location or location.startswith("/"):
        return None
    return location
