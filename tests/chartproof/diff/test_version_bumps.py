"""The bump between two versions, and the version that a change needs."""

from pathlib import Path

import pytest

from chartproof.diff import compare_charts
from chartproof.diff.change import Level, bump_between, needed_version
from chartproof.diff.checks.restarts import image_bump
from chartproof.semver import Version
from tests.chartproof.diff.planted import CHART_YAML, text_of
from tests.support.inline import write_chart

MAJOR, MINOR, PATCH, NONE = Level.MAJOR, Level.MINOR, Level.PATCH, Level.NONE


@pytest.mark.parametrize(
    ("old", "new", "level"),
    [
        ("1.2.3", "1.2.3", NONE),
        ("1.2.3", "1.2.4", PATCH),
        ("1.2.3", "1.3.0", MINOR),
        ("1.2.3", "2.0.0", MAJOR),
        ("2.0.0", "1.2.3", MAJOR),
        ("v1.2", "1.2.0-rc.1", PATCH),
        ("17", "18", MAJOR),
        ("24.04", "25.04", None),
        ("24.10", "25.04", None),
        ("1.0.0", "1.0.1+build.01", PATCH),
        ("477", "480", None),
        ("2026.11.30", "2027.1.4", None),
        ("latest", "1.0.0", None),
        ("1.0.0", "1.0.0.1", None),
    ],
)
def test_bump_between_versions_is_the_highest_changed_part(
    old: str, new: str, level: Level | None
) -> None:
    assert bump_between(old, new) is level


@pytest.mark.parametrize(
    ("old", "level", "needed"),
    [
        ("1.2.3", NONE, "1.2.3"),
        ("1.2.3", PATCH, "1.2.4"),
        ("1.2.3", MINOR, "1.3.0"),
        ("1.2.3", MAJOR, "2.0.0"),
        ("0.2.3", PATCH, "0.2.4"),
        ("0.2.3", MINOR, "0.2.4"),
        ("0.2.3", MAJOR, "0.3.0"),
    ],
)
def test_needed_version_follows_the_level(old: str, level: Level, needed: str) -> None:
    assert str(needed_version(Version.parse(old), level)) == needed


SERVICE = {"templates/a.yaml": "apiVersion: v1\nkind: Service\nmetadata: {name: web}"}
NEW_VALUE = {**SERVICE, "values.yaml": "color: red"}
LOST_SERVICE: dict[str, str] = {}


@pytest.mark.parametrize(
    ("files", "old", "new", "says"),
    [
        (NEW_VALUE, "1.2.3", "1.2.4", "enough: the changes need 1.2.4 or newer, and SemVer"),
        (NEW_VALUE, "1.2.3", "1.3.0", "enough: the changes need 1.2.4 or newer\n"),
        (NEW_VALUE, "1.2.3", "1.2.4-rc.1", "enough"),
        (NEW_VALUE, "1.2.3", "1.2.3", "too low"),
        (NEW_VALUE, "1.2.3", "1.2.3+build", "too low"),
        (NEW_VALUE, "1.2.3", "1.2.2", "too low"),
        (NEW_VALUE, "0.2.3", "0.2.4", "enough: the changes need 0.2.4 or newer\n"),
        (NEW_VALUE, "1.2.3-rc.1", "1.2.3-rc.2", "enough"),
        (NEW_VALUE, "1.2.3-rc.1", "1.2.3", "enough"),
        (NEW_VALUE, "1.2.3-rc.1", "1.2.3-rc.1", "too low: the changes need a version above"),
        (LOST_SERVICE, "1.2.3", "1.3.0", "too low"),
        (LOST_SERVICE, "1.2.3", "2.0.0-rc.1", "enough"),
        (LOST_SERVICE, "0.2.3", "0.2.4", "too low"),
        (LOST_SERVICE, "0.2.3", "0.3.0", "enough"),
        (LOST_SERVICE, "2.0.0-rc.1", "2.0.0-rc.2", "enough"),
        (LOST_SERVICE, "0.3.0-rc.1", "0.3.0", "enough"),
        (LOST_SERVICE, "1.3.0-rc.1", "1.3.0", "too low: the changes need 2.0.0"),
    ],
)
def test_any_higher_version_is_enough_unless_it_hides_a_breaking_change(
    files: dict[str, str], old: str, new: str, says: str, tmp_path: Path
) -> None:
    old_files = {"Chart.yaml": CHART_YAML.format(version=old), **SERVICE}
    new_files = {"Chart.yaml": CHART_YAML.format(version=new), **files}
    verdict = compare_charts(
        write_chart(tmp_path / "old", old_files), write_chart(tmp_path / "new", new_files)
    )
    assert verdict.is_bump_enough is says.startswith("enough")
    assert says in text_of(verdict)


@pytest.mark.parametrize(
    ("old", "new", "level"),
    [
        ("docker.io/me/db:1.2.3", "ghcr.io/me/db:2.0.0", MAJOR),
        ("db:1.2.3", "mirror:5000/library/db:2.0.0", MAJOR),
        ("quay.io/me/db:1.2.3", "you/db:v2.0.0-alpine@sha256:abc", MAJOR),
        ("db:1.2.3.Final", "db:2.0.0_1", MAJOR),
        ("db:1.2.3", "ghcr.io/db:1.2.4", MINOR),
        ("mirror:5000/db", "mirror:6000/db", MINOR),
        ("busybox:1.36", "alpine:3.20", MINOR),
        ("db:1.2.3", "docker.io/library/db:1.2.4", PATCH),
        ("db:latest", "db:latest@sha256:abc", PATCH),
    ],
)
def test_image_follows_its_tag_and_a_move_is_at_least_minor(
    old: str, new: str, level: Level
) -> None:
    assert image_bump(old, new)[0] is level


def test_job_that_may_fail_the_upgrade_is_not_summed_up_with_the_version(tmp_path: Path) -> None:
    job = """\
apiVersion: batch/v1
kind: Job
metadata: {name: migrate}
spec:
  ttlSecondsAfterFinished: 60
  template:
    metadata: {annotations: {version: "{{ .Chart.Version }}"}}
    spec: {restartPolicy: Never, containers: [{name: a, image: a}]}
"""
    old, new = (
        write_chart(
            tmp_path / version,
            {"Chart.yaml": CHART_YAML.format(version=version), "templates/a.yaml": job},
        )
        for version in ("1.0.0", "1.0.1")
    )

    assert "otherwise the upgrade fails" in text_of(compare_charts(old, new))
