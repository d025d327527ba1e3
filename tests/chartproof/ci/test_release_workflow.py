"""The release workflow's scripts that need no registry, run on the real files."""

import re
import shutil
import subprocess
import venv
from pathlib import Path

import pytest

from chartproof import Chart, render, yamlio
from tests.chartproof.ci.release_job import ROOT, TAG, VERSION, run_step, write_script
from tests.support.clones import clone_project
from tests.support.guide import read_page

REGISTRY = "example.com/shop"
DIGEST = "sha256:" + "ab" * 32
IMAGE = f"{REGISTRY}/rabbitmq-workers:{VERSION}@{DIGEST}"


def copy_chart(folder: Path) -> Path:
    """Copy the files that the image-pinning step needs, and return the chart's folder."""
    shutil.copytree(ROOT / "tools/scripts", folder / "tools/scripts")
    ignored = shutil.ignore_patterns("ci")
    return shutil.copytree(ROOT / "chart", folder / "chart", ignore=ignored)


def pin_image(chart: Path, digest: str = DIGEST) -> subprocess.CompletedProcess[str]:
    image = f"{REGISTRY}/rabbitmq-workers@{digest}"
    return run_step("Point the chart at the image", chart.parent, REGISTRY=REGISTRY, IMAGE=image)


@pytest.fixture(scope="module")
def published(tmp_path_factory: pytest.TempPathFactory) -> Path:
    chart = copy_chart(tmp_path_factory.mktemp("published"))
    result = pin_image(chart)
    assert result.returncode == 0, result.stderr
    return chart


def worker_images(chart: Path) -> set[str]:
    """Return the default images outside docker.io/library."""
    manifests = str(render(Chart.load(chart)))
    images = re.findall(r' image: "(.*)"', manifests)
    return {image for image in images if not image.startswith("docker.io/library/")}


def test_tag_must_match_the_versions_of_chart_and_wheels(tmp_path: Path) -> None:
    github = {"GITHUB_ENV": str(tmp_path / "env"), "GITHUB_REPOSITORY": "Acme/Shop"}
    wrong = run_step("Check the version", ROOT, GITHUB_REF_NAME="rabbitmq-workers-0.0.1", **github)
    right = run_step("Check the version", ROOT, GITHUB_REF_NAME=TAG, **github)
    assert (wrong.returncode, right.returncode) == (1, 0), right.stdout
    assert f"chart/Chart.yaml has version {VERSION}, expected 0.0.1" in wrong.stdout
    assert (tmp_path / "env").read_text() == f"VERSION={VERSION}\nREGISTRY=ghcr.io/acme/shop\n"


@pytest.mark.slow
@pytest.mark.needs("packages")
@pytest.mark.extended
def test_pinned_packages_are_enough_to_build_the_wheels_and_package_the_chart(
    tmp_path: Path,
) -> None:
    clone = clone_project(tmp_path / "clone")
    venv.create(tmp_path / "venv", with_pip=True)
    variables = {"PATH": f"{tmp_path}/venv/bin:/usr/bin:/bin", "PIP_NO_COMPILE": "0"}

    for step in ("Build the wheels", "Install chartproof", "Package the chart"):
        result = run_step(step, clone, **variables)
        assert result.returncode == 0, result.stderr

    assert len(list(clone.glob(f"dist/*-{VERSION}-*.whl"))) == 2
    assert (clone / f"dist/{TAG}.tgz").is_file()


def test_published_chart_pulls_the_published_image_by_digest(published: Path) -> None:
    assert worker_images(published) == {IMAGE}
    readme = (published / "README.md").read_text()
    assert f"oci://{REGISTRY}/charts/rabbitmq-workers --wait" in readme


def test_published_chart_mounts_a_users_code_into_the_published_image(published: Path) -> None:
    files = {"shop/models.py": "PRICE = 450\n", "requirements.txt": "sqlalchemy\n"}
    release = render(Chart.load(published), {"workerDefaults": {"code": {"files": files}}})
    secrets = [it for it in release.of_kind("Secret") if not it.is_hook]
    (code,) = [it for it in secrets if "PRICE = 450" in it.text]
    (consumer,) = [it for it in release.of_kind("Deployment") if it.name.endswith("-consumer")]
    pod = consumer.body["spec"]["template"]["spec"]
    assert code.name in str(pod["volumes"])
    assert {it["image"] for it in pod["initContainers"] + pod["containers"]} == {IMAGE}


def test_pinning_leaves_the_values_alone(published: Path) -> None:
    assert (published / "values.yaml").read_text() == (ROOT / "chart/values.yaml").read_text()


def test_published_chart_lists_the_worker_image_for_artifact_hub(published: Path) -> None:
    annotations = yamlio.load((published / "Chart.yaml").read_text())["annotations"]
    listed = {it["name"]: it["image"] for it in yamlio.load(annotations["artifacthub.io/images"])}
    assert list(listed) == ["rabbitmq", "python", "rabbitmq-workers"]
    assert listed["rabbitmq-workers"] == IMAGE


@pytest.mark.parametrize(
    ("file", "old", "new", "error"),
    [
        ("values.yaml", " registry: null", " registry: mine", "no pod runs"),
        ("values.yaml", "repository: rabbitmq-workers", "repository: other", "no pod runs"),
        ("Chart.yaml", "library/python:", "library/ruby:", "lacks docker.io/library/python:"),
        ("README.md", "oci://REGISTRY", "oci://HOST", "no command has oci://REGISTRY/"),
    ],
)
def test_pinning_fails_if_the_chart_no_longer_has_the_expected_lines(
    tmp_path: Path, file: str, old: str, new: str, error: str
) -> None:
    chart = copy_chart(tmp_path)
    (chart / file).write_text((chart / file).read_text().replace(old, new))
    result = pin_image(chart)
    assert result.returncode == 2
    assert result.stderr.startswith("::error::chart")
    assert error in result.stderr


def test_pinning_fails_if_the_build_reported_no_digest(tmp_path: Path) -> None:
    result = pin_image(copy_chart(tmp_path), digest="")
    assert result.returncode == 2
    assert "the digest is '', expected sha256:HEX" in result.stderr


def test_released_chart_names_its_repository(tmp_path: Path) -> None:
    chart = copy_chart(tmp_path)
    github = {"GITHUB_SERVER_URL": "https://example.com", "GITHUB_REPOSITORY": "Acme/Shop"}

    run_step("Point the chart at the repository", tmp_path, **github).check_returncode()

    metadata = Chart.load(chart).metadata
    assert metadata["sources"] == [metadata["home"]] == ["https://example.com/Acme/Shop"]


def test_release_notes_are_the_versions_changelog_section(tmp_path: Path) -> None:
    log = "## [Unreleased]\n- next\n## [1.1.0] - 2030-01-02\n### Added\n- new\n## [1.0.0]\n- old\n"
    (tmp_path / "CHANGELOG.md").write_text(log)
    run_step("Write the release notes", tmp_path, VERSION="1.1.0").check_returncode()
    assert (tmp_path / "notes.md").read_text().startswith("### Added\n- new\n\nInstall: ")


@pytest.mark.parametrize(
    ("view", "expected"),
    [("exit 1", ["create"]), ("echo true", ["delete", "create"]), ("echo false", [])],
    ids=["missing", "draft", "published"],
)
def test_github_release_is_created_unless_an_earlier_attempt_published_it(
    tmp_path: Path, view: str, expected: list[str]
) -> None:
    write_script(tmp_path / "bin/gh", f'if [ "$2" = view ]; then {view}; else echo "$2"; fi')
    variables = {"PATH": f"{tmp_path / 'bin'}:/usr/bin:/bin", "GITHUB_REF_NAME": TAG}
    result = run_step("Create the GitHub release", tmp_path, **variables)
    assert (result.returncode, result.stdout.split()) == (0, expected)


def test_flux_example_accepts_only_the_identity_that_cosign_verifies() -> None:
    page = read_page("guides/chart/verify.md").replace("VERSION", VERSION)
    (example,) = re.findall(r"```yaml\n(.*?)```", page, re.S)
    (patterns,) = yamlio.load_all(example)[0]["spec"]["verify"]["matchOIDCIdentity"]
    (identity,) = set(re.findall(r"--certificate-identity (\S+)", page))
    (issuer,) = set(re.findall(r"--certificate-oidc-issuer (\S+)", page))
    assert re.search(patterns["issuer"], issuer)
    assert re.search(patterns["subject"], identity)
    assert not re.search(patterns["subject"], identity.replace("refs/tags", "refs/heads"))
