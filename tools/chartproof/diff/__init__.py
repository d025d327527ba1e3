"""What an upgrade from one version of a chart to another does to a running release."""

from chartproof.diff.cases.selection import CaseSelection
from chartproof.diff.change import Level
from chartproof.diff.verdict import Verdict, compare_charts

__all__ = ["CaseSelection", "Level", "Verdict", "compare_charts"]
