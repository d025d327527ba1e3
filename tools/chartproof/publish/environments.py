"""Leaving the environments' files out of an archive, without changing what the chart renders."""

import re
from collections.abc import Collection, Iterator, Mapping
from dataclasses import replace
from pathlib import Path, PurePosixPath

from chartproof.chart.chart import Chart
from chartproof.chart.config.cases import Case
from chartproof.chart.config.file import DEFAULTS, defined_cases
from chartproof.chart.helm import helm_sdk
from chartproof.chart.rendering.pinning import FIXED, render_pinned
from chartproof.chart.source.loader import Source, staged
from chartproof.chart.templates.lexer import STRING, actions
from chartproof.errors import ChartproofError, InputError


def files_without(source: Source, left_out: Collection[Path]) -> dict[str, bytes]:
    """Return the files of a chart, without those that are left out of it or of a subchart."""
    skipped = {file.absolute() for file in left_out}
    files = {
        name: content
        for name, content in source.files.items()
        if (source.folder / name).absolute() not in skipped
    }
    for name, dependency in source.dependencies.items():
        if (packed := f"charts/{name}-0.0.0.tgz") in files:
            files[packed] = _pack(dependency, left_out)
        else:
            kept = files_without(dependency, left_out)
            files |= {f"charts/{name}/{file}": content for file, content in kept.items()}
    return files


def check_unread(chart: Chart, source: Source, left_out: Mapping[Path, str]) -> None:
    """Raise InputError if a template reads a file that is left out.

    The templates' text shows a read that no case reaches, and rendering shows a computed name.
    """
    if not (left_out and any(".Files" in text for text in chart.files.values())):
        return

    def changes_render(files: Collection[Path]) -> bool:
        packaged = replace(chart, archive=_pack(source, files))
        return any(_render(chart, case) != _render(packaged, case) for case in _cases(chart))

    patterns = {*_file_patterns(chart)}
    must_render = changes_render(left_out)
    for file, name in left_out.items():
        is_named = any(map(PurePosixPath(name).full_match, patterns))
        if is_named or (must_render and changes_render([file])):
            raise InputError(
                f"{chart.path}: a template reads {file}, but the archive leaves out the files of"
                " environments. If everyone may read that file, move it to a folder such as files/"
            )


def _file_patterns(chart: Chart) -> Iterator[str]:
    """Yield the file names in the templates that use `.Files`, with a `*` for a computed part."""
    texts = (text for text in chart.templates.values() if ".Files" in text)
    for action in (it for text in texts for it in actions(text)):
        for string in re.findall(STRING, action.text):
            name = string[1:-1]
            if any(map(str.isalpha, name)) and not name.startswith("%"):
                yield re.sub("%[sv]|(?<=-)$", "*", name)


def _pack(source: Source, left_out: Collection[Path]) -> bytes:
    with staged(files_without(source, left_out)) as copy:
        return helm_sdk.pack(copy)


def _cases(chart: Chart) -> list[Case]:
    try:
        return defined_cases(chart.path)
    except InputError:  # Only tests need valid cases.
        return [Case(DEFAULTS)]


def _render(chart: Chart, case: Case) -> Mapping[str, str] | None:
    try:
        return render_pinned(chart.without_schema, case.values, case.options, FIXED).files
    except ChartproofError:
        return None
