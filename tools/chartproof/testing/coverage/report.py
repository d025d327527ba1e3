"""Coverage as text, JSON and LCOV."""

from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from chartproof.chart.templates.branches import Branch
from chartproof.terminal import pluralize
from chartproof.testing.coverage.coverage import Coverage


def text(coverage: Coverage) -> str:
    """List the missed branches, then the totals per template."""
    return _missed([coverage]) + _totals([coverage], coverage.by_file())


def text_by_chart(coverages: Mapping[str, Coverage]) -> str:
    """List the missed branches of several charts, given by path, then the totals per chart."""
    return _missed([*coverages.values()]) + totals_by_chart(coverages)


def totals_by_chart(coverages: Mapping[str, Coverage]) -> str:
    """List only the totals of each chart."""
    return _totals([*coverages.values()], coverages)


def as_object(coverage: Coverage) -> dict[str, Any]:
    """Return data for JSON that lists each template's branches and a case that takes each."""
    return {
        "chart": coverage.chart,
        "branches": len(coverage.branches),
        "taken": len(coverage.taken),
        "cases": len(coverage.cases),
        "unittestCases": len(coverage.unittest_cases),
        "percent": round(coverage.percent, 2),
        "files": {
            file: [
                {
                    "line": branch.line,
                    "condition": branch.condition,
                    "missed": branch.missed,
                    "takenBy": coverage.taken.get(branch),
                }
                for branch in own.branches
            ]
            for file, own in coverage.by_file().items()
        },
    }


def lcov(coverage: Coverage) -> str:
    """Write an LCOV tracefile with branch and line coverage. See geninfo(1)."""
    records = (_lcov_record(own, file) for file, own in coverage.by_file().items())
    return "".join(f"{line}\n" for record in records for line in record)


def _missed(coverages: Sequence[Coverage]) -> str:
    lines = "".join(f"{line}\n" for coverage in coverages for line in _outermost_missing(coverage))
    return f"{lines}\n" if lines else ""


def _totals(coverages: Sequence[Coverage], rows: Mapping[str, Coverage]) -> str:
    width = max(map(len, rows), default=0)
    lines = [
        f"{name:<{width}}  {len(row.taken):>4} of {len(row.branches):>4}"
        for name, row in rows.items()
    ]

    total = sum(len(coverage.branches) for coverage in coverages)
    if total:
        lines.append(_counted_cases(coverages))
        percent = _format_percent(100 * sum(len(coverage.taken) for coverage in coverages) / total)
        in_charts = f" in {pluralize(len(coverages), 'chart')}" if len(coverages) > 1 else ""
        lines.append(f"{percent} % of {total} branches{in_charts}")
    else:
        lines.append("no branches to cover")
    return "".join(f"{line}\n" for line in lines)


def _outermost_missing(coverage: Coverage) -> Iterator[str]:
    """Describe each outermost missed branch, with the number of missed branches inside it."""
    for file, own in coverage.by_file().items():
        missing = own.missing
        for branch in missing:
            if any(_contains(outer, branch) for outer in missing):
                continue

            nested = sum(_contains(branch, inner) for inner in missing)
            inside = f" (and {nested} inside)" if nested else ""
            yield f"{file}:{branch.line}: {branch.missed}: {branch.condition}{inside}"


def _contains(outer: Branch, inner: Branch) -> bool:
    return outer.start < inner.start < outer.end


def _counted_cases(coverages: Sequence[Coverage]) -> str:
    cases = {case for coverage in coverages for case in coverage.cases}
    tests = {case for coverage in coverages for case in coverage.unittest_cases}

    counted = f"Counted {pluralize(len(cases), 'case')}"
    if tests:
        counted += f", and {pluralize(len(tests), 'helm-unittest test')} that no snapshot shows"
    return f"{counted}."


def _format_percent(percent: float) -> str:
    """Round down, so that only full coverage shows as 100.0."""
    return f"{int(percent * 10) / 10:.1f}"


def _lcov_record(coverage: Coverage, file: str) -> Iterator[str]:
    yield f"SF:{file}"

    earlier = Counter[int]()
    for branch in coverage.branches:
        yield f"BRDA:{branch.line},0,{earlier[branch.line]},{int(branch in coverage.taken)}"
        earlier[branch.line] += 1
    yield f"BRF:{len(coverage.branches)}"
    yield f"BRH:{len(coverage.taken)}"

    lines = dict(_line_coverage(coverage, coverage.sources[file]))
    for line, is_taken in lines.items():
        yield f"DA:{line},{int(is_taken)}"
    yield f"LF:{len(lines)}"
    yield f"LH:{sum(lines.values())}"

    yield "end_of_record"


def _line_coverage(coverage: Coverage, source: str) -> Iterator[tuple[int, bool]]:
    """For each nonblank line, yield whether its innermost branch is taken."""
    offset = 0
    for number, line in enumerate(source.split("\n"), 1):
        first = offset + len(line) - len(line.lstrip())
        enclosing = [branch for branch in coverage.branches if branch.start <= first < branch.end]
        if line.strip():
            innermost = max(enclosing, key=lambda branch: branch.start, default=None)
            yield number, innermost is None or innermost in coverage.taken
        offset += len(line) + 1
