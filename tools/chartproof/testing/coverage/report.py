"""Coverage as text, JSON and LCOV."""

from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from chartproof.terminal import pluralize
from chartproof.testing.coverage.coverage import Coverage


def text(coverage: Coverage) -> str:
    """List the missed branches, then the totals per template."""
    return _with_table([coverage], {file: coverage.of(file) for file in coverage.files})


def text_of_charts(coverages: Mapping[str, Coverage]) -> str:
    """List the missed branches of several charts, given by path, then the totals per chart."""
    return _with_table([*coverages.values()], coverages)


def as_object(coverage: Coverage) -> dict[str, Any]:
    """Return data for JSON that lists each template's branches and a case that takes each."""
    return {
        "chart": coverage.chart,
        "branches": len(coverage.branches),
        "taken": len(coverage.taken),
        "percent": round(coverage.percent, 2),
        "files": {
            file: [
                {
                    "line": it.line,
                    "condition": it.condition,
                    "missed": it.missed,
                    "takenBy": coverage.taken.get(it),
                }
                for it in coverage.of(file).branches
            ]
            for file in coverage.files
        },
    }


def lcov(coverage: Coverage) -> str:
    """Write an LCOV tracefile with branch and line coverage. See geninfo(1)."""
    return "".join(
        f"{line}\n" for file in coverage.files for line in _lcov(coverage.of(file), file)
    )


def _with_table(coverages: Sequence[Coverage], rows: Mapping[str, Coverage]) -> str:
    missing = [branch for coverage in coverages for branch in coverage.missing]
    lines = [f"{it.file}:{it.line}: {it.missed}: {it.condition}" for it in missing]
    if lines:
        lines.append("")
    width = max(map(len, rows), default=0)
    for name, row in rows.items():
        lines.append(f"{name:<{width}}  {len(row.taken):>4} of {len(row.branches):>4}")
    total = sum(len(coverage.branches) for coverage in coverages)
    if total:
        of_charts = f" in {pluralize(len(coverages), 'chart')}" if len(coverages) > 1 else ""
        lines.append(
            f"{_shown(100 * (total - len(missing)) / total)} % of {total} branches{of_charts}"
        )
    else:
        lines.append("no branches to cover")
    return "".join(f"{line}\n" for line in lines)


def _shown(percent: float) -> str:
    """Round down, so that only full coverage shows as 100.0."""
    return f"{int(percent * 10) / 10:.1f}"


def _lcov(coverage: Coverage, file: str) -> Iterator[str]:
    yield f"SF:{file}"
    blocks: dict[int, int] = {}
    for branch in coverage.branches:
        number = blocks[branch.line] = blocks.get(branch.line, -1) + 1
        yield f"BRDA:{branch.line},0,{number},{int(branch in coverage.taken)}"
    yield f"BRF:{len(coverage.branches)}"
    yield f"BRH:{len(coverage.taken)}"
    lines = dict(_lines(coverage, coverage.sources[file]))
    for line, is_taken in lines.items():
        yield f"DA:{line},{int(is_taken)}"
    yield f"LF:{len(lines)}"
    yield f"LH:{sum(lines.values())}"
    yield "end_of_record"


def _lines(coverage: Coverage, source: str) -> Iterator[tuple[int, bool]]:
    """For each nonblank line, yield whether its innermost branch is taken."""
    at = 0
    for number, line in enumerate(source.split("\n"), 1):
        first = at + len(line) - len(line.lstrip())
        around = [it for it in coverage.branches if it.start <= first < it.end]
        if line.strip():
            yield number, not around or max(around, key=lambda it: it.start) in coverage.taken
        at += len(line) + 1
