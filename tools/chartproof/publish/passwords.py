"""Refusing to package an environment's file whose values go into a Secret.

A template can encode or hash a password, so searching the output for it isn't enough. This module
renders the chart with stand-ins for the file's values, and sees whether a Secret changes.
"""

import base64
import re
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from functools import cached_property
from pathlib import Path
from typing import Any

from chartproof import yamlio
from chartproof.chart.chart import Chart
from chartproof.chart.config.cases import Case
from chartproof.chart.config.file import base_case, cases_by_name, check_names, environments_of
from chartproof.chart.helm.options import RenderOptions
from chartproof.chart.rendering.pinning import FIXED, render_pinned
from chartproof.chart.templates.lexer import STRING
from chartproof.chart.values import assign, load_values, merge
from chartproof.errors import ChartproofError, InputError
from chartproof.kubernetes.exposed_secrets import find_secrets
from chartproof.paths import FieldPath, dig, fields, format_path, leaves
from chartproof.secret_names import SECRET_NAME

_STAND_INS = ({str: "YWFh" * 8, int: 1001}, {str: "YmJi" * 8, int: 1002})
"""Two replacements for each type of value. The strings are valid base64."""
_MIN_LENGTH = 4
"""A shorter number is a count, and a shorter text can be part of another by chance."""
_NAMES_A_SECRET = re.compile(rf"(?!existing).*{SECRET_NAME}", re.IGNORECASE)
_CHECKS = {"required": "default", "fail": "and ``"}
"""The functions that refuse values, each with a harmless call that takes the same arguments."""
_WORD = re.compile(rf"{STRING}|[.$]?\w+")


def check_no_passwords(chart: Chart) -> None:
    """Raise InputError if the archive would show what an environment puts into a Secret."""
    shipped = {chart.locate(name).resolve() for name in chart.contents}

    for name in chart.local_charts:
        folder = chart.locate(f"{name}/Chart.yaml").parent
        for file, case in _environment_files(folder):
            if file.resolve() in shipped and (path := _find_password(folder, file, case)):
                # Helm ignores the .helmignore of a subchart that is unpacked in charts/.
                owner = (
                    chart.path if file.resolve().is_relative_to(chart.path.resolve()) else folder
                )
                raise InputError(
                    f"{file}:{yamlio.line_of(yamlio.read_text(file), path)}: {format_path(path)}"
                    " goes into a Secret, and everyone could read it in the archive."
                    f" List the file in {owner / '.helmignore'}. If it is an example for the"
                    " chart's users, name it under `cases` in chartproof.yaml instead"
                )


def _environment_files(folder: Path) -> Iterator[tuple[Path, Case]]:
    """Yield the files that the environments are deployed with, each with a case that uses it."""
    environments = environments_of(folder)
    shared = environments.shared_case(base_case(folder))
    try:
        cases = [*cases_by_name(folder).values()]
    except InputError:  # Only tests need valid cases, and an unpacked subchart may lack its ci/.
        cases = [*environments.cases(shared, ())]

    check_names(folder, cases)
    for case in (*cases, shared):
        if case.is_environment:
            yield from ((file, case) for file in case.files if file in (*shared.files, case.home))


def _find_password(folder: Path, file: Path, case: Case) -> FieldPath | None:
    """Return the path of a value that a file changes and that goes into a Secret, or None."""
    chart, values, own = Chart.load(folder), case.values, load_values([file])
    paths = [
        path
        for path, value in leaves(own)
        if _may_be_secret(value) and value != dig(chart.values, *path)
    ]
    return _Trace(_without_checks(chart), merge(values, own), case.options).find(paths)


def _without_checks(chart: Chart) -> Chart:
    """Return a chart that takes stand-ins, and needs no values that only a deployment passes."""

    def disarm(action: str) -> str:
        return _WORD.sub(lambda word: _CHECKS.get(word[0], word[0]), action)

    return chart.without_schema.with_actions(disarm)


def _may_be_secret(value: Any) -> bool:
    if type(value) in (int, float):
        return len(f"{value:.0f}") >= _MIN_LENGTH
    return isinstance(value, str) and bool(value.strip())


@dataclass(frozen=True)
class _Trace:
    """Follows values into the Secrets of a release."""

    chart: Chart
    values: Mapping[str, Any]
    options: RenderOptions

    def find(self, paths: Sequence[FieldPath]) -> FieldPath | None:
        """Return the first path whose value goes into a Secret. Halving saves most renders."""
        if self._original is None:
            return next(filter(self._looks_secret, paths), None)

        replaced = self._render(paths, _STAND_INS[0])
        if replaced == self._original:
            return None
        if half := len(paths) // 2:
            return self.find(paths[:half]) or self.find(paths[half:])

        # Both stand-ins have the same effect if the value only chooses a branch, or if they
        # break a template. Then only its name or its text can give a password away.
        (path,) = paths
        text = str(dig(self.values, *path))
        is_copied = any(_overlap(text, secret) for secret in self._original - (replaced or set()))
        if is_copied or _has_secret_name(path) or replaced != self._render(paths, _STAND_INS[1]):
            return path
        return None

    def _looks_secret(self, path: FieldPath) -> bool:
        """Return whether a value is named like a password, or contains one, as a URL may."""
        return _has_secret_name(path) or any(find_secrets("", str(dig(self.values, *path))))

    @cached_property
    def _original(self) -> set[str] | None:
        return self._render((), {})

    def _render(self, paths: Sequence[FieldPath], stand_ins: Mapping[type, Any]) -> set[str] | None:
        """Return the Secrets' values with stand-ins at `paths`, or None if the render fails."""
        values = self.values
        for path in paths:
            is_text = isinstance(dig(values, *path), str)
            values = assign(values, path, stand_ins[str if is_text else int])

        with suppress(ChartproofError):
            release = render_pinned(self.chart, values, self.options, FIXED)
            return {text for secret in release.of_kind("Secret") for text in _texts(secret.body)}
        return None


def _texts(secret: Mapping[str, Any]) -> Iterator[str]:
    """Yield a Secret's values as they are written, and also decoded."""
    yield from map(str, fields(secret, "stringData").values())
    for text in map(str, fields(secret, "data").values()):
        yield text
        with suppress(ValueError):
            yield base64.b64decode(text).decode()


def _overlap(one: str, other: str) -> bool:
    shorter, longer = sorted((one, other), key=len)
    return len(shorter) >= _MIN_LENGTH and shorter in longer


def _has_secret_name(path: FieldPath) -> bool:
    return bool(_NAMES_A_SECRET.fullmatch(str(path[-1])))
