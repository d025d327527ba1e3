"""Finding out whether an error only means that the user must supply a value.

`ingress.enabled=true` with an empty host isn't a bug in the chart. To tell the two apart, we give
each unset value a placeholder, render again, and see whether it fills a gap where the error is.
A placeholder that replaces a default, or turns the faulty part off, explains nothing.
"""

import re
from collections.abc import Collection, Iterator, Mapping
from contextlib import suppress
from dataclasses import dataclass
from functools import cached_property
from typing import Any, NamedTuple

from chartproof.chart.chart import Chart
from chartproof.chart.helm.options import RenderOptions
from chartproof.chart.rendering.manifest import Manifest
from chartproof.chart.rendering.render import TemplateError, render, render_files
from chartproof.chart.values import merge, paths, with_value
from chartproof.errors import ChartproofError
from chartproof.kubernetes.texts import text_at
from chartproof.lint.findings import Finding
from chartproof.paths import FieldPath, leaves

_PLACEHOLDER = "unsetvalue"
_NEARBY_LINES = 4
_GAP = re.compile(rf"{_PLACEHOLDER}|%!\w\(<nil>\)|<nil>|<no value>")
_SHOWS_A_GAP = re.compile(rf"{_GAP.pattern}|''|'[-.:/]|\w[-.:/]'|is missing|null")
_VALUE = re.compile(r"\.Values\.(\w+(?:\.\w+)*)")
_NIL_ARGUMENT = re.compile(r"invalid value; expected|wrong type for value; .* got interface \{\}")
"""What text/template says when a function gets nil."""


class _Gap(NamedTuple):
    """A field in which an unset value is missing. `object` and `field` are as in a finding."""

    object: str
    field: str
    value: FieldPath
    is_in_file: bool


@dataclass(frozen=True)
class UnsetValues:
    """The values that are null, empty or left out in one render of a chart.

    `nearby` are the values that the lines around an error read.
    """

    chart: Chart
    values: Mapping[str, Any]
    options: RenderOptions
    nearby: Collection[FieldPath]

    def cause_of(self, finding: Finding) -> FieldPath | None:
        """Return the unset value that causes a rule's error or a failed render, or None."""
        if finding.object:
            return self._cause_of_field(finding)
        if finding.template:
            return self._cause_in_source(finding)

        crash = self._crash(self.values)
        causes = self._causes_of_crash(crash) if crash else self._causes_of_invalid_yaml()
        return next(causes, None)

    @cached_property
    def _unset(self) -> dict[FieldPath, Any]:
        """The unset values that templates mention, each with a placeholder of its type."""
        declared = dict(paths(merge(self.chart.own_values, self.values)))
        folder = f"{self.chart.name}/templates/"
        own = (text for name, text in self.chart.templates.items() if name.startswith(folder))
        source = "\n".join(own)
        for name in _VALUE.findall(source):
            path: FieldPath = tuple(name.split("."))
            # values.yaml often shows an optional key only in a comment.
            if len(path) == 1 or isinstance(declared.get(path[:-1], False), dict | None):
                declared.setdefault(path, None)

        words = set(re.findall(r"[\w-]+", " ".join(self.chart.templates.values())))
        return {
            path: [_PLACEHOLDER] if value == [] else _PLACEHOLDER
            for path, value in declared.items()
            if value in (None, "", []) and path[-1] in words
        }

    def _with_placeholder(self, path: FieldPath) -> dict[str, Any]:
        return with_value(self.values, path, self._unset[path])

    def _crash(self, values: Mapping[str, Any]) -> str | None:
        try:
            render_files(self.chart, values, self.options)
        except TemplateError as error:
            return str(error)
        except ChartproofError:
            return None
        return None

    def _causes_of_crash(self, crash: str) -> Iterator[FieldPath]:
        for path in sorted(self._unset, key=lambda path: not _mentions(crash, path)):
            # The message quotes the line, but the value may have reached it in a variable.
            is_suspect = _mentions(crash, path) or _NIL_ARGUMENT.search(crash)
            if not is_suspect:
                continue
            remaining = self._crash(self._with_placeholder(path))
            if remaining is None or (remaining != crash and _mentions(crash, path)):
                yield path

    def _causes_of_invalid_yaml(self) -> Iterator[FieldPath]:
        """Yield the values that leave a gap which changes the syntax, as in `url: :5432`."""
        for path in self._unset:
            with suppress(ChartproofError):
                filled = render(self.chart, self._with_placeholder(path), self.options)
                filled.parse()
                original = render_files(self.chart, self.values, self.options).files
                changed = [name for name, text in filled.files.items() if _PLACEHOLDER in text]
                if changed and all(
                    _fills_gap(filled.files[name], original[name]) for name in changed
                ):
                    yield path

    def _cause_in_source(self, finding: Finding) -> FieldPath | None:
        """Trace a finding outside of any object, as in the notes."""
        gap = _GAP.search(finding.message)
        source = self._source(finding)
        return next((path for path in self._unset if gap and _mentions(source, path)), None)

    def _cause_of_field(self, finding: Finding) -> FieldPath | None:
        if empty_list := self._empty_list_at(finding):
            return empty_list

        for gap in self._gaps(finding):
            if gap.object != finding.object or not _is_at(gap.field, finding.field):
                continue
            # A file may have gaps that are far from the error.
            if not gap.is_in_file or _GAP.search(finding.message):
                return gap.value
        return None

    def _empty_list_at(self, finding: Finding) -> FieldPath | None:
        """Return the empty list that leaves the faulty field empty.

        No placeholder fits a list of maps, so this goes by the lines that follow the field.
        """
        empty_fields = (
            manifest.field_name(at)
            for manifest in self._manifests
            if f"{manifest.kind}/{manifest.name}" == finding.object
            for at, value in leaves(manifest.body)
            if value in (None, [])
        )
        if not any(_is_at(field, finding.field) for field in empty_fields):
            return None

        first = (finding.line or 1) - 1
        lines = "\n".join(self._source(finding).splitlines()[first : first + _NEARBY_LINES])
        values = leaves(merge(self.chart.own_values, self.values))
        return next((at for at, value in values if value == [] and _mentions(lines, at)), None)

    @cached_property
    def _manifests(self) -> tuple[Manifest, ...]:
        return render(self.chart, self.values, self.options).manifests

    def _source(self, finding: Finding) -> str:
        for name, text in self.chart.templates.items():
            if str(self.chart.locate(name)) == finding.template:
                return text
        return ""

    def _gaps(self, finding: Finding) -> Iterator[_Gap]:
        """Yield the fields in which an unset value leaves a gap. Each value costs a render."""
        paths = [path for path in self._unset if path in self.nearby]
        if _SHOWS_A_GAP.search(finding.message):  # A helper may have left it.
            source = self._source(finding)
            others = (path for path in self._unset if path not in self.nearby)
            paths += sorted(others, key=lambda path: not _mentions(source, path))

        for path in paths:
            with suppress(ChartproofError):
                filled = render(self.chart, self._with_placeholder(path), self.options).manifests
                if len(filled) != len(self._manifests):
                    continue
                for before, after in zip(self._manifests, filled, strict=True):
                    for at in _filled_fields(before, after):
                        name = f"{before.kind}/{before.name}"
                        is_in_file = "\n" in text_at(before, at).strip()
                        yield _Gap(name, before.field_name(at), path, is_in_file)


def _filled_fields(before: Manifest, after: Manifest) -> Iterator[FieldPath]:
    """Yield the fields of `before` that had a gap where `after` has the placeholder."""
    if before.text == after.text:
        return
    for at, value in leaves(before.body):
        if not at:
            continue
        text = text_at(after, at)
        is_empty = value in (None, "", [])
        if _PLACEHOLDER in text and (is_empty or _fills_gap(text, text_at(before, at))):
            yield at


def _fills_gap(filled: str, original: str) -> bool:
    return _GAP.sub("", filled) == _GAP.sub("", original)


def _is_at(gap: str, field: str) -> bool:
    """Return whether a gap is the field itself, or a key or an item directly below it."""
    return re.fullmatch(rf"{re.escape(field)}(?:\[[^\]]*\])?(?:\.\w+)?", gap) is not None


def _mentions(text: str, path: FieldPath) -> bool:
    return re.search(rf"\.{re.escape(str(path[-1]))}(?![\w.])", text) is not None
