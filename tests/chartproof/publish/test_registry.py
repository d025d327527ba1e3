"""`chartproof publish --to oci://` puts charts as `helm push` does, and never twice."""

import gzip
import hashlib
import os
import re
import subprocess
from collections.abc import Iterator
from contextlib import ExitStack
from dataclasses import dataclass
from itertools import count
from pathlib import Path
from typing import Any

import httpx
import pytest
import yaml

from chartproof.chart import helm_sdk
from chartproof.errors import ChartproofError, InputError
from chartproof.publish.provenance import sign
from chartproof.publish.repository import Owner, Plan, Settings, publish
from tests.support.archives import packed
from tests.support.certificates import Authority
from tests.support.command_line import CHARTPROOF
from tests.support.helm import HELMS, Helm
from tests.support.keys import OWNER
from tests.support.relay_http import relay
from tests.support.servers import NAME, PASSWORD, registry, with_password
from tests.support.tokens import with_tokens
from tests.support.words import Words

pytestmark = [
    pytest.mark.needs("registry", "gnupg", "helm3", "helm4"),
    pytest.mark.usefixtures("signing", "_homes"),
]

ID = "3c8f4a8e-8bd3-44c8-8b1a-8ad2e5a4d0b2"
HUB = Settings(plain_http=True, repository_id=ID)
MANIFEST = "application/vnd.oci.image.manifest.v1+json"
HTTP = httpx.Client(headers={"Accept": MANIFEST}, limits=httpx.Limits(max_keepalive_connections=0))


@pytest.fixture
def _homes(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("HELM_REGISTRY_CONFIG", str(tmp_path / "logins.json"))
    monkeypatch.setenv("DOCKER_CONFIG", str(tmp_path / "docker"))


@dataclass(frozen=True)
class Charts:
    """A path in a registry."""

    host: str
    path: str = "charts"

    def put(self, *archives: Path, settings: Settings = HUB, host: str = "") -> Plan:
        """Publish archives, optionally through another host."""
        return publish(archives, f"oci://{host or self.host}/{self.path}", settings, apply=True)

    def manifest(self, tag: str) -> dict[str, Any]:
        """Return what the registry has under a tag of `shop`."""
        answer = HTTP.get(f"http://{self.host}/v2/{self.path}/shop/manifests/{tag}")
        body: dict[str, Any] = answer.raise_for_status().json()
        return body

    def tags(self) -> list[str]:
        """Return the tags of `shop`."""
        answer = HTTP.get(f"http://{self.host}/v2/{self.path}/shop/tags/list")
        return sorted(answer.json().get("tags") or []) if answer.is_success else []


@pytest.fixture(scope="module")
def host(tmp_path_factory: pytest.TempPathFactory) -> Iterator[str]:
    """Give a registry without a login."""
    with registry(tmp_path_factory.mktemp("registry")) as host:
        yield host


_numbers = count()


@pytest.fixture
def charts(host: str) -> Charts:
    """Give a path of its own to each test."""
    return Charts(host, f"charts-{next(_numbers)}")


def digest(archive: Path) -> str:
    return f"sha256:{hashlib.sha256(archive.read_bytes()).hexdigest()}"


def test_pushed_manifest_equals_that_of_helm_push(
    charts: Charts, tmp_path: Path, helm: Helm
) -> None:
    archive = packed(tmp_path, version="1.0.0+7", description="A shop", home="https://example.com")
    sign(archive, OWNER)
    plan = publish([archive], f"oci://{charts.host}/{charts.path}", HUB)
    preview = "\n".join(plan.format_lines())
    for part in (
        f"add     {charts.path}/shop:1.0.0_7",
        digest(archive),
        f"with {archive.name}.prov",
    ):
        assert part in preview
    assert charts.tags() == []
    (reference,) = charts.put(archive).done
    theirs = Charts(charts.host, f"{charts.path}/theirs")
    helm("push", archive, f"oci://{theirs.host}/{theirs.path}", "--plain-http")
    pushed = charts.manifest("1.0.0_7")
    assert pushed == theirs.manifest("1.0.0_7")
    assert len(pushed["layers"]) == 2
    os.utime(archive, (1_700_000_000, 1_700_000_000))
    assert not charts.put(archive).steps
    assert charts.manifest("1.0.0_7") == pushed
    (tmp_path / "pulled").mkdir()
    helm("pull", reference, "--plain-http", "-d", tmp_path / "pulled")
    (file,) = (tmp_path / "pulled").iterdir()
    assert file.read_bytes() == archive.read_bytes()


def test_published_version_is_kept_but_can_be_signed(charts: Charts, tmp_path: Path) -> None:
    first, other = packed(tmp_path / "one"), packed(tmp_path / "two", key="b")
    charts.put(first, settings=Settings(plain_http=True))
    with pytest.raises(
        ChartproofError, match=r"shop:1\.0\.0 is published with different"
    ) as refused:
        charts.put(packed(tmp_path, version="0.9.0"), other)
    assert digest(first) in str(refused.value)
    assert digest(other) in str(refused.value)
    assert charts.tags() == ["1.0.0"]
    before = charts.manifest("1.0.0")["layers"]
    sign(first, OWNER)
    (step,) = charts.put(first, settings=Settings(plain_http=True)).steps
    assert step.action == "sign"
    assert before[0] in charts.manifest("1.0.0")["layers"]
    assert len(charts.manifest("1.0.0")["layers"]) == 2


def test_repacked_archive_counts_as_published_in_a_registry(charts: Charts, tmp_path: Path) -> None:
    archive = packed(tmp_path)
    charts.put(archive)
    archive.write_bytes(gzip.compress(gzip.decompress(archive.read_bytes()), mtime=7))
    assert not charts.put(archive).steps


def test_artifact_hub_metadata_is_pushed_under_its_tag(charts: Charts, tmp_path: Path) -> None:
    archive = packed(tmp_path)
    settings = Settings(plain_http=True, repository_id=ID, owners=[Owner("Mia", "mia@example.com")])
    charts.put(archive, settings=settings)
    body = charts.manifest("artifacthub.io")
    assert body["config"]["mediaType"] == "application/vnd.cncf.artifacthub.config.v1+yaml"
    (layer,) = body["layers"]
    media_type = "application/vnd.cncf.artifacthub.repository-metadata.layer.v1.yaml"
    assert layer["mediaType"] == media_type
    address = f"http://{charts.host}/v2/{charts.path}/shop"
    assert yaml.safe_load(HTTP.get(f"{address}/blobs/{layer['digest']}").content) == {
        "repositoryID": ID,
        "owners": [{"name": "Mia", "email": "mia@example.com"}],
    }
    assert not charts.put(archive, settings=settings).steps
    assert not charts.put(archive, settings=Settings(plain_http=True)).steps
    other = Settings(plain_http=True, owners=[Owner("Noa", "noa@example.com")])
    (step,) = charts.put(archive, settings=other).steps
    assert step.action == "change"
    assert "+- email: noa@example.com" in step.lines or "+- name: Noa" in step.lines
    # A tag that holds no chart is not written over.
    headers = {"Content-Type": MANIFEST}
    HTTP.put(f"{address}/manifests/2.0.0", json=body, headers=headers).raise_for_status()
    with pytest.raises(ChartproofError, match=r"no chart, but application/vnd\.cncf\.artif"):
        charts.put(packed(tmp_path, version="2.0.0"))


@pytest.mark.parametrize("by", ["password", "token"])
def test_login_from_helm_registry_login_is_used(tmp_path: Path, helm: Helm, by: str) -> None:
    archive, folder, logins = packed(tmp_path), tmp_path / "closed", tmp_path / "logins.json"
    with ExitStack() as stack:
        auth = (
            with_password(folder) if by == "password" else stack.enter_context(with_tokens(folder))
        )
        charts = Charts(stack.enter_context(registry(folder, auth)))
        login = f"log in with: helm registry login {charts.host} --plain-http"
        with pytest.raises(ChartproofError, match=login):
            charts.put(archive)
        words: Words = ["-u", NAME, "-p", PASSWORD, "--plain-http", "--registry-config", logins]
        helm("registry", "login", charts.host, *words)
        charts.put(archive)
        assert not charts.put(archive).steps


def test_registry_with_a_private_ca_is_trusted_by_ssl_cert_file(
    tmp_path: Path,
) -> None:
    authority = Authority(tmp_path / "authority")
    archive = packed(tmp_path)
    with registry(tmp_path / "closed", certificate=authority.issue("localhost")) as host:
        with pytest.raises(ChartproofError, match=r"failed: \[SSL: CERTIFICATE_VER"):
            publish([archive], f"oci://{host}/charts", Settings())
        # In a process of its own, as Helm reads the variable once.
        done = subprocess.run(
            [CHARTPROOF, "publish", archive, "--to", f"oci://{host}/charts", "--apply"],
            capture_output=True,
            text=True,
            check=False,
            env={**os.environ, "SSL_CERT_FILE": str(authority.ca)},
        )
        assert (done.returncode, done.stderr) == (0, "")
        assert f"oci://{host}/charts/shop@sha256:" in done.stdout


def test_unreachable_or_unreadable_registry_is_reported(tmp_path: Path) -> None:
    archive, nobody = packed(tmp_path), Charts("127.0.0.1:9")
    with pytest.raises(ChartproofError, match=r"127\.0\.0\.1:9 failed: .*refused"):
        nobody.put(archive)
    (tmp_path / "logins.json").write_text("{")
    with pytest.raises(InputError, match=r"logins\.json: expected logins as JSON"):
        nobody.put(archive)
    with pytest.raises(InputError, match="without the chart's name and tag"):
        publish([archive], "oci://127.0.0.1:9/charts/shop:1.0.0", HUB)


def test_overwritten_tag_is_reported_after_the_push(charts: Charts, tmp_path: Path) -> None:
    first, other = packed(tmp_path / "one"), packed(tmp_path / "two", key="b")
    done: list[str] = []

    def overtake(what: str) -> None:
        if what == f"after PUT /v2/{charts.path}/shop/manifests/1.0.0" and not done:
            done.append(what)
            there = f"oci://{charts.host}/{charts.path}"
            Helm(HELMS["helm 4"], tmp_path / "helm")("push", other, there, "--plain-http")

    with (
        relay(charts.host, overtake) as between,
        pytest.raises(ChartproofError, match="is published with different content"),
    ):
        charts.put(first, host=between)
    assert done


def test_two_publishers_at_once_take_turns(charts: Charts, tmp_path: Path) -> None:
    rivals = [packed(tmp_path / key, key=key) for key in "ab"]
    words: Words = ["--to", f"oci://{charts.host}/{charts.path}", "--plain-http", "--apply"]
    running = [
        subprocess.Popen([CHARTPROOF, "publish", archive, *words], stderr=subprocess.DEVNULL)
        for archive in rivals
    ]
    codes = [process.wait() for process in running]
    assert sorted(codes) == [0, 1], "one of two contents of a version wins, one is refused"
    (layer,) = charts.manifest("1.0.0")["layers"]
    assert layer["digest"] == digest(rivals[codes.index(0)])


@pytest.mark.parametrize(
    "moment",
    [
        "after POST .*/uploads/",
        "after PUT .*/uploads/",
        *("before PUT .*/manifests/1.1.0", "after PUT .*/manifests/1.1.0"),
        *("before PUT .*/manifests/artifacthub.io", "after PUT .*/manifests/artifacthub.io"),
    ],
)
def test_interrupted_push_leaves_the_registry_valid_and_a_rerun_completes(
    charts: Charts, tmp_path: Path, moment: str
) -> None:
    old, new = packed(tmp_path, version="1.0.0"), packed(tmp_path, version="1.1.0")
    sign(new, OWNER)
    charts.put(old, settings=Settings(plain_http=True))
    before = charts.manifest("1.0.0")
    ended = False

    def end(what: str) -> None:
        """Let no request through from the moment on, as if the publisher were dead."""
        nonlocal ended
        ended = ended or re.match(moment, what) is not None
        if ended:
            raise ConnectionError

    with relay(charts.host, end) as between, pytest.raises(ChartproofError):
        charts.put(old, new, host=between)
    assert ended
    assert charts.manifest("1.0.0") == before
    for tag in set(charts.tags()) - {"artifacthub.io"}:
        chart, logins = f"oci://{charts.host}/{charts.path}/shop", tmp_path / "logins.json"
        helm_sdk.pull(chart, tmp_path, registry_config=logins, version=tag, plain_http=True)
    charts.put(old, new)
    assert charts.tags() == ["1.0.0", "1.1.0", "artifacthub.io"]
