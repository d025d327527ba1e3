"""Template instrumentation that detects which branches a render takes.

A probe is an action that is inserted at the start of a branch. There are two kinds. A mark adds the
branch's number to a map in the root context, so one render detects many branches, but only in
templates that can reach that context. A `fail` works anywhere, but detects only one branch per
render. We use marks first, then failures for the remaining branches.
"""

import re
from collections.abc import Callable, Mapping

from chartproof.chart.helm.archive import pack_files, unpack_files
from chartproof.chart.templates.branches import Branch

Branches = Mapping[int, Branch]
"""Branches by number."""

_FAILURE = re.compile(r"chartproof: branch (\d+)\b")
_MARKS_FILE = "!chartproof-marks.txt"
"""Helm renders templates in reverse order of their names, so this one comes last."""
_MARK_HELPER = """\
{{- define "chartproof.mark" -}}
{{- $scope := index . 0 -}}
{{- $top := false -}}
{{- $map := "map[string]interface {}" -}}
{{- if and (eq (typeOf $scope) $map "common.Values") (hasKey $scope "Release") -}}
{{- $top = $scope -}}
{{- else if eq (kindOf $scope) "map" "slice" -}}
{{- range $scope -}}
{{- if . -}}{{- if kindIs "map" . -}}
{{- if and (eq (typeOf .) $map "common.Values") (hasKey . "Release") -}}{{- $top = . -}}{{- end -}}
{{- end -}}{{- end -}}
{{- end -}}
{{- end -}}
{{- if $top -}}
{{- $marks := get $top "chartproofMarks" | default dict -}}
{{- $_ := set $marks (index . 1) true -}}
{{- $_ := set $top "chartproofMarks" $marks -}}
{{- end -}}
{{- end -}}
"""
"""This runs thousands of times in a render, so it makes the cheapest tests first."""
_PRINT_MARKS = '{{ get . "chartproofMarks" | default dict | toJson }}'


def with_failures(archive: bytes, branches: Branches) -> bytes:
    """Return an archive that fails when a render takes one of the branches."""
    return pack_files(_instrument(archive, branches, _failure_probe).items())


def failed_branch(message: str) -> int | None:
    """Return the number of the branch that raised an error, or None."""
    match = _FAILURE.search(message)
    return int(match[1]) if match else None


def with_marks(archive: bytes, branches: Branches) -> bytes:
    """Return an archive whose output lists the branches taken."""
    files = _instrument(archive, branches, _mark_probe)
    chart = next(iter(files)).partition("/")[0]
    files[f"{chart}/templates/{_MARKS_FILE}"] = (_MARK_HELPER + _PRINT_MARKS).encode()
    return pack_files(files.items())


def split_marks(output: Mapping[str, str]) -> tuple[set[int], dict[str, str]]:
    """Return the numbers of the branches taken, and the output of the chart's own templates."""
    marks = "".join(text for name, text in output.items() if name.endswith(_MARKS_FILE))
    rest = {name: text for name, text in output.items() if not name.endswith(_MARKS_FILE)}
    return {int(number) for number in re.findall(r'"([0-9]{1,9})"', marks)}, rest


def _failure_probe(number: int, _branch: Branch) -> str:
    return f'{{{{ fail "chartproof: branch {number}" }}}}'


def _mark_probe(number: int, branch: Branch) -> str:
    trim = " -" if branch.trims else " "
    return f'{{{{ $chartproof := include "chartproof.mark" (list $ "{number}"){trim}}}}}'


def _instrument(
    archive: bytes, branches: Branches, probe: Callable[[int, Branch], str]
) -> dict[str, bytes]:
    """Return the files of an archive, with a probe in each branch."""
    probes: dict[str, dict[int, str]] = {}
    for number, branch in branches.items():
        by_offset = probes.setdefault(branch.file, {})
        # An empty body starts at the same offset as the next branch.
        earlier = by_offset.get(branch.start, "")
        by_offset[branch.start] = earlier + branch.opened_by + probe(number, branch)

    files = dict(unpack_files(archive))
    for name, by_offset in probes.items():
        text = files[name].decode("utf-8-sig", "replace")
        for offset, inserted in sorted(by_offset.items(), reverse=True):
            text = text[:offset] + inserted + text[offset:]
        files[name] = text.encode()
    return files
