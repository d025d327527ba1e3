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
_SHOWN = re.compile(rf"\n?{_MARKS.pattern}\n?")
_MARK = """\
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
_SHOW = '\n{{ printf "chartproof: marks %s" (get . "chartproofMarks" | default dict | toJson) }}\n'


def with_failures(archive: bytes, branches: Branches) -> bytes:
    """Return an archive that fails when a render takes one of the branches."""
    return _written(archive, branches, _failure)


def failed_in(message: str) -> int | None:
    """Return the number of the branch that raised an error, or None."""
    found = _FAILURE.search(message)
    return int(found[1]) if found else None


def with_marks(archive: bytes, branches: Branches) -> bytes:
    """Return an archive whose output lists the branches taken."""
    files = {branch.file for branch in branches.values()}
    # A template without branches may be the last to include a partial that has some.
    files |= {name for name in unpack_files(archive) if name.split("/")[1:2] == ["templates"]}
    return _written(archive, branches, _mark, dict.fromkeys(files, _SHOW), _MARK)


def without_marks(text: str) -> str:
    """Remove the line of marks from a template's output."""
    return _SHOWN.sub("", text)


def marks(output: Iterable[str]) -> set[int]:
    """Read the marks in the output of templates."""
    found = (json.loads(told[1]) for text in output for told in _MARKS.finditer(text))
    return {int(number) for each in found for number in each}


def _failure(number: int, _branch: Branch) -> str:
    return f'{{{{ fail "chartproof: branch {number}" }}}}'


def _mark(number: int, branch: Branch) -> str:
    trim = " -" if branch.trims else " "
    return f'{{{{ $chartproof := include "chartproof.mark" (list $ "{number}"){trim}}}}}'


def _written(
    archive: bytes,
    branches: Branches,
    probe: Callable[[int, Branch], str],
    ends: Mapping[str, str] | None = None,
    more: str = "",
) -> bytes:
    """Insert a probe in each branch, append `ends` to their files, and `more` to the first."""
    texts: dict[str, dict[int, str]] = {}
    for number, branch in branches.items():
        places = texts.setdefault(branch.file, {})
        # An empty body starts at the same offset as the next branch.
        places[branch.start] = (
            places.get(branch.start, "") + branch.opened_by + probe(number, branch)
        )
    first = min(texts, default="")

    def change(name: str, content: bytes) -> bytes:
        if name not in texts and name not in (ends or {}):
            return content
        text = content.decode(errors="replace")
        for at, inserted in sorted(texts.get(name, {}).items(), reverse=True):
            text = text[:at] + inserted + text[at:]
        return (text + (ends or {}).get(name, "") + (more if name == first else "")).encode()

    return repack(unpack_files(archive), change)
