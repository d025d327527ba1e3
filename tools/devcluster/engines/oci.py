"""Container images as OCI archives, written without a container engine.

The format is the OCI image layout, version 1, in a tar: containerd, buildah and Docker read it.
"""

import hashlib
import io
import json
import platform
import tarfile
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

ARCHITECTURES = {"x86_64": "amd64", "aarch64": "arm64"}
MEDIA = "application/vnd.oci.image"


@dataclass(frozen=True)
class Entry:
    """A layer entry: a file if it has `content`, or else a folder."""

    path: str
    content: bytes | None = None
    mode: int = 0o755
    owner: int = 0

    def header(self) -> tarfile.TarInfo:
        """Return the tar header. Its time is 0, to keep layers reproducible."""
        header = tarfile.TarInfo(self.path)
        header.mode, header.uid, header.gid = self.mode, self.owner, self.owner
        if self.content is None:
            header.type = tarfile.DIRTYPE
        else:
            header.size = len(self.content)
        return header


def layer(target: Path, entries: Sequence[Entry]) -> Path:
    """Write a layer of these entries to `target` and return it."""
    with tarfile.open(target, "w") as tar:
        for entry in entries:
            tar.addfile(entry.header(), io.BytesIO(entry.content or b""))
    return target


def write_archive(
    target: Path, reference: str, layers: Sequence[Path], config: Mapping[str, Any]
) -> None:
    """Write an image from layer tars, lowest first. Don't compress: the image stays local.

    `config` uses the OCI field names, such as Entrypoint, Env and User.
    """
    architecture = ARCHITECTURES.get(platform.machine(), platform.machine())
    with tarfile.open(target, "w") as tar:
        stored = [_add_blob(tar, f"{MEDIA}.layer.v1.tar", file.read_bytes()) for file in layers]
        image = {
            "architecture": architecture,
            "os": "linux",
            "config": dict(config),
            "rootfs": {"type": "layers", "diff_ids": [blob["digest"] for blob in stored]},
            # Builders refuse to extend an image unless `history` has an entry for each layer.
            "history": [{"created_by": "devcluster"} for _ in stored],
        }

        manifest = {
            "schemaVersion": 2,
            "mediaType": f"{MEDIA}.manifest.v1+json",
            "config": _add_blob(tar, f"{MEDIA}.config.v1+json", json.dumps(image).encode()),
            "layers": stored,
        }

        descriptor = _add_blob(tar, f"{MEDIA}.manifest.v1+json", json.dumps(manifest).encode())
        # containerd reads the first annotation as the name, buildah the second.
        descriptor["annotations"] = {
            "io.containerd.image.name": reference,
            "org.opencontainers.image.ref.name": reference,
        }

        _add(tar, "oci-layout", json.dumps({"imageLayoutVersion": "1.0.0"}).encode())
        index = {"schemaVersion": 2, "manifests": [descriptor]}
        _add(tar, "index.json", json.dumps(index).encode())


def manifest_digest(archive: Path) -> str | None:
    """Return the digest of the one image in an OCI archive, or None for another kind of archive."""
    with tarfile.open(archive) as tar:
        try:
            file = tar.extractfile("index.json")
        except KeyError:
            return None
        manifests = json.load(file)["manifests"] if file else []
    return str(manifests[0]["digest"]) if len(manifests) == 1 else None


def _add_blob(tar: tarfile.TarFile, media: str, content: bytes) -> dict[str, Any]:
    digest = hashlib.sha256(content).hexdigest()
    _add(tar, f"blobs/sha256/{digest}", content)
    return {"mediaType": media, "digest": f"sha256:{digest}", "size": len(content)}


def _add(tar: tarfile.TarFile, path: str, content: bytes) -> None:
    tar.addfile(Entry(path, content, mode=0o644).header(), io.BytesIO(content))
