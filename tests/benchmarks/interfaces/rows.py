"""What a row of the benchmark is, and how it is measured."""

from collections.abc import Callable, Mapping
from dataclasses import dataclass
from pathlib import Path
from tempfile import TemporaryDirectory

from tests.benchmarks.measure import Cost, in_turns, typical

OURS = "ours"
FACTOR = 10
"""Each row also runs with this many times its usual input."""

Contestants = Mapping[str, Callable[[], Cost]]
"""OURS, and at most one peer that does the same work. Each can run any number of times."""


@dataclass(frozen=True)
class Row:
    """One interface, with one shape of input."""

    name: str
    usual_size: int
    unit: str
    """What the size counts, such as "messages"."""
    prepare: Callable[[Path, int], Contestants]
    """Writes an input of the given size into an empty folder."""

    def measure(self, size: int, rounds: int) -> dict[str, Cost]:
        """Return each contestant's median cost for an input of this size."""
        with TemporaryDirectory() as folder:
            runs = in_turns(self.prepare(Path(folder), size), rounds)
        return {name: typical(costs) for name, costs in runs.items()}


@dataclass(frozen=True)
class Result:
    """A row's costs at its usual size, and at FACTOR times that size."""

    row: Row
    usual: Mapping[str, Cost]
    large: Mapping[str, Cost]

    @property
    def growth(self) -> float:
        """How many times the CPU time the large input costs."""
        return self.large[OURS].cpu / self.usual[OURS].cpu

    @property
    def peer(self) -> str | None:
        """The name of the other contestant, if there is one."""
        return next((name for name in self.large if name != OURS), None)
