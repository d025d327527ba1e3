"""The listed bug fixes and charts, unpacked from clones of their repositories.

fixes.csv has the five newest bug fixes of each of eight repositories, chosen before any linter ran:

- The subject says "fix", and the commit changes at most 20 lines in one chart's templates/.
- The chart needs no subchart that the repository lacks.
- It repairs something. Commits that only add an option, harden, drop a deprecation or serve the
  repository's CI are skipped. Whether a linter could find the bug plays no part.

The rows alternate between the groups "seen", which may guide work on lint, and "unseen", which may
not. If you change lint for an unseen bug, move that bug to the group "seen".

charts.csv has those repositories' charts that need no download and aren't deprecated. From
prometheus-community, it has only the first five by name.
"""

import csv
import shutil
from dataclasses import dataclass
from pathlib import Path

from chartproof.git import Git
from chartproof.shell import run

SEEN, UNSEEN = "seen", "unseen"
NOT_PART_OF_A_FIX = ("Chart.yaml", "ci", "tests", "unittests")
"""The files that are copied from the broken chart to the fixed one, so that only the fix differs.

A test that came with the fix would reveal the bug, and a new version changes every label.
"""


@dataclass(frozen=True)
class Source:
    """A chart's folder in a GitHub repository (`owner/name`), at a commit."""

    repository: str
    commit: str
    chart: str

    def unpack(self, clones: Path, folder: Path, commit: str = "") -> Path:
        """Extract the chart into a new folder, and return it. `commit` overrides `self.commit`."""
        tree = f"{commit or self.commit}:{self.chart.removeprefix('.')}"
        archive = folder.with_suffix(".tar").absolute()

        folder.mkdir(parents=True)
        Git(clones / self.repository).read("archive", f"--output={archive}", tree)
        run(["tar", "--extract", "--file", archive, "--directory", folder])
        return folder


@dataclass(frozen=True)
class Fix(Source):
    """A commit that fixed a bug."""

    group: str
    bug: str

    def unpack_both(self, clones: Path, folder: Path) -> tuple[Path, Path]:
        """Extract the chart before and after the fix. Both get the earlier chart's tests."""
        broken = self.unpack(clones, folder / "broken", f"{self.commit}^")
        fixed = self.unpack(clones, folder / "fixed")

        for name in NOT_PART_OF_A_FIX:
            shutil.rmtree(fixed / name, ignore_errors=True)
            if (broken / name).is_dir():
                shutil.copytree(broken / name, fixed / name)
            elif (broken / name).is_file():
                shutil.copy(broken / name, fixed / name)

        return broken, fixed


def read_fixes() -> list[Fix]:
    """Read fixes.csv."""
    return [Fix(**row) for row in _read_rows("fixes.csv")]


def read_charts() -> list[Source]:
    """Read charts.csv."""
    return [Source(**row) for row in _read_rows("charts.csv")]


def _read_rows(name: str) -> list[dict[str, str]]:
    lines = Path(__file__).with_name(name).read_text("utf-8").splitlines()
    return list(csv.DictReader(lines))
