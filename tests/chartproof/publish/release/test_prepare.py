"""Chart.yaml takes the version and its changes, and keeps everything else."""

from datetime import date
from pathlib import Path
from textwrap import indent

import pytest
import yaml

from chartproof import yamlio
from chartproof.errors import InputError
from chartproof.publish.release.prepare import annotated, prepare
from tests.chartproof.publish.test_index_text import TEXTS

CHART = """\
# of our own
version: 0.1.0 # bumped by hand
"name": odd
annotations:
  # read by a registry
  one: "1"
  artifacthub.io/changes: |
    - kind: added
      description: old
  artifacthub.io/prerelease: "true"
keywords: [a, b]
"""
CHANGES = """\
  artifacthub.io/changes: |
    - kind: fixed
      description: 'A loss: it is none.'
"""


def released(folder: Path, text: str, version: str) -> str:
    """Return what becomes of a Chart.yaml, which a second run leaves as it is."""
    (folder / "Chart.yaml").write_text(text)
    log = folder / "CHANGELOG.md"
    log.write_text("# Changelog\n\n## [Unreleased]\n\n### Fixed\n\n- A **loss**: it is none.\n")
    day = date(2026, 3, 4)
    assert prepare(folder, log, version, day) == [folder / "Chart.yaml", log]
    assert f"## [Unreleased]\n\n## [{version}] - 2026-03-04\n\n### Fixed" in log.read_text()
    assert prepare(folder, log, version, day) == []
    return (folder / "Chart.yaml").read_text()


def test_only_the_version_and_its_annotations_change(tmp_path: Path) -> None:
    expected = CHART.replace("kind: added", "kind: fixed").replace("old", "'A loss: it is none.'")
    for version, is_prerelease in (("0.2.0", "true"), ("1.0.0-rc.1", "true"), ("1.0.0", "false")):
        changed = expected.replace("0.1.0", version).replace('"true"', f'"{is_prerelease}"')
        assert released(tmp_path, CHART, version) == changed


@pytest.mark.parametrize(
    ("notes", "after"),
    [
        ("", f"annotations:\n{CHANGES}"),
        ("annotations:\n", f"annotations:\n{CHANGES}"),
        ("annotations:\n    b: c\n", f"annotations:\n{indent(CHANGES, '  ')}    b: c\n"),
        ("annotations:\n  artifacthub.io/changes: |\n    x", f"annotations:\n{CHANGES}"),
    ],
)
def test_annotations_that_are_missing_are_added(tmp_path: Path, notes: str, after: str) -> None:
    assert released(tmp_path, f"version: 1.0.0\n{notes}", "1.0.1") == f"version: 1.0.1\n{after}"


@pytest.mark.parametrize("notes", ["{a: b}", "text"])
def test_chart_yaml_that_cannot_hold_annotations_is_reported(tmp_path: Path, notes: str) -> None:
    with pytest.raises(InputError, match=r"Chart\.yaml: annotations: expected a mapping with a l"):
        released(tmp_path, f"version: 1.0.0\nannotations: {notes}\n", "1.0.1")


@pytest.mark.parametrize("description", TEXTS)
def test_any_description_survives_a_round_trip(description: str) -> None:
    changes = [{"kind": "added", "description": description}]
    after = yaml.safe_load(annotated(CHART, "artifacthub.io/changes", yamlio.dump(changes)))
    assert yamlio.load(after["annotations"].pop("artifacthub.io/changes")) == changes
    expected = yaml.safe_load(CHART)
    del expected["annotations"]["artifacthub.io/changes"]
    assert after == expected
