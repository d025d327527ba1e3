"""Reads the files in upgrades/. Each has two charts, the expected level and the expected report."""

import io
from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path

import yaml
from rich.console import Console

from chartproof.diff import Verdict, compare_charts
from chartproof.diff.reports import print_verdict
from tests.support.inline import write_chart

UPGRADES = Path(__file__).parent / "upgrades"
OBJECTS = {
    file.stem: file.read_text("utf-8") for file in UPGRADES.with_name("objects").glob("*.yaml")
}
CHART_YAML = "apiVersion: v2\nname: shop\nversion: {version}\n"


@dataclass(frozen=True)
class Planted:
    """An upgrade of the chart `shop` 1.0.0. The new chart inherits the old one's files.

    A file is given as text, as a name in `objects/`, or in the new chart as replacements. `without`
    lists deleted files.
    """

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
    """Read an upgrade."""
    read = yaml.safe_load((UPGRADES / f"{name}.yaml").read_text("utf-8"))
    old = {"Chart.yaml": CHART_YAML.format(version="1.0.0")}
    old |= {file: OBJECTS.get(text, text) for file, text in read["old"].items()}
    new = {**old, "Chart.yaml": CHART_YAML.format(version=read.get("version", "1.0.1"))}
    for file, text in read["new"].items():
        is_text = isinstance(text, str)
        new[file] = OBJECTS.get(text, text) if is_text else _replaced(old[file], text)
    kept = {file: text for file, text in new.items() if file not in read.get("without", ())}
    return Planted(name, old, kept, read.get("level", ""), read.get("says", ""))


def _replaced(text: str, parts: Mapping[str, str]) -> str:
    for was, is_ in parts.items():
        assert was in text, f"nothing to replace: {was}"
        text = text.replace(was, is_)
    return text


def names() -> list[str]:
    """Name all upgrades."""
    return sorted(file.stem for file in UPGRADES.glob("*.yaml"))


def text_of(verdict: Verdict) -> str:
    """Write a verdict as it is printed where there is no terminal."""
    output = io.StringIO()
    print_verdict(verdict, Console(file=output, soft_wrap=True))
    return output.getvalue()
