"""Builds a chart's images, and caches them by the hash of their sources."""

import hashlib
import os
import re
from collections.abc import Iterator, Sequence
from fnmatch import fnmatchcase
from pathlib import Path
from typing import Any

from chartproof.cache import cache_dir, once, remove
from chartproof.cluster import docker
from chartproof.cluster.debian import install_missing
from chartproof.cluster.engine import Image
from chartproof.cluster.progress import Progress
from chartproof.errors import InputError
from chartproof.shell import run

BASE_ARGUMENT = "PYTHON_IMAGE"
KEPT_ARCHIVES = 3
# Variables that a build needs behind a proxy or package mirror.
PASSED_ON = re.compile(r"(?i:https?_proxy|no_proxy)|PIP_(?:(?:EXTRA_)?INDEX_URL|TRUSTED_HOST)")
CERTIFICATES = Path("/etc/ssl/certs")


def build_image(name: str, context: Path, progress: Progress) -> Image:
    """Return `localhost/NAME:HASH`, building the Dockerfile in `context` unless it is cached.

    Uses Docker if available, and otherwise buildah on Debian's Python. Raises ChartproofError.
    """
    if not (context / "Dockerfile").is_file():
        raise InputError(f"{context}: no Dockerfile; check up.images in chartproof.yaml")
    with_docker = docker.fault() is None
    tag = context_hash(context, "docker" if with_docker else "buildah")
    folder = cache_dir() / "images" / f"{name}-{context.name}"
    # Without a registry in the name, Docker assumes Docker Hub.
    image = Image(f"localhost/{name}", tag, folder / f"{tag}.tar")
    if image.archive.exists():
        return image
    with progress.stage(f"build the image {tag}"):
        build = _build_with_docker if with_docker else _build_with_buildah
        once(image.archive, lambda part: build(context, image.reference, part))
    _prune(folder)
    return image


def image_values(path: str, image: Image) -> dict[str, Any]:
    """Return values that set the image at a dotted path to one that only the nodes have."""
    registry, _, repository = image.repository.partition("/")
    values: dict[str, Any] = {"registry": registry, "repository": repository, "tag": image.tag}
    values |= {"digest": "", "pullPolicy": "Never"}
    for key in reversed(path.split(".")):
        values = {key: values}
    return values


def context_hash(context: Path, builder: str) -> str:
    """Hash the path, executable bit and content of every file that a build can see."""
    found = hashlib.sha256(builder.encode())
    for file in (context / "Dockerfile", *_included(context)):
        path, content = file.relative_to(context).as_posix(), file.read_bytes()
        found.update(repr((path, os.access(file, os.X_OK), len(content))).encode() + content)
    return found.hexdigest()[:12]


def _included(context: Path) -> Iterator[Path]:
    """Yield the files that .dockerignore lets through. The last matching rule wins."""
    ignore = context / ".dockerignore"
    lines = map(str.strip, ignore.read_text().splitlines()) if ignore.is_file() else ()
    rules = [(Path(line.lstrip("!/")).parts, line.startswith("!")) for line in lines]
    for file in sorted(filter(Path.is_file, context.rglob("*"))):
        path = file.relative_to(context).parts
        kept = [keeps for pattern, keeps in rules if pattern and _matches(pattern, path)]
        if not kept or kept[-1]:
            yield file


def _matches(pattern: Sequence[str], path: Sequence[str]) -> bool:
    """Return whether a pattern matches a path or one of its parents."""
    if not pattern or not path:
        return not pattern
    if pattern[0] == "**":
        return _matches(pattern[1:], path) or _matches(pattern, path[1:])
    return fnmatchcase(path[0], pattern[0]) and _matches(pattern[1:], path[1:])


def build_arguments() -> list[str]:
    """Pass proxy and index settings by name only: `ps` would show their passwords."""
    passed = sorted(name for name in os.environ if PASSED_ON.fullmatch(name))
    return [word for name in passed for word in ("--build-arg", name)]


def _build_with_docker(context: Path, reference: str, archive: Path) -> None:
    run(["docker", "build", "--tag", reference, *build_arguments(), context])
    run(["docker", "save", "--output", archive, reference])


def _build_with_buildah(context: Path, reference: str, archive: Path) -> None:
    from chartproof.cluster.node.images import python_base

    install_missing("buildah")
    isolation = ["--isolation", "chroot", "--network", "host"]
    # Share this machine's CAs, which a proxy may need.
    trust = ["--volume", f"{CERTIFICATES}:{CERTIFICATES}:ro"] if CERTIFICATES.is_dir() else []
    base = ["--build-arg", f"{BASE_ARGUMENT}={python_base()}"]
    options = [*isolation, *trust, *base, *build_arguments()]
    run(["buildah", "build", *options, "--tag", reference, context])
    run(["buildah", "push", reference, f"oci-archive:{archive}:{reference}"])


def _prune(folder: Path) -> None:
    """Keep the newest archives only."""
    archives = sorted(folder.glob("[0-9a-f]*.tar"), key=lambda file: file.stat().st_mtime)
    for archive in archives[:-KEPT_ARCHIVES]:
        remove(archive)
