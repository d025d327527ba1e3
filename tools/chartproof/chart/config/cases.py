"""Test cases: named sets of values and render options."""

import re
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import cached_property
from pathlib import Path
from typing import Any

from chartproof.chart.config.node import Node
from chartproof.chart.helm.options import RenderOptions
from chartproof.chart.values import Override, load_values, merge
from chartproof.errors import InputError
from chartproof.workspace import Workspace

_CI_FILE = re.compile(r"(?P<name>.*)-values\.ya?ml", re.IGNORECASE)
_EXCLUDE_ADVICE = (
    "Its name makes this file a case. If it is a template for another tool,"
    " list it under environments.exclude in chartproof.yaml"
)


@dataclass(frozen=True)
class Mask:
    """Fields to hide in snapshots because they change with every render.

    `object` is a `Kind/name` pattern that matches the full or the short name. `paths` are JSON
    pointers (RFC 6901), in which `*` matches any one key or index, and a name selects an item.
    """

    object: str
    paths: tuple[str, ...]
    node: Node | None = field(default=None, compare=False, repr=False)
    """The mask's entry in a chartproof.yaml, or None if it is built in."""


@dataclass(frozen=True)
class Case:
    """A named set of values and render options.

    `sets` override `inline`, which overrides `files`. `home` is the file that defines the case.
    With an `expected_failure`, the render must fail with a message that contains it.

    `is_partial` marks a case from a helm-unittest suite. Its values may be placeholders, and only
    have to work for the `templates` that the suite selects (all, if empty), except for the
    `excluded_templates`.

    `is_environment` marks a case that was found by a file pattern, such as `values-*.yaml`. `home`
    is then the matching file, and the other settings are shared by all environments. In a
    values folder, every case counts as an environment, because any case may have real passwords.

    Example:
        >>> Case("large", inline={"replicas": 2}, sets=("replicas=3",)).values
        {'replicas': 3}
    """

    name: str
    files: tuple[Path, ...] = ()
    sets: tuple[Override, ...] = ()
    options: RenderOptions = field(default_factory=RenderOptions)
    inline: Mapping[str, Any] = field(default_factory=dict, hash=False)
    masks: tuple[Mask, ...] = ()
    expected_failure: str | None = None
    home: Path | None = None
    is_partial: bool = False
    templates: tuple[str, ...] = ()
    excluded_templates: tuple[str, ...] = ()
    object_files: tuple[Path, ...] = ()
    is_environment: bool = False

    def __post_init__(self) -> None:
        object.__setattr__(self, "options", replace(self.options, case=self.name))

    @cached_property
    def values(self) -> dict[str, Any]:
        """The result of merging `files`, `inline` and `sets`. Raises InputError."""
        values: dict[str, Any] = {}
        for file in self.files:
            try:
                values = merge(values, load_values([file]))
            except InputError as error:
                if self.is_environment and file == self.home:
                    raise InputError(f"{error}\n{_EXCLUDE_ADVICE}") from error
                raise
        return load_values(sets=self.sets, inline=merge(values, self.inline))

    def with_values(self, files: Sequence[Path], sets: Sequence[Override]) -> Case:
        """Return a copy with extra values files and `--set` expressions. Raises InputError."""
        inline = self.inline
        if inline:  # Inline values override files, so merge the new files into them too.
            inline = merge(inline, load_values(files))
        return replace(self, files=(*self.files, *files), inline=inline, sets=(*self.sets, *sets))

    def failure_mismatch(self, message: str | None) -> str | None:
        """Explain how the outcome differs from the expected failure, or return None.

        `message` is the error message, or None if the render succeeded.
        """

        expected = self.expected_failure or ""
        if message is None:
            return f"case {self.name} renders, but should fail with: {expected}"
        if expected not in message:
            return f"case {self.name} should fail with: {expected}\nbut fails with: {message}"
        return None


def with_options(case: Case, **changes: Any) -> Case:
    """Return a case with some of its render options replaced."""
    return replace(case, options=replace(case.options, **changes))


def ci_cases(
    folder: Path, has_other_use: Callable[[Path], bool] = lambda _: False
) -> dict[str, Case]:
    """Return a case for each ci/<name>-values.yaml of the chart in `folder`. Raises InputError.

    A file with another spelling of that suffix, such as .yml, counts unless it `has_other_use`.
    """
    workspace = Workspace(folder)
    cases = {}
    for file in sorted(folder.glob("ci/*")):
        match = _CI_FILE.fullmatch(file.name)
        if not (match and workspace.find(file)):
            continue
        if not file.name.endswith("-values.yaml") and has_other_use(file):
            continue

        name = match["name"]
        if name in cases:
            raise InputError(f"{file}: another case has the name {name}; rename the file")
        cases[name] = Case(name, (file,), home=file)
    return cases
