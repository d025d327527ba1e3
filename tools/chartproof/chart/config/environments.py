"""Environments: values files such as `values-prod.yaml` that become cases by matching a pattern."""

import os
import re
from collections.abc import Collection, Iterable, Iterator, Mapping
from dataclasses import dataclass, replace
from fnmatch import fnmatchcase
from functools import cached_property
from pathlib import Path

from chartproof.chart.config.cases import Case
from chartproof.chart.config.near_misses import find_similar
from chartproof.chart.config.node import Node
from chartproof.chart.config.settings import apply
from chartproof.encryption import find_encrypted
from chartproof.workspace import Workspace

_DEFAULT_PATTERNS = ("values-*.yaml", "values-*.yml")
_CI_PATTERN = "ci/*-values.yaml"
_SETTINGS = ("values", "set", "release", "namespace", "kubeVersion", "apiVersions", "objects")
KEYS = ("files", "exclude", "deployValuesAlone", *_SETTINGS)
"""The keys of the `environments` section."""

_CHART = "{chart}"
_PATTERN = re.compile(r"(\.\./)*(?!/)(?!.*(\.\.|\*\*))[^?\[\0*]*\*[^?\[\0]*")
"""A relative path with a `*`.

`..` is allowed only at the start, so that `_pattern` can check that it stays in the project.
"""


@dataclass(frozen=True)
class Environments:
    """The environments of the chart in `folder`.

    `excluded` holds the patterns of `environments.exclude` in chartproof.yaml, and `section` the
    other settings under `environments`. Methods raise InputError.
    """

    folder: Path
    section: Mapping[str, Node]
    excluded: Collection[str]

    def shared_case(self, base: Case) -> Case:
        """Return `base` as an environment, with the settings that all environments share."""
        settings = {key: node for key, node in self.section.items() if key in _SETTINGS}
        return apply(replace(base, is_environment=True), settings)

    def cases(self, shared: Case, declared_files: Collection[Path]) -> Iterator[Case]:
        """Yield a case for each matching file, unless it is encrypted or another case uses it.

        Each case adds its file to `shared`, which comes from `shared_case`.
        """
        names = self._names_by_file()
        skipped = {file.resolve() for file in (*declared_files, *shared.files, *self.encrypted())}

        for file, name in names.items():
            if file.resolve() not in skipped:
                yield replace(shared, name=name, files=(*shared.files, file), home=file)

    def may_deploy_values_alone(self) -> bool:
        """Return whether somebody may deploy values.yaml without an environment's file."""
        setting = self.section.get("deployValuesAlone")
        return setting is None or setting.flag()

    def encrypted(self) -> list[Path]:
        """Return the files that match, but are encrypted."""
        return find_encrypted([*self._names_by_file()])

    def matching_files(self) -> Iterator[Path]:
        """Yield the files that match, even if they are excluded or their names are misspelled."""
        for pattern in self._patterns():
            yield from (*self.folder.glob(pattern), *find_similar(self.folder, pattern))

    def unmatched(self) -> list[Node]:
        """Return the configured patterns that match no file."""
        if "files" not in self.section:
            return []

        nodes = self.section["files"].each()
        return [node for node in nodes if not any(self.folder.glob(self._pattern(node)))]

    def misnamed(self, used: Collection[Path]) -> Iterator[tuple[Path, str]]:
        """Yield each file whose name almost makes it a case, with the pattern that it misses.

        Leave out the `used` files, and those that would be skipped under the right name too.
        """
        known = {file.resolve() for file in (*used, *self._names_by_file())}

        for pattern in (*self._patterns(), _CI_PATTERN):
            for file in find_similar(self.folder, pattern):
                name = file.relative_to(self.folder).as_posix()
                is_hidden = any(part != ".." and part[0] == "." for part in name.split("/"))
                if file.resolve() in known or is_hidden or self.is_excluded(name):
                    continue
                if self._is_readable(file) and not find_encrypted([file]):
                    yield file, pattern

    def matches_any(self, files: Collection[Path]) -> bool:
        """Return whether a pattern matches one of `files`: resolved paths that need not exist."""
        for pattern in self._patterns():
            prefix = _fixed_folder(pattern)
            start = (self._workspace.folder / prefix).resolve()
            inside = (file.relative_to(start) for file in files if start in file.parents)
            if any(self._case_name((prefix / file).as_posix(), pattern) for file in inside):
                return True
        return False

    def is_excluded(self, file: str) -> bool:
        """Return whether `exclude` lists a file or its folder. `file` is a path from the chart."""
        patterns = [_expand(pattern, self.folder).rstrip("/") for pattern in self.excluded]
        # As in .gitignore, `**/a.yaml` also matches the `a.yaml` that is in no folder.
        patterns += [pattern.replace("**/", "") for pattern in patterns]
        return any(fnmatchcase(f"{file}/", f"{pattern}/*") for pattern in patterns)

    @cached_property
    def _workspace(self) -> Workspace:
        return Workspace(self.folder)

    def _names_by_file(self) -> dict[Path, str]:
        names = {}
        for pattern in self._patterns():
            for file in sorted(self.folder.glob(pattern)):
                name = self._case_name(file.relative_to(self.folder).as_posix(), pattern)
                if name and self._is_readable(file):
                    names[file] = name
        return names

    def _case_name(self, file: str, pattern: str) -> str | None:
        return None if self.is_excluded(file) else _name(file, pattern)

    def _patterns(self) -> Iterable[str]:
        if "files" not in self.section:
            return _DEFAULT_PATTERNS
        return map(self._pattern, self.section["files"].each())

    def _pattern(self, node: Node) -> str:
        pattern = _expand(node.string(), self._workspace.folder)
        if not _PATTERN.fullmatch(pattern):
            raise node.error(
                f"expected a path from the chart with a *, such as envs/*.yaml, found {pattern}"
            )

        start = (self._workspace.folder / _fixed_folder(pattern)).resolve()
        if not start.is_relative_to(self._workspace.root):
            raise node.error(f"leads to {start}; expected files in {self._workspace.root}")
        return pattern

    def _is_readable(self, file: Path) -> bool:
        """Return whether this is a file, and git ignores neither it nor the target of a link."""
        link = file.parent.resolve() / file.name
        if any(map(self._workspace.is_ignored, (link, Path(os.path.realpath(file))))):
            return False
        return self._workspace.resolve(file).is_file()


def _expand(pattern: str, folder: Path) -> str:
    """Return a pattern of `files` or `exclude` without `./`, and with `{chart}` filled in."""
    return pattern.removeprefix("./").replace(_CHART, folder.resolve().name)


def _fixed_folder(pattern: str) -> Path:
    """Return the folder before the first star."""
    return Path(pattern.partition("*")[0].rpartition("/")[0])


def _name(file: str, pattern: str) -> str | None:
    """Return a file's case name: the parts that the pattern's stars match, joined by dashes.

    Return None if the file doesn't match. As in a shell, a star doesn't match a hidden name.
    """
    match = re.fullmatch(re.escape(pattern).replace(r"\*", "([^./][^/]*)"), file)
    return "-".join(match.groups()) if match else None
