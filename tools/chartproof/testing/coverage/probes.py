"""Template instrumentation that detects which branches a render takes.

Marks record many branches in one render, but they are stored in the root context, so they only work
where a template can reach it. An inserted `fail` works anywhere, but detects only one branch per
render. We use marks first, then failures for the remaining branches.
"""

import json
import re
from collections.abc import Callable, Iterable, Mapping

from chartproof.chart.archive import repack, unpack_files
from chartproof.testing.coverage.branches import Branch

Branches = Mapping[int, Branch]
"""Branches by number."""

_FAILURE = re.compile(r"chartproof: branch (\d+)\b")
_MARKS = re.compile(r"chartproof: marks (\{[^\n]*?\})")
_MARKS_LINE = re.compile(rf"\n?{_MARKS.pattern}\n?")
_MARK_HELPER = """\
{{- define "chartproof.mark" -}}
{{- $scope := index . 0 -}}
{{- $top := dict -}}
{{- if and (kindIs "map" $scope) (hasKey $scope "Release") -}}
{{- $top = $scope -}}
{{- else if or (kindIs "map" $scope) (kindIs "slice" $scope) -}}
{{- range $_, $held := $scope -}}
{{- if kindIs "map" $held -}}
{{- if hasKey $held "Release" -}}{{- $top = $held -}}{{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- $marks := get $top "chartproofMarks" | default dict -}}
{{- $_ := set $marks (index . 1) true -}}
{{- $_ := set $top "chartproofMarks" $marks -}}
{{- end -}}
"""
_PRINT_MARKS = (
    '\n{{ printf "chartproof: marks %s" (get . "chartproofMarks" | default dict | toJson) }}\n'
)


def with_failures(archive: bytes, branches: Branches) -> bytes:
    """Return an archive that fails when a render takes one of the branches."""
    return _instrument(archive, branches, _failure_probe, {})


def failed_branch(message: str) -> int | None:
    """Return the number of the branch that raised an error, or None."""
    match = _FAILURE.search(message)
    return int(match[1]) if match else None


def with_marks(archive: bytes, branches: Branches) -> bytes:
    """Return an archive whose output lists the branches taken."""
    probed = {branch.file for branch in branches.values()}
    # A template without branches may be the last to include a partial that has some.
    templates = {name for name in unpack_files(archive) if name.split("/")[1:2] == ["templates"]}

    endings = dict.fromkeys(probed | templates, _PRINT_MARKS)
    if probed:
        endings[min(probed)] += _MARK_HELPER
    return _instrument(archive, branches, _mark_probe, endings)


def without_marks(text: str) -> str:
    """Remove the line of marks from a template's output."""
    return _MARKS_LINE.sub("", text)


def read_marks(output: Iterable[str]) -> set[int]:
    """Read the marks in the output of templates."""
    numbers: set[int] = set()
    for text in output:
        for match in _MARKS.finditer(text):
            numbers.update(map(int, json.loads(match[1])))
    return numbers


def _failure_probe(number: int, _branch: Branch) -> str:
    return f'{{{{ fail "chartproof: branch {number}" }}}}'


def _mark_probe(number: int, branch: Branch) -> str:
    trim = " -" if branch.trims else " "
    return f'{{{{ $chartproof := include "chartproof.mark" (list $ "{number}"){trim}}}}}'


def _instrument(
    archive: bytes,
    branches: Branches,
    probe: Callable[[int, Branch], str],
    endings: Mapping[str, str],
) -> bytes:
    """Insert a probe in each branch, and append `endings` to their files."""
    probes: dict[str, dict[int, str]] = {}
    for number, branch in branches.items():
        by_offset = probes.setdefault(branch.file, {})
        # An empty body starts at the same offset as the next branch.
        earlier = by_offset.get(branch.start, "")
        by_offset[branch.start] = earlier + branch.opened_by + probe(number, branch)

    def change(name: str, content: bytes) -> bytes:
        if name not in probes and name not in endings:
            return content

        text = content.decode(errors="replace")
        for offset, inserted in sorted(probes.get(name, {}).items(), reverse=True):
            text = text[:offset] + inserted + text[offset:]
        return (text + endings.get(name, "")).encode()

    return repack(unpack_files(archive), change)
