"""Comparing long texts and many names quickly.

difflib's results are the easiest to read, but its time grows with the cube of a text's length. So
RapidFuzz takes over for large input. It is imported only then, because that takes 15 ms.
"""

from collections.abc import Iterable, Sequence
from difflib import Match, SequenceMatcher

lazy from rapidfuzz import fuzz, process
lazy from rapidfuzz.distance import Indel, Levenshtein

_MAX_LINES_FOR_DIFFLIB = 400
_MAX_LINES_FOR_INDEL = 20_000
"""`Indel` needs a bit for each pair of lines: 50 MB at this length, and 800 MB for 80,000 lines."""
_SHORTLIST_LENGTH = 10


class LineMatcher(SequenceMatcher[str]):
    """Finds the lines that two texts of any length share."""

    def __init__(self, old: Sequence[str], new: Sequence[str]) -> None:
        super().__init__(None, old, new, autojunk=False)
        self._texts = old, new

    def get_matching_blocks(self) -> list[Match]:
        length = max(map(len, self._texts))
        if length <= _MAX_LINES_FOR_DIFFLIB:
            return super().get_matching_blocks()

        # `Levenshtein` needs little memory, but may replace lines that `Indel` finds unchanged.
        editops = Indel.editops if length <= _MAX_LINES_FOR_INDEL else Levenshtein.editops
        return [Match(*block) for block in editops(*self._texts).as_matching_blocks()]


def shortlist(name: str, known: Iterable[str]) -> list[str]:
    """Return the few known names that share the most characters with `name`, in any order."""
    # Among equally similar names, difflib prefers the last in the alphabet.
    names = sorted({*known}, reverse=True)
    if len(names) <= _SHORTLIST_LENGTH:
        return names

    best = process.extract(name, names, scorer=fuzz.ratio, limit=_SHORTLIST_LENGTH)
    return [other for other, _score, _index in best]
