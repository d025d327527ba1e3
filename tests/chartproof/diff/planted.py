"""Reads the example upgrades in upgrades/.

Each file has an old and a new chart with a deliberate ("planted") difference, the expected `level`,
and the expected report under `says`.
"""

import io
from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path

import yaml
from rich.console import Console

from chartproof.diff import Verdict, compare_charts
from chartproof.diff.report.text import print_verdict
from tests.support.inline import write_chart

UPGRADES = Path(__file__).parent / "upgrades"
OBJECTS = {
    file.stem: file.read_text("utf-8") for file in UPGRADES.with_name("objects").glob("*.yaml")
}
CHART_YAML = "apiVersion: v2\nname: shop\nversion: {version}\n"


@dataclass(frozen=True)
class Planted:
    """An example upgrade of the chart `shop` 1.0.0, and the level and report that it should get."""

    name: str
    old: Mapping[str, str]
    new: Mapping[str, str]
    level: str
    says: str

    def compare(self, folder: Path) -> Verdict:
        """Write both charts into a folder, and compare them."""
        old, new = folder / "old", folder / "new"
        return compare_charts(write_chart(old, self.old), write_chart(new, self.new))


def planted(name: str) -> Planted:
    """Read upgrades/NAME.yaml.

    `old` and `new` map each file of a chart to its text, or to the name of a file in objects/. The
    new chart inherits the old one's files, except those listed in `without`. In `new`, a file may
    also be a map of text replacements to apply to the old file.
    """
    spec = yaml.safe_load((UPGRADES / f"{name}.yaml").read_text("utf-8"))
    old = {"Chart.yaml": CHART_YAML.format(version="1.0.0")}
    old |= {file: OBJECTS.get(text, text) for file, text in spec["old"].items()}
    new = {**old, "Chart.yaml": CHART_YAML.format(version=spec.get("version", "1.0.1"))}
    for file, text in spec["new"].items():
        is_text = isinstance(text, str)
        new[file] = OBJECTS.get(text, text) if is_text else _replaced(old[file], text)
    kept = {file: text for file, text in new.items() if file not in spec.get("without", ())}
    return Planted(name, old, kept, spec.get("level", ""), spec.get("says", ""))


def _replaced(text: str, parts: Mapping[str, str]) -> str:
    for before, after in parts.items():
        assert before in text, f"nothing to replace: {before}"
        text = text.replace(before, after)
    return text


def names() -> list[str]:
    """Return the names of all example upgrades."""
    return sorted(file.stem for file in UPGRADES.glob("*.yaml"))


def text_of(verdict: Verdict) -> str:
    """Return a verdict's text report, without colors."""
    output = io.StringIO()
    print_verdict(verdict, Console(file=output, soft_wrap=True))
    return output.getvalue()
