"""The docs gate runs only for a README that `chartproof docs` maintains."""

from pathlib import Path

import pytest

from chartproof.docs.tables.page import BEGIN, END
from chartproof.publish.release.gates import has_values_tables

MARKERS = f"{BEGIN}\n{END}\n"


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        (MARKERS, True),
        (f"```\na\n```\n{MARKERS}", True),
        (f"```markdown\n{MARKERS}```\n", False),
        (f"Add `{BEGIN}`.\n", False),
    ],
)
def test_only_a_marker_outside_code_counts(text: str, expected: bool, tmp_path: Path) -> None:
    (tmp_path / "README.md").write_text(text)
    assert has_values_tables(tmp_path) is expected
