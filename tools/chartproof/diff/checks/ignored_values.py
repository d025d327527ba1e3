"""Finds the values that values.yaml still has, but that the new templates no longer read."""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from chartproof.chart.case_generation.usage import Path, Usage
from chartproof.chart.chart import Chart
from chartproof.chart.rendering.release import Release
from chartproof.chart.templates.includes import is_partial
from chartproof.chart.values import paths
from chartproof.comparison import MISSING, FieldChange
from chartproof.diff.aliases import aliased_defaults
from chartproof.diff.cases.trial import MAX_TRIAL_CASES, Outcome, switched_on, try_value
from chartproof.diff.cases.upgrade import Upgrade, render_parsed
from chartproof.diff.change import VALUES, Change, Level
from chartproof.errors import ChartproofError
from chartproof.paths import dig, format_path


def find_ignored_values(old: Chart, new: Chart, upgrades: Sequence[Upgrade]) -> Iterator[Change]:
    """Yield a change for each value that stops working.

    The templates' source only suggests the values. Rendering with each of them decides.
    """
    lost = _lost_reads(old, new)
    if not lost:
        return

    defaults, kept = dict(paths(aliased_defaults(old))), dict(paths(aliased_defaults(new)))
    reported: list[Path] = []
    for path in sorted(lost & defaults.keys() & kept.keys()):
        is_covered = any(path[: len(parent)] == parent for parent in reported)
        if not is_covered and _is_ignored(path, defaults[path], upgrades):
            reported.append(path)
            message = "is now ignored, although values.yaml still has it"
            fields = (FieldChange(path, defaults[path], MISSING),)
            yield Change("value-removed", Level.MAJOR, VALUES, message, format_path(path), fields)


def _is_ignored(path: Path, default: object, upgrades: Sequence[Upgrade]) -> bool:
    """Try a value until a case shows its effect. A case that sets values near it is likeliest."""

    def distance(upgrade: Upgrade) -> int:
        return sum(dig(upgrade.old.values, *path[: end + 1]) is None for end in range(len(path)))

    for upgrade in sorted(upgrades, key=distance)[:MAX_TRIAL_CASES]:
        old, new = _for_trial(upgrade.old, path), _for_trial(upgrade.new, path)
        outcome = try_value(replace(upgrade, old=old, new=new), path, default)
        if outcome is not Outcome.NEVER_READ:
            return outcome is Outcome.IGNORED
    return False


def _for_trial(release: Release, path: Path) -> Release:
    """Turn a value's feature on, and drop the schema: its refusal would look like an effect."""
    chart = release.chart.without_schema
    try:
        return render_parsed(chart, switched_on(release, path), release.options)
    except ChartproofError:
        return replace(release, chart=chart)


def _lost_reads(old: Chart, new: Chart) -> set[Path]:
    """Return the values that only the old templates name. Read as few templates as possible."""
    files = old.templates.keys() | new.templates.keys()
    changed = {file for file in files if old.templates.get(file) != new.templates.get(file)}
    affected = files if any(map(is_partial, changed)) else changed

    before, after = _sources(old, affected), _sources(new, affected)
    lost = _reads(before - after) - _reads(after - before)
    return lost and lost - _reads(_sources(new, files))


def _sources(chart: Chart, files: set[str]) -> set[tuple[Path, str]]:
    """Return some templates and the definitions that they include, each with its subchart's key."""
    sources = set()
    for file, text in chart.templates.items():
        if file in files and not is_partial(file):
            _, *names = file.partition("/templates/")[0].split("/charts/")
            aliases = [key for key, name in chart.subcharts.items() if [name] == names[:1]]
            keys = [(alias, *names[1:]) for alias in aliases] or [tuple(names)]
            texts = (text, *(body for _, body in chart.includes.definitions(text)))
            sources |= {(key, it) for key in keys for it in texts}
    return sources


def _reads(sources: set[tuple[Path, str]]) -> set[Path]:
    found = set()
    for key, text in sources:
        usage = Usage()
        usage.add("", text)
        found |= {(*key, *path) for path in usage.uses}
    return found
