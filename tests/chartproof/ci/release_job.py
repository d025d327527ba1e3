"""Runs the scripts of the release workflow against a local registry."""

import hashlib
import json
import os
import shutil
import subprocess
import sys
import uuid
from collections.abc import Mapping
from pathlib import Path
from typing import Any

import httpx

from chartproof import yamlio
from tests.support.clones import commit, git
from tests.support.tools import BUILDX, COSIGN

ROOT = Path(__file__).parents[3]
WORKFLOW = yamlio.load((ROOT / ".github/workflows/release.yaml").read_text("utf-8"))
STEPS = {step.get("name"): step for step in WORKFLOW["jobs"]["publish"]["steps"]}
VERSION = yamlio.load((ROOT / "chart/Chart.yaml").read_text("utf-8"))["version"]
TAG = f"rabbitmq-workers-{VERSION}"
INDEX = "application/vnd.oci.image.index.v1+json"
MANIFEST = "application/vnd.oci.image.manifest.v1+json"
CONFIG = "application/vnd.oci.image.config.v1+json"


def run_step(name: str, folder: Path, **variables: str) -> subprocess.CompletedProcess[str]:
    """Run a step's script as GitHub does."""
    command = ["bash", "-eo", "pipefail", "-c", STEPS[name]["run"]]
    path = f"{Path(sys.executable).parent}{os.pathsep}{os.environ['PATH']}"
    env = {**os.environ, "PATH": path, **variables}
    return subprocess.run(command, cwd=folder, env=env, capture_output=True, text=True, timeout=600)


def commit_sources(checkout: Path) -> None:
    """Create a git repository with the files that the release job reads."""
    ignored = shutil.ignore_patterns("__pycache__", "__snapshots__")
    for name in ("chart", ".github", "tools/scripts"):
        shutil.copytree(ROOT / name, checkout / name, ignore=ignored)
    shutil.copy(ROOT / "CHANGELOG.md", checkout)
    commit(checkout, "Release")


def package_release(checkout: Path, registry: str, digest: str, version: str = VERSION) -> Path:
    """Package the chart with the workflow's own steps, in a new folder. Return the archive.

    `registry` and `digest` stand in for the result of the image's build.
    """
    commit_sources(checkout)
    metadata = checkout / "chart/Chart.yaml"
    metadata.write_text(metadata.read_text().replace(f"version: {VERSION}", f"version: {version}"))

    variables = {
        "REGISTRY": registry,
        "IMAGE": f"{registry}/rabbitmq-workers@{digest}",
        "GITHUB_REF_NAME": f"rabbitmq-workers-{version}",
        "GITHUB_REPOSITORY": "acme/mq",
        "GITHUB_SERVER_URL": "https://example.com",
    }
    names = list(STEPS)
    for name in names[names.index("Choose the image") + 1 : names.index("Package the chart") + 1]:
        result = run_step(name, checkout, **variables)
        assert result.returncode == 0, f"{name}: {result.stdout}{result.stderr}"
    return checkout / f"dist/rabbitmq-workers-{version}.tgz"


def write_script(file: Path, command: str) -> None:
    """Write an executable script that runs one shell command."""
    file.parent.mkdir(exist_ok=True)
    file.write_text(f"#!/bin/sh\n{command}\n")
    file.chmod(0o755)


class Repository:
    """A repository in a plain-HTTP OCI registry, which tests read and write through its API."""

    def __init__(self, host: str, name: str) -> None:
        self.url = f"http://{host}/v2/{name}"

    def get(self, reference: str) -> httpx.Response:
        """Fetch a manifest by tag or digest."""
        accept = {"Accept": f"{INDEX}, {MANIFEST}"}
        return httpx.get(f"{self.url}/manifests/{reference}", headers=accept)

    def digest(self, tag: str) -> str | None:
        """Return the digest that a tag names, or None."""
        response = self.get(tag)
        return response.headers["Docker-Content-Digest"] if response.is_success else None

    def put_blob(self, media_type: str, body: object) -> dict[str, Any]:
        """Upload JSON, and return its descriptor."""
        content = json.dumps(body).encode()
        descriptor = _descriptor(media_type, content)
        upload = httpx.post(f"{self.url}/blobs/uploads/").headers["Location"]
        httpx.put(f"{upload}&digest={descriptor['digest']}", content=content).raise_for_status()
        return descriptor

    def put_manifest(
        self, media_type: str, body: Mapping[str, Any], tag: str = ""
    ) -> dict[str, Any]:
        """Upload a manifest or an index, and return its descriptor."""
        content = json.dumps({"schemaVersion": 2, "mediaType": media_type, **body}).encode()
        descriptor = _descriptor(media_type, content)
        url = f"{self.url}/manifests/{tag or descriptor['digest']}"
        httpx.put(url, content=content, headers={"Content-Type": media_type}).raise_for_status()
        return descriptor

    def put_image(self, tag: str = "") -> str:
        """Upload a new, empty image in BuildKit's layout, and return its digest.

        See https://docs.docker.com/build/metadata/attestations/attestation-storage/.
        """
        manifests = []
        for architecture in ("amd64", "arm64"):
            platform = {"os": "linux", "architecture": architecture}
            config = self.put_blob(CONFIG, {**platform, "author": str(uuid.uuid4())})
            image = self.put_manifest(MANIFEST, {"config": config, "layers": []})
            manifests += [{**image, "platform": platform}, self._put_attestations(image["digest"])]
        return str(self.put_manifest(INDEX, {"manifests": manifests}, tag)["digest"])

    def _put_attestations(self, digest: str) -> dict[str, Any]:
        predicates = {
            "https://spdx.dev/Document": {"SPDXID": "SPDXRef-DOCUMENT"},
            "https://slsa.dev/provenance/v1": {"buildDefinition": {}},
        }
        layers = []
        for kind, predicate in predicates.items():
            statement = {"predicateType": kind, "predicate": predicate}
            layer = self.put_blob("application/vnd.in-toto+json", statement)
            layers.append({**layer, "annotations": {"in-toto.io/predicate-type": kind}})
        platform = {"os": "unknown", "architecture": "unknown"}
        body = {"config": self.put_blob(CONFIG, platform), "layers": layers}
        annotations = {
            "vnd.docker.reference.type": "attestation-manifest",
            "vnd.docker.reference.digest": digest,
        }
        return self.put_manifest(MANIFEST, body) | {
            "platform": platform,
            "annotations": annotations,
        }


def _descriptor(media_type: str, content: bytes) -> dict[str, Any]:
    digest = f"sha256:{hashlib.sha256(content).hexdigest()}"
    return {"mediaType": media_type, "digest": digest, "size": len(content)}


class ReleaseJob:
    """Runs the release workflow's `publish` job with real cosign and buildx.

    It runs the steps between the image build and the GitHub release. A key replaces keyless
    signing, and `Repository.put_image` replaces the build.
    """

    def __init__(self, folder: Path, host: str) -> None:
        self.folder = folder
        self.checkout = folder / "checkout"
        self.registry = f"{host}/owner/repo"
        self.images = Repository(host, "owner/repo/rabbitmq-workers")
        self.charts = Repository(host, "owner/repo/charts/rabbitmq-workers")
        self.variables = {
            "PATH": os.pathsep.join(
                [str(folder / "bin"), str(Path(sys.executable).parent), os.environ["PATH"]]
            ),
            "REGISTRY": self.registry,
            "VERSION": VERSION,
            "GITHUB_ENV": str(folder / "env"),
            "GITHUB_REF_NAME": TAG,
            "GITHUB_REPOSITORY": "OWNER/REPO",
            "GITHUB_SERVER_URL": "https://github.com",
            "GITHUB_SHA": "1" * 40,
            "GITHUB_WORKFLOW_REF": f"OWNER/REPO/.github/workflows/release.yaml@refs/tags/{TAG}",
            "RUNNER_TEMP": str(folder),
            "DOCKER_CONFIG": str(folder / "docker"),
            "REAL_COSIGN": str(COSIGN.path()),
            "KEYS": str(folder),
            "COSIGN_PASSWORD": "",
        }
        self._install_programs()
        commit_sources(self.checkout)

    def run(self, stop_before: str = "Create the GitHub release", **variables: str) -> str | None:
        """Run the job on a clean checkout. Return the failed step's name and output, or None."""
        git(self.checkout, "reset", "--quiet", "--hard")
        git(self.checkout, "clean", "--quiet", "-dfx")
        exported = self.folder / "env"
        exported.write_text("")
        outputs = {"${{ steps.build.outputs.digest }}": self.images.put_image()}
        names = list(STEPS)
        for name in names[names.index("Build the image") + 1 : names.index(stop_before)]:
            env = self.variables | variables
            env |= dict(line.split("=", 1) for line in exported.read_text().splitlines())
            env |= {key: outputs[value] for key, value in STEPS[name].get("env", {}).items()}
            result = run_step(name, self.checkout, **env)
            if result.returncode:
                return f"{name}: {result.stdout}{result.stderr}"
        return None

    def _install_programs(self) -> None:
        programs = self.folder / "bin"
        chartproof = Path(sys.executable).with_name("chartproof")
        write_script(programs / "docker", f'shift; exec "{BUILDX.path()}" "$@"')
        write_script(
            programs / "chartproof",
            f'[ "$1" = publish ] && set -- "$@" --plain-http; exec "{chartproof}" "$@"',
        )
        (programs / "cosign").symlink_to(Path(__file__).with_name("cosign_with_key.sh"))
        command = [str(COSIGN.path()), "generate-key-pair"]
        env = os.environ | self.variables
        subprocess.run(command, cwd=self.folder, env=env, capture_output=True, check=True)
