"""Changelog entries become Artifact Hub changes."""

from pathlib import Path

import pytest

from chartproof.errors import InputError
from chartproof.publish.release.changelog import Change, Changelog

TEXT = """\
# Changelog

## [Unreleased]

### Added

- `queue.limit`, which holds
  a queue [in bounds](docs/queues.md).
* A star.

### Fixed

- A **loss**.

## [0.1.0] - 2026-01-02

### Security

- Nothing secret.

[0.1.0]: https://example.com
"""


def test_changelog_entries_become_plain_text_by_kind() -> None:
    log = Changelog(Path("CHANGELOG.md"), TEXT)
    assert log.changes("Unreleased") == [
        Change("added", "queue.limit, which holds a queue in bounds."),
        Change("added", "A star."),
        Change("fixed", "A loss."),
    ]
    assert log.changes("0.1.0") == [Change("security", "Nothing secret.")]


@pytest.mark.parametrize(
    ("text", "fault"),
    [
        ("# Changelog\n", r"CHANGELOG.md: there is no section ## \[Unreleased\]"),
        ("## [Unreleased]\n- loose\n", "CHANGELOG.md:2: this entry needs a ### heading"),
        (
            "\n## Unreleased\n### Fixes\n- it\n",
            r"CHANGELOG.md:3: ### Fixes: not a kind of change, did you mean Fixed\?",
        ),
    ],
)
def test_invalid_changelog_is_reported_with_its_line(text: str, fault: str) -> None:
    with pytest.raises(InputError, match=f"^{fault}$"):
        Changelog(Path("CHANGELOG.md"), text).changes("Unreleased")
