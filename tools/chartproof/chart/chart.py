"""A chart on disk, read once."""

import json
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass, field, replace
from functools import cached_property
from pathlib import Path
from typing import Any

from chartproof import yamlio
from chartproof.chart.config.cases import Case
from chartproof.chart.config.file import defined_cases, load_case, load_cases, published_chart
from chartproof.chart.helm import helm_sdk
from chartproof.chart.helm.archive import Files, is_schema, pack_files, unpack_files
from chartproof.chart.helm.kube_version import fits
from chartproof.chart.source import loader
from chartproof.chart.source.downloads import check_downloads, find_archive
from chartproof.chart.templates.lexer import with_actions
from chartproof.chart.values_schema import ExternalRef, strip_external_refs
from chartproof.errors import InputError
from chartproof.paths import fields, list_at
from chartproof.workspace import is_chart
lazy from chartproof.chart.templates.includes import Includes


@dataclass(frozen=True)
class Chart:
    """A loaded chart: its path, and the archive that every render starts from.

    Example:
        >>> chart = Chart.load(Path("shop"))
        >>> chart.name, chart.values["replicaCount"]
        ('shop', 1)
        >>> chart.case("large").name
        'large'
    """

    path: Path
    archive: bytes = field(repr=False)
    metadata: dict[str, Any] = field(repr=False, compare=False)
    """The fields of Chart.yaml."""
    source: loader.Source | None = field(default=None, repr=False, compare=False)
    """The contents of the chart's folder, or None if the chart was loaded from a .tgz."""
    originals: Mapping[str, str] | None = field(default=None, repr=False, compare=False)
    """The files before chartproof rewrote templates in `archive`, or None if it didn't."""
    external_refs: Mapping[str, list[ExternalRef]] = field(
        default_factory=dict, repr=False, compare=False
    )
    """The external references that were removed from each schema, by the schema's file name."""
    extra_crds: tuple[str, ...] = field(default=(), repr=False)
    """YAML documents with CRDs that the cluster has, but the chart doesn't install."""
    download: Path | None = field(default=None, repr=False, compare=False)
    """The .tgz in charts/ that this chart came from, if `path` is a values folder. Else None."""

    @classmethod
    def load(cls, path: Path, *, as_is: bool = False) -> Chart:
        """Load a chart folder or .tgz. Raises InputError if it is missing or invalid.

        A folder is also invalid if a downloaded subchart has another version than Chart.lock or
        Chart.yaml asks for. For a values folder, whose chartproof.yaml has the key `chart`, the
        result is the published chart, with the folder's cases. With `as_is`, the result is always
        the folder itself, whatever is in its charts/.

        External schema references are never fetched: see `values_schema.strip_external_refs`.
        """
        check_chart_path(path)
        try:
            source = loader.load(path) if path.is_dir() else None
            if source and not as_is:
                check_downloads(source)
            archive = source.archive if source else helm_sdk.pack(path)
            chart = cls(path, archive, helm_sdk.metadata(archive), source)
            return _remove_external_refs(chart if as_is else _chart_to_render(chart))
        except helm_sdk.SdkError as error:
            raise InputError(f"{path}: {error}") from error

    @property
    def name(self) -> str:
        """The name in Chart.yaml."""
        return str(self.metadata["name"])

    @property
    def version(self) -> str:
        """The version in Chart.yaml."""
        return str(self.metadata["version"])

    @cached_property
    def values(self) -> dict[str, Any]:
        """The defaults: values.yaml, with those of the subcharts. Raises InputError."""
        try:
            return helm_sdk.merge_values(self.archive, {})
        except helm_sdk.SdkError as error:
            files = self.source.files if self.source else {}
            raise InputError(loader.explain_unreadable(self.path, files, str(error))) from error

    @cached_property
    def own_values(self) -> dict[str, Any]:
        """The parsed values.yaml, including nulls but not the subcharts' defaults."""
        return helm_sdk.parse_values(self.files.get(f"{self.name}/values.yaml", ""))

    @cached_property
    def schema(self) -> dict[str, Any] | None:
        """The parsed values.schema.json, or None."""
        return self.schema_of(self.name)

    def schema_of(self, chart: str) -> dict[str, Any] | None:
        """Return the schema of the chart or a subchart by name, or None.

        A boolean schema is returned as {}.
        """
        file = f"{chart}/values.schema.json"
        if chart == self.name:  # a subchart may have the same name
            return fields(json.loads(self.files[file])) if file in self.files else None

        for path, text in self.files.items():
            if path.endswith(f"/charts/{file}"):
                return fields(json.loads(text))
        return None

    @cached_property
    def contents(self) -> Files:
        """Every file Helm sees, by its name in messages: `<chart name>/templates/...`."""
        return unpack_files(self.archive)

    @cached_property
    def files(self) -> Mapping[str, str]:
        """The files of `contents` as text, without chartproof's rewrites of the templates."""
        if self.originals is not None:
            return self.originals
        return {
            name: content.decode("utf-8-sig", "replace") for name, content in self.contents.items()
        }

    @cached_property
    def templates(self) -> Mapping[str, str]:
        """The source of its templates and its subcharts' templates, by file name."""
        return {name: text for name, text in self.files.items() if "/templates/" in name}

    @cached_property
    def includes(self) -> Includes:
        """The include graph of its templates."""
        return Includes(self.templates)

    @cached_property
    def without_schema(self) -> Chart:
        """The chart without its schemas, which renders faster."""
        kept = [(name, content) for name, content in self.contents.items() if not is_schema(name)]
        if len(kept) == len(self.contents):
            return self
        return replace(self, archive=pack_files(kept))

    def with_actions(self, change: Callable[[str], str]) -> Chart:
        """Return the chart with `change` applied to every `{{ ... }}` action of its templates."""
        files = dict(self.contents)
        for name in self.templates:
            text = with_actions(files[name].decode(errors="surrogateescape"), change)
            files[name] = text.encode(errors="surrogateescape")

        if files == self.contents:
            return self
        return with_files(self, files, originals=self.files)

    def locate(self, name: str) -> Path:
        """Convert Helm's name for a file, `<chart name>/templates/...`, to its path on disk."""
        folder, source = self.path, self.source
        parts = self.stored(name).split("/")[1:]
        if self.download:  # As for a subchart's archive, the path has no version in it.
            return folder.joinpath("charts", self.name, *parts)

        while source and len(parts) > 2 and parts[0] == "charts":
            source = source.dependencies.get(parts[1])
            if source:
                folder, parts = source.folder, parts[2:]
        return folder.joinpath(*parts)

    def template_at(self, file: Path) -> str:
        """Return the text of a template by its path on disk, or "" if it is no template."""
        return next(
            (text for name, text in self.templates.items() if self.locate(name) == file), ""
        )

    @cached_property
    def local_charts(self) -> list[str]:
        """Helm's names for the folders of the chart and of its `file://` and unpacked subcharts.

        Every other chart in the archive was downloaded. So the list is empty for a values folder.
        """
        if self.download:
            return []
        return [*dict.fromkeys(_local_folders(self.name, self.source))]

    @contextmanager
    def on_disk(self) -> Iterator[Path]:
        """Yield a path for Helm to read: the chart's .tgz, or a temporary copy of its folder."""
        if self.source is None:
            yield self.download or self.path
            return
        with loader.staged(self.source.files) as folder:
            yield folder

    def stored(self, name: str) -> str:
        """Convert Helm's name for a file to its key in `files`, resolving subchart aliases."""
        if name in self.files:
            return name

        folder, *subcharts = name.split("/charts/")
        for part in subcharts:
            alias, _, rest = part.partition("/")
            real = self._aliases(folder).get(alias, alias)
            folder = f"{folder}/charts/{real}" + (f"/{rest}" if rest else "")
        return folder

    def _aliases(self, folder: str) -> dict[str, str]:
        """Map aliases to subchart names for the chart in `folder`."""
        metadata = yamlio.load(self.files.get(f"{folder}/Chart.yaml", ""))
        dependencies = list_at(metadata, "dependencies")
        return {entry["alias"]: entry["name"] for entry in dependencies if entry.get("alias")}

    @property
    def subcharts(self) -> dict[str, str]:
        """The names of the subcharts in Chart.yaml, by their keys in the values."""
        dependencies = list_at(self.metadata, "dependencies")
        return {entry.get("alias") or entry["name"]: entry["name"] for entry in dependencies}

    @cached_property
    def missing_dependencies(self) -> list[str]:
        """The subcharts that are listed in Chart.yaml but missing from charts/."""
        declared = [dependency["name"] for dependency in list_at(self.metadata, "dependencies")]
        present = helm_sdk.dependencies(self.archive) if declared else {}
        return [name for name in declared if name not in present]

    @cached_property
    def outdated_dependencies(self) -> list[str]:
        """The subcharts that charts/ has only in a version that Chart.yaml doesn't allow."""
        dependencies = list_at(self.metadata, "dependencies")
        present = helm_sdk.dependencies(self.archive) if dependencies else {}
        return [
            entry["name"]
            for entry in dependencies
            if entry["name"] in present
            and not any(fits(entry.get("version"), version) for version in present[entry["name"]])
        ]

    @cached_property
    def checked_cases(self) -> list[Case]:
        """The cases of an earlier version for `diff`, the defaults first. Raises InputError."""
        return defined_cases(self.path)

    def cases(self) -> list[Case]:
        """Return the cases in ci/ and chartproof.yaml, and the environments. Raises InputError."""
        return load_cases(self.path)

    def case(self, name: str) -> Case:
        """Return a case by name. Raises InputError if it doesn't exist."""
        return load_case(self.path, name)


def with_files(chart: Chart, files: Files, **changes: Any) -> Chart:
    """Return a chart with these files added or replaced, and with `changes` to its other fields."""
    return replace(chart, archive=pack_files({**chart.contents, **files}.items()), **changes)


def _chart_to_render(chart: Chart) -> Chart:
    """Return the published chart if `chart` is a values folder, and otherwise `chart` itself."""
    is_library = chart.metadata.get("type") == "library"
    try:
        setting = published_chart(chart.path)
    except InputError:
        if is_library:
            raise
        return chart  # An ordinary chart needs valid settings only for its cases.

    if not (setting and chart.source):
        return chart
    if not is_library:
        raise setting.error(
            f"needs the line `type: library` in {chart.path / 'Chart.yaml'}."
            " Without that line, Helm would install this folder and ignore your values"
        )

    download = find_archive(chart.source, setting)
    archive = helm_sdk.pack(download)
    # Settings are read from `path`, so the published chart's own masks and cases have no effect.
    return Chart(chart.path, archive, helm_sdk.metadata(archive), download=download)


def _local_folders(name: str, source: loader.Source | None) -> Iterator[str]:
    yield name
    if source is None:
        return

    for dependency_name, dependency in source.dependencies.items():
        yield from _local_folders(f"{name}/charts/{dependency_name}", dependency)

    for file in source.files:
        if file.startswith("charts/") and file.endswith("/Chart.yaml"):
            yield f"{name}/{file.removesuffix('/Chart.yaml')}"


def _remove_external_refs(chart: Chart) -> Chart:
    """Remove external references from a chart's schemas. Raises InputError."""
    files = dict(chart.contents)
    refs: dict[str, list[ExternalRef]] = {}
    for name in filter(is_schema, chart.contents):
        removed: list[ExternalRef] = []
        try:
            schema = json.loads(files[name].decode("utf-8-sig", "surrogateescape"))
            local_schema = strip_external_refs(schema, removed)
        # Refuse a schema that Python can't read: Helm might read it, and fetch its references.
        except ValueError as error:
            problem = str(error).partition(";")[0]  # drop Python's advice for programmers
            raise InputError(f"{chart.locate(name)}: {problem}; correct the schema") from error
        except RecursionError as error:
            raise InputError(f"{name}: {yamlio.TOO_DEEP}") from error

        if local_schema != schema:
            files[name] = json.dumps(local_schema, indent=2).encode()
            refs[name] = removed

    if not refs:
        return chart
    return with_files(chart, files, external_refs=refs)


def check_chart_path(path: Path) -> None:
    """Raise InputError if `path` doesn't exist or is a folder without Chart.yaml."""
    if not path.exists():
        raise InputError(f"{path}: no such chart folder")
    if path.is_dir() and not is_chart(path):
        raise InputError(f"{path}: not a chart, it has no Chart.yaml")
