"""Images written without a container engine."""

import hashlib
import json
import tarfile
from pathlib import Path
from typing import Any

import pytest

from chartproof.chart.helm.archive import unpack_files
from devcluster.engines.oci import Entry, layer, manifest_digest, write_archive


@pytest.fixture
def archive(tmp_path: Path) -> Path:
    """Provide an image of two layers."""
    base = layer(tmp_path / "base.tar", [Entry("etc/motd", b"hello\n", mode=0o644)])
    top = layer(tmp_path / "top.tar", [Entry("data", owner=999)])
    target = tmp_path / "image.tar"
    write_archive(target, "localhost/thing:1", [base, top], {"Cmd": ["run"]})
    return target


def follow(files: dict[str, bytes], descriptor: dict[str, Any]) -> bytes:
    """Return the blob that a descriptor points to, after checking its size and digest."""
    algorithm, _, digest = descriptor["digest"].partition(":")
    content = files[f"blobs/{algorithm}/{digest}"]
    assert len(content) == descriptor["size"]
    assert hashlib.new(algorithm, content).hexdigest() == digest
    return content


def test_archive_index_leads_to_every_blob_by_its_digest(archive: Path) -> None:
    files = dict(unpack_files(archive.read_bytes()))
    [named] = json.loads(files["index.json"])["manifests"]
    manifest = json.loads(follow(files, named))
    config = json.loads(follow(files, manifest["config"]))

    assert json.loads(files["oci-layout"]) == {"imageLayoutVersion": "1.0.0"}
    assert named["annotations"]["io.containerd.image.name"] == "localhost/thing:1"
    assert config["config"] == {"Cmd": ["run"]}
    assert manifest_digest(archive) == named["digest"]
    assert config["os"] == "linux"
    assert len(config["history"]) == len(manifest["layers"])
    stored = [follow(files, descriptor) for descriptor in manifest["layers"]]
    assert [f"sha256:{hashlib.sha256(content).hexdigest()}" for content in stored] == config[
        "rootfs"
    ]["diff_ids"]


def test_a_layer_keeps_owners_and_modes(tmp_path: Path) -> None:
    entries = [Entry("data", owner=999, mode=0o700), Entry("f", b"x")]

    with tarfile.open(layer(tmp_path / "layer.tar", entries)) as tar:
        folder, file = tar.getmembers()

    assert (folder.isdir(), folder.uid, folder.gid, folder.mode) == (True, 999, 999, 0o700)
    assert (file.isfile(), file.size) == (True, 1)


def test_the_same_content_gives_the_same_image(tmp_path: Path) -> None:
    def written(name: str) -> bytes:
        top = layer(tmp_path / f"{name}-layer.tar", [Entry("file", b"content")])
        write_archive(tmp_path / name, "localhost/thing:1", [top], {})
        return (tmp_path / name).read_bytes()

    assert written("one") == written("other")


def test_an_archive_of_another_format_has_no_digest(tmp_path: Path) -> None:
    other = layer(tmp_path / "saved.tar", [Entry("manifest.json", b"[]")])

    assert manifest_digest(other) is None
