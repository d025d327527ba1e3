"""Printing the upgrade of one chart, or of every chart in a repository."""

import json
from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from functools import partial
from io import StringIO
from pathlib import Path
from tempfile import TemporaryDirectory

from rich.console import Console

from chartproof.chart.chart import Chart
from chartproof.chart.config.file import all_cases
from chartproof.chart.dependencies import DownloadError
from chartproof.chart.source.loader import read_metadata
from chartproof.chart.source.repository import find_charts, fork_point, is_library
from chartproof.cli.selection import Selection, require_rereadable, select
from chartproof.diff import CaseSelection, Level, Verdict, compare_charts
from chartproof.diff.reference import GIT, check_out, load_checked_out
from chartproof.diff.report.markdown import COMMENT_LIMIT, format_markdown
from chartproof.diff.report.text import format_json, print_verdict
from chartproof.diff.report.wording import one_line
from chartproof.diff.verdict import BLOCKED, NOT_COMPARED
from chartproof.errors import InputError
from chartproof.git import find_superproject, path_in
from chartproof.terminal import echo, pluralize
from chartproof.workspace import Workspace, is_chart

_UNCHANGED = str(Level.NONE)
_MIN_MARKDOWN_LENGTH = 5000
"""The lowest length limit for one chart's report, however many charts share a PR comment."""


@dataclass(frozen=True)
class _Upgrade:
    """One chart's formatted report and verdict, which a child process can send back."""

    text: str
    status: str
    is_bump_enough: bool
    withheld: Sequence[str]


def is_one_pair(references: Sequence[str]) -> bool:
    """Return whether the arguments are OLD and NEW of one chart."""
    if len(references) != 2:
        return False
    old, new = references[0], Path(references[1])
    is_folder_of_charts = new.is_dir() and (not is_chart(new) or is_library(new))
    return not (old.startswith(GIT) and is_folder_of_charts)


def print_one(verdict: Verdict, output: str) -> None:
    """Print the verdict on one chart."""
    for error in verdict.withheld:
        echo(error, err=True)

    if output == "text":
        print_verdict(verdict)
    else:
        echo(_format(verdict, output, COMMENT_LIMIT).rstrip("\n"))


def diff_repository(
    references: Sequence[str],
    chosen: CaseSelection,
    output: str,
    changed_since: str | None,
    jobs: int | None,
    *,
    strict: bool,
) -> None:
    """Compare charts with an earlier revision, print one report, and exit. Raises InputError."""
    has_old = bool(references) and references[0].startswith(GIT)
    if not (has_old or changed_since):
        raise InputError(
            "expected OLD and NEW; for several charts, git:REVISION or --changed-since"
        )
    require_rereadable(chosen.files)

    folders = references[1:] if has_old else references
    paths = [Path(folder) for folder in folders] or [Path()]
    clone = find_superproject(paths[0])
    if clone is None or any(find_superproject(path) != clone for path in paths):
        raise InputError(f"{paths[0]}: expected folders of one git repository")

    selection = select(paths, changed_since, jobs)
    old = references[0].removeprefix(GIT) if has_old else fork_point(clone, str(changed_since))

    with TemporaryDirectory(prefix="chartproof-") as folder:
        tree = check_out(old, Path(folder), clone)
        earlier, removed = _pair_with_earlier(selection.charts, paths, clone, tree)
        new = [chart for chart in selection.charts if chart not in earlier]
        selection.charts = [*earlier]

        limit = max(COMMENT_LIMIT // (len(earlier) or 1), _MIN_MARKDOWN_LENGTH)
        compare = partial(_compare, earlier, tree, old, chosen, output, limit, strict=strict)
        results = dict(selection.run(compare))

    upgrades = {chart: it for chart, it in results.items() if isinstance(it, _Upgrade)}
    not_compared = {chart: it for chart, it in results.items() if isinstance(it, str)}
    for chart, upgrade in upgrades.items():
        for error in upgrade.withheld:
            echo(f"{chart}: {error}", err=True)

    unpaired = {"new": [*map(str, new)], "removed": removed}
    if output == "json":
        _print_json(upgrades, not_compared, unpaired)
    else:
        _print_all(upgrades, [*_summary(upgrades, not_compared, unpaired, selection)], output)

    is_blocked = any(upgrade.status == BLOCKED for upgrade in upgrades.values())
    is_too_low = not all(upgrade.is_bump_enough for upgrade in upgrades.values())
    selection.finish(has_failed=is_blocked or (strict and is_too_low))


def _pair_with_earlier(
    charts: Sequence[Path], paths: Sequence[Path], clone: Path, tree: Path
) -> tuple[dict[Path, str], list[str]]:
    """Return each chart's path in the old `tree`, and the paths of the removed charts.

    A chart that has moved to another folder is matched by its name.
    """
    removed = {}
    for path in paths:
        with suppress(InputError):  # The old revision has no charts in this path.
            folder = Workspace(tree).resolve(tree / path_in(clone, path))
            for chart in find_charts([folder]):
                old_path = path_in(tree.resolve(), chart)
                if not is_chart(clone / old_path):
                    removed[old_path] = _chart_name(chart)

    earlier = {}
    for chart in charts:
        path_now = path_in(clone, chart)
        if is_chart(tree / path_now):
            earlier[chart] = path_now
        elif moved := [path for path, name in removed.items() if name == _chart_name(chart)]:
            earlier[chart] = moved[0]
            del removed[moved[0]]
    return earlier, [*removed]


def _chart_name(chart: Path) -> object:
    try:
        return read_metadata(chart).get("name")
    except InputError:
        return chart  # The path stands in for the name, so that this chart matches no other.


def _compare(
    earlier: Mapping[Path, str],
    tree: Path,
    revision: str,
    chosen: CaseSelection,
    output: str,
    limit: int,
    chart: Path,
    *,
    strict: bool,
) -> _Upgrade | str:
    """Return a chart's upgrade, or why its old version can't be loaded, now or later."""
    new = Chart.load(chart)
    try:
        old = load_checked_out(tree, earlier[chart], revision)
    except InputError as error:
        if strict or isinstance(error, DownloadError):
            raise
        all_cases(chart)  # The new side's own mistakes must still fail.
        # The further lines can quote a file, and so a password.
        return f"the old version can't be loaded: {str(error).splitlines()[0]}"

    verdict = compare_charts(old, new, chosen)
    text = _format(verdict, output, limit)
    return _Upgrade(text, verdict.status, verdict.is_bump_enough, verdict.withheld)


def _format(verdict: Verdict, output: str, limit: int) -> str:
    if output == "json":
        return format_json(verdict)
    if output == "markdown":
        return format_markdown(verdict, limit)

    text = StringIO()
    print_verdict(verdict, Console(file=text, soft_wrap=True))
    return text.getvalue()


def _print_json(
    upgrades: Mapping[Path, _Upgrade],
    not_compared: Mapping[Path, str],
    unpaired: Mapping[str, Sequence[str]],
) -> None:
    compared = [
        {"path": str(chart), **json.loads(upgrade.text)} for chart, upgrade in upgrades.items()
    ]
    reasons = [{"path": str(chart), "reason": reason} for chart, reason in not_compared.items()]
    report = {"compared": compared, "notCompared": reasons, **unpaired}
    echo(json.dumps(report, indent=2, ensure_ascii=False))


def _print_all(upgrades: Mapping[Path, _Upgrade], summary: Sequence[str], output: str) -> None:
    texts = [upgrade.text for upgrade in upgrades.values() if upgrade.status != _UNCHANGED]
    if output == "text":
        echo("\n".join([*texts, *summary]))
        return

    # The summary comes first, because a long comment may be cut off. It is a code block, so that a
    # folder's name can't become markup.
    code = "".join(f"    {one_line(line)}\n" for line in summary)
    echo("\n".join([code, *texts]), nl=False)


def _summary(
    upgrades: Mapping[Path, _Upgrade],
    not_compared: Mapping[Path, str],
    unpaired: Mapping[str, Sequence[str]],
    selection: Selection,
) -> Iterator[str]:
    yield from (f"{label}: {', '.join(paths)}" for label, paths in unpaired.items() if paths)
    if too_low := [str(chart) for chart, upgrade in upgrades.items() if not upgrade.is_bump_enough]:
        yield f"version too low: {', '.join(too_low)}"
    if blocked := [str(chart) for chart, upgrade in upgrades.items() if upgrade.status == BLOCKED]:
        yield f"{BLOCKED}: {', '.join(blocked)}"
    for chart, reason in not_compared.items():
        yield f"{NOT_COMPARED}: {chart}, because {reason}"

    statuses = Counter(upgrade.status for upgrade in upgrades.values())
    labels = map(str, (BLOCKED, Level.MAJOR, Level.MINOR, Level.PATCH))
    counts = {label: statuses[label] for label in labels}
    counts["unchanged"] = statuses[_UNCHANGED]
    counts |= {label: len(paths) for label, paths in unpaired.items()}
    counts[NOT_COMPARED] = statuses[NOT_COMPARED] + len(not_compared) + len(selection.errors)

    listed = ", ".join(f"{count} {label}" for label, count in counts.items() if count)
    yield pluralize(sum(counts.values()), "chart") + (f": {listed}" if listed else "")
