"""Keeping downloaded charts' files out of snapshots, and finding those charts' versions."""

import re
from base64 import b64encode
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from typing import Any
lazy from hashlib import sha256

from chartproof import yamlio
from chartproof.chart.chart import Chart
from chartproof.chart.rendering.manifest import Manifest
from chartproof.chart.source.loader import Source, read_metadata

_LONG_FILE_BYTES = 1000
_CHART_FOLDER = re.compile(r"^[^/]+(?:/charts/[^/]+)*(?=/)")
_SUBCHART_YAML = re.compile(r"(?:charts/[^/]+/)+Chart\.yaml")


@dataclass(frozen=True, eq=False)  # Caches use it as a key, by its identity.
class Downloads:
    """What snapshots shorten in the charts that the user downloaded, and so doesn't edit."""

    metadata: Mapping[str, Mapping[str, Any]]
    """Each chart's Chart.yaml by its folder, such as `shop/charts/redis`. Empty without pinning."""
    file_names: Mapping[str, str]
    """The long files' names, by each text that counts as a copy of the file."""

    @classmethod
    def find(cls, chart: Chart, *, pins_version: bool) -> Downloads | None:
        """Find the downloads among a chart and its subcharts. Return None if there are none."""
        own_charts = set(_own_subcharts(chart.source)) if chart.source else set()
        own_contents = set()
        downloaded = {}
        for name, content in sorted(chart.contents.items()):
            _root, *subcharts = folder_of(name).split("/charts/")
            if chart.download or not own_charts.issuperset(subcharts):
                downloaded[name] = content
            else:
                own_contents.add(content)
        if not downloaded:
            return None

        metadata = {
            folder_of(name): yamlio.load(content.decode())
            for name, content in downloaded.items()
            if pins_version and name == f"{folder_of(name)}/Chart.yaml"
        }
        file_names = {
            copy: name.partition("/")[2]
            for name, content in downloaded.items()
            if len(content) >= _LONG_FILE_BYTES and content not in own_contents
            for copy in _copies(content)
        }
        return cls(metadata, file_names)

    def metadata_of(self, manifest: Manifest) -> Mapping[str, Any] | None:
        """Return the entry of `metadata` for the chart that rendered an object, or None."""
        return self.metadata.get(folder_of(manifest.chart.stored(manifest.source)))

    def abbreviate(self, _path: object, value: Any) -> Any:
        """Return the file's name and a checksum for a copy of a long file, or else the value.

        The checksum is of the rendered string, so even a change of whitespace or encoding shows.
        """
        if isinstance(value, str) and (name := self.file_names.get(value.strip())):
            return f"<{name} sha256:{sha256(value.encode()).hexdigest()}>"
        return value


def _own_subcharts(source: Source) -> Iterator[str]:
    """Yield the names of the `file://` and unpacked subcharts, at any depth.

    `Chart.local_charts` lacks two kinds: a subchart whose folder has another name, and a `file://`
    dependency that is only present as an archive.
    """
    for local in source.walk():
        yield from (*local.stale, *local.dependencies)
        for file in filter(_SUBCHART_YAML.fullmatch, local.files):
            yield str(read_metadata((local.folder / file).parent).get("name"))


def folder_of(name: str) -> str:
    """Return the folder of the innermost chart that holds a file of `Chart.contents`."""
    return str(_CHART_FOLDER.findall(name)[0])


def _copies(content: bytes) -> Iterator[str]:
    """Yield a file as trimmed text, and in base64 both before and after `trim`."""
    yield content.decode(errors="replace").strip()
    yield b64encode(content).decode()
    yield b64encode(content.strip()).decode()
