"""Points the chart at its published worker image: `python pin_image.py CHART REGISTRY DIGEST`.

The release workflow runs this before it packages the chart. Its edits are never committed.
"""

import re
import sys
from pathlib import Path

from chartproof import Chart, ChartproofError, InputError, render, yamlio

IMAGES = "artifacthub.io/images"
USAGE = "usage: pin_image.py CHART REGISTRY DIGEST"


def pin_image(chart: Path, registry: str, digest: str) -> None:
    """Edit Chart.yaml and README.md, and check the render. Raises ChartproofError."""
    if not re.fullmatch("sha256:[0-9a-f]{64}", digest):
        raise InputError(f"the digest is {digest!r}, expected sha256:HEX: check the image's build")
    metadata = yamlio.load(yamlio.read_text(chart / "Chart.yaml"))
    image = f"{registry}/{metadata['name']}:{metadata['version']}@{digest}"
    list_image(chart / "Chart.yaml", metadata["name"], image)
    fill_in_registry(chart / "README.md", registry)
    check_images(chart, image)


def list_image(file: Path, name: str, image: str) -> None:
    """Add an image to those that Artifact Hub scans. The templates read this list too."""
    images = [*listed_images(file), {"name": name, "image": image}]

    metadata = yamlio.load(yamlio.read_text(file))
    metadata.setdefault("annotations", {})[IMAGES] = yamlio.dump(images, wraps=False)
    file.write_text(yamlio.dump(metadata), "utf-8")


def listed_images(file: Path) -> list[dict[str, str]]:
    """Return the `name` and `image` of each image that Chart.yaml lists for Artifact Hub."""
    annotations = yamlio.load(yamlio.read_text(file)).get("annotations", {})
    return list(yamlio.load(annotations.get(IMAGES, "[]")))


def fill_in_registry(file: Path, registry: str) -> None:
    """Replace the REGISTRY placeholder in the README's commands."""
    text = yamlio.read_text(file)
    if "oci://REGISTRY/" not in text:
        raise InputError(f"{file}: no command has oci://REGISTRY/: update pin_image.py")
    file.write_text(re.sub(r"\bREGISTRY\b", registry, text), "utf-8")


def check_images(chart: Path, image: str) -> None:
    """Raise InputError unless the default values run `image`, and Chart.yaml lists every image."""
    manifests = str(render(Chart.load(chart)))
    rendered = set(re.findall(r'^ +(?:- )?image: "?([^"\s]+)', manifests, re.M))
    if image not in rendered:
        raise InputError(f"{chart}: no pod runs {image}: check workerDefaults.image in values.yaml")
    # Once Chart.yaml lists images, Artifact Hub scans only the listed ones.
    listed = {entry["image"] for entry in listed_images(chart / "Chart.yaml")}
    if missing := ", ".join(sorted(rendered - listed)):
        raise InputError(f"{chart / 'Chart.yaml'}: {IMAGES} lacks {missing}: add it")


def main(arguments: list[str]) -> int:
    """Pin the image, and return the exit code. Errors are printed as GitHub annotations."""
    try:
        if len(arguments) != 3:
            raise InputError(USAGE)
        chart, registry, digest = arguments
        pin_image(Path(chart), registry, digest)
    except ChartproofError as error:
        sys.stderr.write(f"::error::{error}\n")
        return 2
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
