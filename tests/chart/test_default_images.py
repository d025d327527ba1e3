"""The chart follows the image tags that Dependabot proposes in .github/images/Dockerfile."""

import re

import pytest

from devcluster import REPOSITORY
from devcluster.engines.images import image_references
from tests.chart.support.rendering import Render
from tests.support.default_images import default_image

ADVICE = "use the tags in .github/images/Dockerfile, as its comment describes"


@pytest.fixture
def watched() -> set[str]:
    text = (REPOSITORY / ".github/images/Dockerfile").read_text("utf-8")
    return {f"docker.io/library/{image}" for image in re.findall(r"^FROM (\S+)", text, re.M)}


def test_default_release_runs_exactly_the_watched_images(render: Render, watched: set[str]) -> None:
    assert set(image_references(render())) == watched, ADVICE


def test_artifact_hub_annotation_lists_the_watched_images(watched: set[str]) -> None:
    assert {default_image("rabbitmq"), default_image("python")} == watched, ADVICE


def test_worker_image_is_built_on_the_watched_python(watched: set[str]) -> None:
    dockerfile = (REPOSITORY / "apps/Dockerfile").read_text("utf-8")
    (base,) = re.findall(r"^ARG PYTHON_IMAGE=(\S+)", dockerfile, re.M)
    assert base in watched, ADVICE
