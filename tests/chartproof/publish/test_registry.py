"""Publishing to a real registry never replaces a version."""

import base64
import gzip
import json
import re
import subprocess
from collections.abc import Iterator
from pathlib import Path

import pytest

from chartproof.publish.archives import sha256
from chartproof.shell import run
from tests.chartproof.ci.release_job import Repository
from tests.support.archives import packed
from tests.support.certificates import Authority
from tests.support.command_line import CHARTPROOF
from tests.support.helm import Helm
from tests.support.keys import Key
from tests.support.relay_http import relay
from tests.support.servers import NAME, PASSWORD, registry, with_password
from tests.support.tokens import with_tokens
from tests.support.tools import HELM4

pytestmark = pytest.mark.needs("registry", "helm4")


@pytest.fixture(autouse=True)
def _logins(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("HELM_REGISTRY_CONFIG", str(tmp_path / "helm.json"))
    monkeypatch.setenv("DOCKER_CONFIG", str(tmp_path))


@pytest.fixture
def storage(tmp_path: Path) -> Path:
    return tmp_path / "registry"


@pytest.fixture
def host(storage: Path) -> Iterator[str]:
    """Provide a registry that needs no login."""
    with registry(storage) as host:
        yield host


def publish(host: str, *words: str | Path) -> subprocess.CompletedProcess[str]:
    """Publish in a new process, because the Helm SDK doesn't see changes to os.environ."""
    target = ["--to", f"oci://{host}/charts", "--plain-http"]
    return run([CHARTPROOF, "publish", *target, *words], check=False, timeout=60)


def stored(storage: Path) -> dict[Path, int]:
    """Return when the registry last wrote each of its files."""
    return {file: file.stat().st_mtime_ns for file in storage.glob("content/**/*")}


def log_in_with_docker(folder: Path, host: str, password: str) -> None:
    """Write what `docker login` writes."""
    login = base64.b64encode(f"{NAME}:{password}".encode()).decode()
    (folder / "config.json").write_text(json.dumps({"auths": {host: {"auth": login}}}))


def test_dry_run_pushes_nothing(host: str, storage: Path, tmp_path: Path) -> None:
    assert publish(host, packed(tmp_path)).stdout.startswith("would publish shop 1.0.0")
    assert not stored(storage)


def test_same_files_again_change_nothing_and_print_the_same_digest(
    host: str, storage: Path, tmp_path: Path
) -> None:
    archive = packed(tmp_path, version="1.0.0+7")
    first = publish(host, archive, "--apply")
    reference = f"oci://{host}/charts/shop@{Repository(host, 'charts/shop').digest('1.0.0_7')}"
    assert first.stdout == f"published shop 1.0.0+7 to oci://{host}/charts\n{reference}\n"
    before = stored(storage)

    archive.write_bytes(gzip.compress(gzip.decompress(archive.read_bytes()), mtime=7))
    again = publish(host, archive, "--apply")

    message = f"shop 1.0.0+7 is already published to oci://{host}/charts, and stays as it is"
    assert again.stdout == f"{message}\n{reference}\n"
    assert stored(storage) == before != {}


@pytest.mark.parametrize("options", [[], ["--apply"]], ids=["dry run", "apply"])
def test_other_content_under_a_published_version_is_refused_and_changes_nothing(
    host: str, storage: Path, tmp_path: Path, options: list[str]
) -> None:
    first, other = packed(tmp_path / "first"), packed(tmp_path / "other", key="b")
    publish(host, first, "--apply")
    before = stored(storage)

    refused = publish(host, packed(tmp_path, version="1.1.0"), other, *options)

    assert (refused.returncode, refused.stdout) == (1, "")
    assert "shop 1.0.0 is already published with different content" in refused.stderr
    assert sha256(first.read_bytes()) in refused.stderr
    assert stored(storage) == before


@pytest.mark.needs("gnupg")
@pytest.mark.parametrize("found", ["without a signature", "with another key's signature"])
def test_new_signature_for_a_published_version_is_refused_and_changes_nothing(
    host: str, storage: Path, tmp_path: Path, key: Key, other_key: Key, found: str
) -> None:
    publish(host, packed(tmp_path, signer=other_key if "another" in found else None), "--apply")
    before = stored(storage)

    refused = publish(host, packed(tmp_path, signer=key), "--apply")

    assert (refused.returncode, refused.stdout) == (1, "")
    assert f"shop 1.0.0 is already published {found}" in refused.stderr
    assert stored(storage) == before


@pytest.mark.needs("gnupg")
def test_signed_version_stays_on_a_rerun_with_the_same_key(
    host: str, tmp_path: Path, key: Key
) -> None:
    first = publish(host, packed(tmp_path, signer=key), "--apply")
    again = publish(host, packed(tmp_path, signer=key), "--apply")

    assert (first.returncode, again.returncode) == (0, 0), first.stderr + again.stderr
    assert "stays as it is" in again.stdout


def test_tag_of_an_image_is_not_overwritten(host: str, storage: Path, tmp_path: Path) -> None:
    Repository(host, "charts/shop").put_image("1.0.0")
    before = stored(storage)

    refused = publish(host, packed(tmp_path), "--apply")

    assert refused.returncode == 1
    assert refused.stderr.startswith(f"oci://{host}/charts: ")
    assert stored(storage) == before


def test_dockers_login_is_used_if_helm_has_none_for_the_host(storage: Path, tmp_path: Path) -> None:
    (tmp_path / "helm.json").write_text('{"auths": {"example.com": {"auth": "YTpi"}}}')

    with with_tokens(storage) as auth, registry(storage, auth) as host:
        log_in_with_docker(tmp_path, host, PASSWORD)
        done = publish(host, packed(tmp_path), "--apply")

    assert done.stdout.startswith("published shop 1.0.0"), done.stderr


@pytest.mark.parametrize(("password", "reason"), [(None, "credential not found"), ("guess", "401")])
def test_refusal_is_not_mistaken_for_a_missing_version(
    storage: Path, tmp_path: Path, password: str | None, reason: str
) -> None:
    with registry(storage, with_password(storage)) as host:
        if password:
            log_in_with_docker(tmp_path, host, password)
        refused = publish(host, packed(tmp_path))

    assert (refused.returncode, refused.stdout) == (1, "")
    assert reason in refused.stderr
    assert f"run: helm registry login {host} --plain-http" in refused.stderr


def test_missing_token_server_is_not_mistaken_for_a_missing_version(
    host: str, tmp_path: Path
) -> None:
    closed = tmp_path / "closed"
    with with_tokens(closed) as auth:
        auth["token"]["realm"] = f"http://{host}/no-such-page"
        with registry(closed, auth) as closed_host:
            refused = publish(closed_host, packed(tmp_path))

    assert (refused.returncode, refused.stdout) == (1, "")
    assert "status code 404" in refused.stderr


def test_unreachable_registry_is_not_mistaken_for_a_missing_version(tmp_path: Path) -> None:
    refused = publish("127.0.0.1:9", packed(tmp_path))

    assert (refused.returncode, refused.stdout) == (1, "")
    assert "connection refused" in refused.stderr


def test_private_ca_is_trusted_only_with_ssl_cert_file(storage: Path, tmp_path: Path) -> None:
    authority = Authority(tmp_path / "authority")
    archive = packed(tmp_path)

    with registry(storage, certificate=authority.issue("localhost")) as host:
        command = [str(CHARTPROOF), "publish", str(archive), f"--to=oci://{host}/charts", "--apply"]
        refused = run(command, check=False, timeout=60)
        trusted = run(command, env={"SSL_CERT_FILE": str(authority.ca)}, timeout=60)

    assert "unknown authority" in refused.stderr
    assert trusted.stdout.startswith("published shop 1.0.0")


def test_tag_overwritten_during_the_push_is_reported_without_a_digest_to_sign(
    host: str, tmp_path: Path
) -> None:
    ours, theirs = packed(tmp_path / "ours"), packed(tmp_path / "theirs", key="b")

    def overtake(moment: str) -> None:
        if moment == "after PUT /v2/charts/shop/manifests/1.0.0":
            Helm(HELM4, tmp_path)("push", theirs, f"oci://{host}/charts", "--plain-http")

    with relay(host, overtake) as between:
        refused = publish(between, ours, "--apply")

    assert (refused.returncode, refused.stdout) == (1, "")
    assert "with different content" in refused.stderr


@pytest.mark.parametrize("cut", ["after PUT .*/uploads/", "after PUT .*/manifests/1.0.0"])
def test_interrupted_push_fails_and_a_rerun_completes(host: str, tmp_path: Path, cut: str) -> None:
    archive = packed(tmp_path)

    def interrupt(moment: str) -> None:
        if re.match(cut, moment):
            raise ConnectionError

    with relay(host, interrupt) as between:
        assert publish(between, archive, "--apply").returncode == 1

    reference = publish(host, archive, "--apply").stdout.splitlines()[-1]
    assert Helm(HELM4, tmp_path)("show", "values", reference, "--plain-http").endswith("key: a\n\n")


@pytest.mark.parametrize(
    ("first", "second"),
    [("3.0.0", "v3.0.0"), ("v3.0+1", "3.0.0+1"), ("v3.0.0", "3.0.0+b2"), ("3.0.0+b2", "3.0.0")],
)
def test_another_spelling_of_a_published_version_is_refused(
    host: str, storage: Path, tmp_path: Path, first: str, second: str
) -> None:
    assert publish(host, packed(tmp_path, version=first), "--apply").returncode == 0
    before = stored(storage)

    refused = publish(host, packed(tmp_path, version=second, key="b"), "--apply")

    assert refused.returncode == 1
    assert f"shop {second} is already published as {first}," in refused.stderr
    assert stored(storage) == before


def test_image_whose_tag_is_another_spelling_is_no_obstacle(host: str, tmp_path: Path) -> None:
    Repository(host, "charts/shop").put_image("v1.0.0")

    done = publish(host, packed(tmp_path), "--apply")

    assert done.returncode == 0, done.stderr
