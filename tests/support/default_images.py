"""The chart's two default images, as Chart.yaml lists them for Artifact Hub."""

from pathlib import Path

import yaml

from devcluster import CHART


def default_image(name: str, chart: Path = CHART) -> str:
    """Return the full reference of the image "rabbitmq" or "python", with its tag."""
    annotations = yaml.safe_load((chart / "Chart.yaml").read_text("utf-8"))["annotations"]
    images = yaml.safe_load(annotations["artifacthub.io/images"])
    (reference,) = (image["image"] for image in images if image["name"] == name)
    return str(reference)


def default_tag(name: str) -> str:
    """Return only the tag of that image."""
    return default_image(name).rpartition(":")[2]
