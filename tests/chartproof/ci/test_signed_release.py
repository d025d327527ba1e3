"""The release workflow publishes a signed chart and image, which verify as the docs say."""

import subprocess
from collections.abc import Iterator
from pathlib import Path

import pytest

from tests.chartproof.ci.release_job import MANIFEST, VERSION, ReleaseJob
from tests.support.guide import Outcome, follow, read_page, section
from tests.support.helm import homes
from tests.support.servers import registry
from tests.support.tools import HELM3, HELM4

pytestmark = pytest.mark.needs("cosign", "buildx", "registry", "helm3", "helm4")

PAGE = read_page("guides/chart/verify.md")


@pytest.fixture
def job(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[ReleaseJob]:
    with registry(tmp_path / "registry") as host:
        job = ReleaseJob(tmp_path, host)
        for name, value in (job.variables | dict(homes(tmp_path / "helm"))).items():
            monkeypatch.setenv(name, value)
        yield job


def follow_page(job: ReleaseJob, text: str) -> list[Outcome]:
    """Run the commands in an excerpt of the documentation against the release that the job made."""
    text = text.replace("ghcr.io/owner/repo", job.registry).replace("VERSION", VERSION)
    text = text.replace("DIGEST", str(job.images.digest(VERSION)))
    return list(follow(text, job.folder, str(job.folder / "bin")))


def render_install_command(helm: Path, text: str) -> str:
    """Render the chart of the first `helm install` in a text, since there is no cluster here."""
    command = text.partition("helm install ")[2].splitlines()[0].removesuffix("`")
    return subprocess.check_output([helm, "template", *command.split(), "--plain-http"], text=True)


def test_release_verifies_and_installs_as_documented_until_it_is_tampered_with(
    job: ReleaseJob,
) -> None:
    assert job.run() is None
    for outcome in follow_page(job, PAGE):
        assert (outcome.code, outcome.missing) == (0, []), outcome.printed

    image = f"{job.registry}/rabbitmq-workers:{VERSION}@{job.images.digest(VERSION)}"
    by_digest = f"{job.registry}/charts/rabbitmq-workers@{job.charts.digest(VERSION)}"
    notes = (job.checkout / "notes.md").read_text()
    assert by_digest in notes
    readme = (job.checkout / "chart/README.md").read_text()
    for helm in (HELM3.path(), HELM4.path()):
        for text in (notes.rpartition("Install: ")[2], readme, f"helm install a oci://{by_digest}"):
            assert f'image: "{image}"' in render_install_command(helm, text)

    docs = f"https://github.com/OWNER/REPO/blob/rabbitmq-workers-{VERSION}/docs"
    values = [str(HELM4.path()), "show", "values", f"oci://{by_digest}", "--plain-http"]
    assert f"link to {docs}/operations/alerts.md" in subprocess.check_output(values, text=True)
    assert f"{docs}/getting-started/install.md" in readme
    for name in ("templates/NOTES.txt", "charts/runtime/admin/common/findings.py"):
        text = (job.checkout / "chart" / name).read_text()
        assert text.count("docs/") == text.count(f"{docs}/") > 0, name

    chart_section = section(PAGE, "Verify the chart")
    (by_a_fork,) = follow_page(job, chart_section.replace("OWNER/REPO", "FORK/REPO"))
    assert by_a_fork.code != 0

    manifest = job.charts.get(VERSION).json()
    manifest["layers"] = [job.charts.put_blob(manifest["layers"][0]["mediaType"], "tampered")]
    job.charts.put_manifest(MANIFEST, manifest, VERSION)
    job.images.put_image(VERSION)
    for outcome in follow_page(job, chart_section + section(PAGE, "Verify the image")):
        assert outcome.code != 0
        assert "no signatures found" in outcome.printed


def test_rerun_after_the_chart_was_pushed_keeps_both_digests_and_signs_the_chart(
    job: ReleaseJob,
) -> None:
    assert job.run(stop_before="Sign the chart") is None
    published = job.images.digest(VERSION), job.charts.digest(VERSION)
    (unsigned,) = follow_page(job, section(PAGE, "Verify the chart"))
    assert unsigned.code != 0

    moved_tag = job.run(GITHUB_SHA="2" * 40)
    assert f"no valid signature for commit {'2' * 40}" in str(moved_tag)

    assert job.run() is None
    assert (job.images.digest(VERSION), job.charts.digest(VERSION)) == published


def test_release_refuses_to_sign_an_image_that_somebody_else_tagged(job: ReleaseJob) -> None:
    planted = job.images.put_image(VERSION)
    assert "has no valid signature" in str(job.run())
    assert (job.images.digest(VERSION), job.charts.digest(VERSION)) == (planted, None)


def test_unreachable_registry_is_not_mistaken_for_a_missing_image(job: ReleaseJob) -> None:
    assert "::error::cannot look up" in str(job.run(REGISTRY="127.0.0.1:1/owner/repo"))
