"""Running a chart's snapshot tests without pytest, so that no file of the chart is executed."""

from collections.abc import Sequence
from dataclasses import replace
from pathlib import Path

from chartproof.chart.chart import check_chart_path
from chartproof.chart.config.file import load_case
from chartproof.errors import VALUES_FOLDER_HINT, InputError
from chartproof.testing.snapshots.location import snapshot_folder
from chartproof.testing.snapshots.report import Result
from chartproof.testing.snapshots.suite import DEFAULT, Suite


def run(
    folder: Path,
    cases: Sequence[str] = (),
    *,
    update: bool = False,
    migrate: bool = False,
    snapshots: str | None = None,
) -> list[Result]:
    """Check the given cases, or all of them and the snapshots of deleted ones.

    `snapshots` replaces the configured folder. Raises InputError.
    """
    check_chart_path(folder)
    if not folder.is_dir():
        raise InputError(
            f"{folder}: expected a chart's folder, this is a file", details=[VALUES_FOLDER_HINT]
        )

    suite = Suite(folder, snapshot_folder(folder, Path.cwd(), snapshots), Path.cwd())
    chosen = [name if name in suite.cases else load_case(folder, name).name for name in cases]
    # The case without values is stored as `default`, unless a case of that name sets values.
    chosen = [name if name in suite.cases else suite.defaults_name for name in chosen]
    names = chosen or [*suite.cases, *suite.deleted_cases()]
    suite.prerender(names)
    if failures := suite.check_masks(names):
        return failures

    # Check the default case first, because the other cases share its snapshots.
    names.sort(key=lambda name: name != DEFAULT)
    if migrate and not update:
        written = {name: suite.migrate(name) for name in names}
        return [replace(suite.check(name, update=False), written=written[name]) for name in names]
    return [suite.check(name, update=update) for name in names]
