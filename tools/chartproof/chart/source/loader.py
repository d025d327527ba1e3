"""Reading a chart's folder safely.

Helm would follow any link, so it never gets the folder itself. It gets a temporary copy of the
files that `Workspace` allows.
"""

import os
import re
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass, field
from functools import cached_property
from itertools import islice
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any

from chartproof import yamlio
from chartproof.chart.helm import helm_sdk
from chartproof.chart.helm.archive import unpack_files
from chartproof.errors import InputError
from chartproof.files import MAX_HANDWRITTEN_MIB
from chartproof.paths import each, fields
from chartproof.workspace import Workspace

LOCAL = "file://"
MAX_FILES = 100_000
"""Without a limit, many links to the same folders could produce exponentially many files."""
MAX_FILE_BYTES = 100 << 20
"""Helm's limit for a whole chart: MaxDecompressedChartSize."""
_IGNORED_SAMPLE_SIZE = 100
"""How many entries of a folder that git ignores to examine for `Listing.ignored`."""

_ALWAYS_READ = {
    ".helmignore",
    "Chart.lock",
    "Chart.yaml",
    "requirements.lock",
    "requirements.yaml",
    "values.schema.json",
    "values.yaml",
}
"""Files that Helm may parse even if .helmignore lists them."""
_PARSED_YAML = re.compile(r"(charts/[^/]+/)*(Chart|requirements|values)\.(yaml|lock)")


@dataclass(frozen=True)
class Source:
    """A chart's folder, as it was read. Names are relative to `folder`."""

    folder: Path
    archive: bytes = field(repr=False)
    """The chart as Helm loaded it."""
    files: Mapping[str, bytes] = field(repr=False)
    """The unmodified files. Each `file://` dependency is added to charts/ from its own folder."""
    dependencies: Mapping[str, Source]
    """The `file://` dependencies, by chart name."""
    ignored: Mapping[str, int]
    """The sizes of the files that Helm would load from `folder`, but git ignores."""
    stale: tuple[str, ...]
    """The `file://` dependencies whose folder can't be used, so their copy in charts/ is read."""
    differing: tuple[str, ...]
    """The `file://` dependencies whose copy in charts/ differs from their folder.

    Copies that git ignores don't count.
    """

    def walk(self) -> Iterator[Source]:
        """Yield this folder, and then its `file://` dependencies at any depth."""
        yield self
        for dependency in self.dependencies.values():
            yield from dependency.walk()


def load(folder: Path, parents: tuple[Path, ...] = ()) -> Source:
    """Read a chart's folder, and the folders of its `file://` dependencies. Raises InputError.

    `parents` are the resolved folders of the charts that depend on this one, to detect cycles.
    """
    listing = Listing(folder)
    files = {name: real.read_bytes() for name, real in listing.readable.items()}
    _check_limits(folder, files)

    parents = (*parents, listing.workspace.folder)
    dependencies = {}
    for name, source in listing.local_sources.items():
        if source.resolve() in parents:
            raise InputError(f"{folder}/Chart.yaml: {name}: {source} is a circular dependency")
        dependencies[name] = load(source, parents)
        files = _with_dependency(files, listing, name, dependencies[name])
    # A file that is refused, or that git ignores, matters only if .helmignore doesn't exclude it,
    # and only Helm can tell. So give Helm a placeholder with random content for each such file, and
    # see which placeholders end up in the archive.
    replaceable = [name for name in listing.ignored if _is_unparsed(_name_in_subchart(name, files))]

    left_out = [name for name in (*listing.refused, *replaceable) if name not in files]
    placeholders = {name: f"# {os.urandom(16).hex()}".encode() for name in left_out}
    try:
        archive, loaded = _pack(folder, files, placeholders)
    except InputError as error:
        # Helm fails on the placeholder of a file that it parses. Report why that file was refused,
        # rather than Helm's error.
        parsed = (refusal for name, refusal in listing.refused.items() if not _is_unparsed(name))
        raise next(parsed, error) from None

    for name, refusal in listing.refused.items():
        if name in _ALWAYS_READ or placeholders.get(name) in loaded.values():
            raise refusal

    ignored = {
        name: size
        for name, size in listing.ignored.items()
        if name not in replaceable or placeholders.get(name) in loaded.values()
    }
    if ignored:
        archive, loaded = _pack(folder, files, {})

    kept = {
        name: content
        for name, content in files.items()
        if name in loaded or name in _ALWAYS_READ or name.startswith("charts/")
    }
    stale = tuple(name for name in listing.local_repositories if name not in dependencies)
    differing = tuple(
        name for name, source in dependencies.items() if _copy_differs(listing, name, source)
    )
    return Source(folder, archive, kept, dependencies, ignored, stale, differing)


def _check_limits(folder: Path, files: Mapping[str, bytes]) -> None:
    """Raise InputError if a YAML file that Helm would parse exceeds a limit."""
    for name, content in files.items():
        # Helm refuses a larger file before it parses anything.
        if _PARSED_YAML.fullmatch(name) and len(content) <= MAX_HANDWRITTEN_MIB << 20:
            yamlio.check_limits(content.decode(errors="replace"), folder / name)


def _with_dependency(
    files: Mapping[str, bytes], listing: Listing, dependency: str, source: Source
) -> dict[str, bytes]:
    """Return a chart's files, with a `file://` dependency's copies replaced by its source."""
    result = {name: content for name, content in files.items() if not is_copy_of(dependency, name)}
    if not listing.has_in_place(dependency):
        return result | {f"charts/{dependency}-0.0.0.tgz": source.archive}

    # The dependency's source is its folder in charts/. Helm doesn't apply a subchart's own
    # .helmignore, so add back the files that `source` left out because of it.
    folder = f"charts/{dependency}/"
    in_place = {name: content for name, content in files.items() if name.startswith(folder)}
    result |= {folder + name: content for name, content in source.files.items()}
    return result | {
        name: content
        for name, content in in_place.items()
        if not name.startswith(f"{folder}charts/")
    }


def _copy_differs(listing: Listing, dependency: str, source: Source) -> bool:
    """Return whether a `file://` dependency's copy in charts/ differs from its source."""
    in_place = f"charts/{dependency}/" if listing.has_in_place(dependency) else ()
    copies = {
        name: real.read_bytes()
        for name, real in listing.readable.items()
        if is_copy_of(dependency, name)
        and not name.startswith(in_place)
        and not listing.workspace.is_ignored(real)
    }
    copies.pop(f"charts/{dependency}/.helmignore", None)  # It has no effect in a subchart.
    if not copies:
        return False

    def contents(archive: bytes) -> dict[str, bytes]:
        return {**unpack_files(archive), f"{dependency}/.helmignore": b""}

    with staged(copies) as folder:
        try:
            archives = [helm_sdk.pack(copy) for copy in (folder / "charts").iterdir()]
        except helm_sdk.SdkError:
            return True
    return any(contents(archive) != contents(source.archive) for archive in archives)


def would_load(source: Source, name: str) -> bool:
    """Return whether a new file of this name would be part of the chart."""
    _, loaded = _pack(source.folder, source.files, {name: b""})
    return name in loaded


def read_metadata(folder: Path) -> dict[str, Any]:
    """Read Chart.yaml and requirements.yaml without Helm, which reports them if they are invalid.

    Raises InputError if they can't be read.
    """
    metadata: dict[str, Any] = {}
    for name in ("Chart.yaml", "requirements.yaml"):
        file = Workspace(folder).find(folder / name)
        text = yamlio.read_text(file, MAX_HANDWRITTEN_MIB) if file else ""
        if not yamlio.find_problem(text):
            metadata |= fields(yamlio.load_all(text), 0)
    return metadata


def read_repositories(folder: Path) -> dict[str, set[str]]:
    """Return the repositories of each of a chart's dependencies, by name. Raises InputError."""
    repositories: dict[str, set[str]] = {}
    for _, dependency in each(read_metadata(folder), "dependencies"):
        name, repository = str(dependency.get("name")), str(dependency.get("repository"))
        if re.fullmatch(r"\w[\w.-]*", name) and "\0" not in repository:
            repositories.setdefault(name, set()).add(repository)
    return repositories


@contextmanager
def staged(files: Mapping[str, bytes]) -> Iterator[Path]:
    """Yield a temporary folder with these files, for the parts of Helm that need one."""
    with TemporaryDirectory(prefix="chartproof-") as temporary:
        folder = Path(temporary, "chart")
        for parent in {(folder / name).parent for name in files}:
            parent.mkdir(parents=True, exist_ok=True)
        for name, content in files.items():
            (folder / name).write_bytes(content)
        yield folder


class Listing:
    """Lists the files in a chart's folder, following links.

    Each name goes into one of three maps: `readable` (to its resolved path), `refused` (to the
    error that says why it may not be read), or `ignored` by git (to its size).
    """

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self.workspace = Workspace(folder)
        self.repositories = read_repositories(folder)
        self.readable: dict[str, Path] = {}
        self.refused: dict[str, InputError] = {}
        self.ignored: dict[str, int] = {}
        self._visits = 0
        self._add_folder("", (self.workspace.folder,))

    @property
    def local_repositories(self) -> dict[str, str]:
        """The paths after `file://`, by chart name."""
        return {
            name: repository.removeprefix(LOCAL)
            for name, repositories in self.repositories.items()
            for repository in sorted(repositories)
            if repository.startswith(LOCAL)
        }

    @cached_property
    def local_sources(self) -> dict[str, Path]:
        """The folders of the `file://` dependencies that belong to the project, by chart name.

        Skip a name that is listed with several repositories. Those dependencies are read from
        charts/, where `helm dependency build` puts them.
        """
        sources = {}
        for name, path in self.local_repositories.items():
            real = self.workspace.find_chart(self.folder / path)
            if real and len(self.repositories[name]) == 1:
                sources[name] = real if self.folder.is_absolute() else Path(os.path.relpath(real))
        return sources

    def has_in_place(self, dependency: str) -> bool:
        """Return whether a `file://` dependency's source is its folder in charts/."""
        folder = os.path.realpath(self.folder / "charts" / dependency)
        return folder == os.path.realpath(self.local_sources[dependency])

    def _add_folder(self, prefix: str, ancestors: tuple[Path, ...]) -> None:
        for entry in self.workspace.entries(ancestors[-1]):
            self._visits += 1
            if self._visits > MAX_FILES:
                raise InputError(f"{self.folder}: has over {MAX_FILES:,} files; expected a chart")
            try:
                self._add_entry(f"{prefix}{entry.name}", entry, ancestors)
            except InputError as refusal:
                if self._visits > MAX_FILES:
                    raise
                self.refused[f"{prefix}{entry.name}"] = refusal

    def _add_entry(self, name: str, entry: Path, ancestors: tuple[Path, ...]) -> None:
        if self.workspace.is_ignored(entry) and not self._is_downloaded(name):
            self._add_ignored(name, entry)
            return

        real = entry
        if entry.is_symlink() or not (entry.is_file() or entry.is_dir()):
            real = self.workspace.resolve(self.folder / name)
        if real in ancestors:
            raise InputError(f"{self.folder / name}: leads to {real}: links in a circle")

        if real.is_dir():
            self._add_folder(f"{name}/", (*ancestors, real))
        elif real.stat().st_size > MAX_FILE_BYTES:
            raise InputError(f"{self.folder / name}: is too large for Helm; add it to .helmignore")
        else:
            self.readable[name] = real

    def _add_ignored(self, name: str, entry: Path) -> None:
        if entry.is_symlink() or name.endswith(".lock"):
            return

        files = [entry] if entry.is_file() else islice(entry.rglob("*"), _IGNORED_SAMPLE_SIZE)
        for file in files:
            if not file.is_symlink() and file.is_file():
                self.ignored[Path(name, file.relative_to(entry)).as_posix()] = file.stat().st_size

    def _is_downloaded(self, name: str) -> bool:
        """Return whether a file may be a subchart that `helm dependency build` downloaded.

        Downloaded subcharts are often in .gitignore, but must be read anyway.
        """
        if name == "charts":
            return True
        if not any(is_copy_of(dependency, name) for dependency in self.repositories):
            return False
        # A subchart counts as downloaded only if git ignores all of it. An ignored file in a
        # tracked subchart may be a secret, like any other ignored file.
        return self.workspace.is_ignored(self.workspace.folder.joinpath(*name.split("/")[:2]))


def _is_unparsed(name: str) -> bool:
    """Return whether Helm loads a file without parsing it, so that a placeholder can replace it."""
    return name not in _ALWAYS_READ and not name.startswith("charts/")


def _name_in_subchart(name: str, files: Mapping[str, bytes]) -> str:
    """Return a file's name relative to the innermost unpacked subchart that holds it."""
    folders = [parent for parent in Path(name).parents if parent.parent.name == "charts"]
    for folder in folders:
        if f"{folder.as_posix()}/Chart.yaml" in files:
            return Path(name).relative_to(folder).as_posix()
    return name


def is_copy_of(dependency: str, name: str) -> bool:
    """Return whether a file belongs to a dependency's archive or folder in charts/."""
    pattern = rf"charts/{re.escape(dependency)}(-v?\d+\.\d+[^/]*\.tgz|/.*)?"
    return re.fullmatch(pattern, name, re.DOTALL) is not None


def _pack(
    folder: Path, files: Mapping[str, bytes], placeholders: Mapping[str, bytes]
) -> tuple[bytes, dict[str, bytes]]:
    """Let Helm load the files. Return its archive, and the archive's files by relative name."""
    with staged({**files, **placeholders}) as copy:
        try:
            archive = helm_sdk.pack(copy)
        except helm_sdk.SdkError as error:
            reason = str(error).replace(str(copy), str(folder))
            raise InputError(explain_unreadable(folder, files, reason)) from error
    return archive, {
        name.partition("/")[2]: content for name, content in unpack_files(archive).items()
    }


def explain_unreadable(path: Path, files: Mapping[str, bytes], reason: str) -> str:
    """Explain why Helm can't load a chart. Raises InputError for invalid YAML, with its line."""
    for name in ("Chart.yaml", "values.yaml"):
        yamlio.explain_refusal(yamlio.decode(files.get(name, b""), path / name), path / name)

    if ".helmignore" in files and ("pattern" in reason or "double-star" in reason):
        ignore = path / ".helmignore"
        lines = files[".helmignore"].splitlines()
        line = next((number for number, line in enumerate(lines, 1) if b"**" in line), None)
        return f"{ignore}:{line}: {reason}" if line else f"{ignore}: {reason}"

    return f"{path}: {reason}"
