"""The checks before a release. All but the first are commands that users can run themselves."""

import re
import shlex
import subprocess
import sys
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path

from chartproof import yamlio
from chartproof.publish.release.settings import Settings
from chartproof.semver import Version

LAST_LINES = 20
OWN = "chartproof"
_FENCED = re.compile(r"^ {0,3}(`{3,}|~{3,}).*?(?:^ {0,3}\1|\Z)", re.MULTILINE | re.DOTALL)
_TABLE_MARKER = re.compile(r"^\s*<!--\s*chartproof:[^>\n]+-->\s*$", re.MULTILINE)


@dataclass(frozen=True)
class Outcome:
    """A gate's result: a summary, and any failures."""

    gate: str
    summary: str
    faults: tuple[str, ...] = ()


def check_version_order(version: Version, last: Version | None) -> Outcome:
    """Check that a version is newer than the last release."""
    if last is None:
        return Outcome("version", "the first release")
    fault = f"{version} is not newer than {last}, the last release"
    return Outcome("version", f"follows {last}", () if version > last else (fault,))


def has_values_tables(chart: Path) -> bool:
    """Return whether a chart's README has a marker of `chartproof docs`, outside code blocks."""
    readme = chart / "README.md"
    if not readme.is_file():
        return False
    return _TABLE_MARKER.search(_FENCED.sub("", yamlio.text_of(readme))) is not None


def commands(
    chart: str, settings: Settings, last_tag: str, *, has_tables: bool
) -> Mapping[str, Sequence[str]]:
    """Return each gate's command by name. `has_tables` means that the README has values tables."""
    gates = {
        "lint": [OWN, "lint", chart],
        "snapshots": [OWN, "test", chart],
        "coverage": [OWN, "coverage", chart, "--fail-under", f"{settings.coverage:g}"],
    }
    if has_tables:
        gates["docs"] = [OWN, "docs", chart, "--check"]
    if last_tag:
        gates["upgrade"] = [OWN, "diff", f"git:{last_tag}", chart, "--strict"]
    return gates | {check: ["sh", "-c", check] for check in settings.checks}


def run(gate: str, command: Sequence[str], root: Path) -> Outcome:
    """Run a gate's command in the repository's root."""
    is_own = command[0] == OWN
    done = subprocess.run(
        [sys.executable, "-P", "-m", *command] if is_own else command,
        cwd=root,
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        errors="replace",
        check=False,
    )
    lines = [line.rstrip() for line in done.stdout.splitlines() if line.strip()]
    summary = lines[-1].strip("= ") if lines else "no output"
    if done.returncode == 0:
        return Outcome(gate, summary)
    command_line = shlex.join(command) if is_own else command[-1]
    return Outcome(
        gate, summary, (f"{command_line}: exit code {done.returncode}", *lines[-LAST_LINES:])
    )
