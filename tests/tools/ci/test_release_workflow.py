"""The release workflow edits files with sed, so its scripts run here on the real files."""

import os
import shutil
import subprocess
from pathlib import Path

from chartproof import Chart, yamlio
from chartproof.chart.render import render

ROOT = Path(__file__).parents[3]
WORKFLOW = yamlio.load((ROOT / ".github/workflows/release.yaml").read_text("utf-8"))
SCRIPTS = {step.get("name"): step.get("run") for step in WORKFLOW["jobs"]["publish"]["steps"]}
VERSION = yamlio.load((ROOT / "chart/Chart.yaml").read_text("utf-8"))["version"]


def run(step: str, folder: Path, **variables: str) -> subprocess.CompletedProcess[str]:
    """Run a step as GitHub does."""
    words = ["bash", "-eo", "pipefail", "-c", SCRIPTS[step]]
    env = os.environ | variables
    return subprocess.run(words, cwd=folder, env=env, capture_output=True, text=True)


def test_the_tag_must_match_the_chart_and_both_wheels(tmp_path: Path) -> None:
    github = {"GITHUB_ENV": str(tmp_path / "env"), "GITHUB_REPOSITORY": "Owner/Repo"}
    wrong, right = (
        run("Check the version", ROOT, GITHUB_REF_NAME=f"rabbitmq-workers-{version}", **github)
        for version in ("0.0.1", VERSION)
    )
    assert (wrong.returncode, right.returncode) == (1, 0), right.stdout
    assert f"chart/Chart.yaml has version {VERSION}, expected 0.0.1" in wrong.stdout
    assert (tmp_path / "env").read_text() == f"VERSION={VERSION}\nREGISTRY=ghcr.io/owner/repo\n"


def test_the_published_chart_pulls_the_published_image(tmp_path: Path) -> None:
    chart = shutil.copytree(ROOT / "chart", tmp_path / "chart")
    run("Point the chart at the image", tmp_path, REGISTRY="example.com/shop").check_returncode()
    lines = str(render(Chart.load(chart), {})).splitlines()
    images = {line.split()[-1].strip('"') for line in lines if " image: " in line}
    ours = {image for image in images if not image.startswith("docker.io/library/")}
    assert ours == {f"example.com/shop/rabbitmq-workers:{VERSION}"}
    assert (
        "oci://example.com/shop/charts/rabbitmq-workers --wait" in (chart / "README.md").read_text()
    )


def test_the_notes_are_one_section_of_the_changelog(tmp_path: Path) -> None:
    log = "## [Unreleased]\n- next\n## [1.1.0] - 2030-01-02\n### Added\n- new\n## [1.0.0]\n- old\n"
    (tmp_path / "CHANGELOG.md").write_text(log)
    run("Write the release notes", tmp_path, VERSION="1.1.0").check_returncode()
    assert (tmp_path / "notes.md").read_text().startswith("### Added\n- new\nInstall: ")
