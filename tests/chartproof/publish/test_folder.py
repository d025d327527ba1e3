"""Publishing to a folder adds files in a safe order, and never overwrites a version."""

import gzip
import hashlib
import subprocess
from pathlib import Path

import pytest
import yaml

from chartproof.errors import ChartproofError, InputError
from chartproof.publish.provenance import sign
from chartproof.publish.repository import Owner, Settings, publish
from tests.chartproof.publish.classic import content, index_of, versions
from tests.support.archives import packed
from tests.support.command_line import CHARTPROOF, Run
from tests.support.helm import Helm
from tests.support.keys import OWNER

ID = "3c8f4a8e-8bd3-44c8-8b1a-8ad2e5a4d0b2"


@pytest.fixture
def site(tmp_path: Path) -> Path:
    """Give the folder of a repository that is not there yet."""
    return tmp_path / "site"


def put(site: Path, *archives: Path, settings: Settings | None = None) -> list[str]:
    """Publish, and return the names of the files that were written, in order."""
    plan = publish(archives, str(site), settings or Settings(), apply=True)
    return [step.name for step in plan.steps]


def changed(site: Path, **fields: object) -> None:
    """Change the newest entry of the index by hand."""
    index = index_of(site)
    index["entries"]["shop"][0].update(fields)
    (site / "index.yaml").write_text(yaml.safe_dump(index))


def test_publish_previews_every_change_and_is_idempotent(
    site: Path, tmp_path: Path, chartproof: Run
) -> None:
    words = ("publish", packed(tmp_path, description="A shop"), "--to", site)
    dry = chartproof(*words)
    assert not site.exists()
    assert dry.out.startswith(f"{site}\n  add     shop-1.0.0.tgz  ")
    assert dry.out.endswith("nothing was changed; add --apply to do this\n")
    assert chartproof(*words, "--apply").out.endswith("published\n")
    printed = {line.strip() for line in dry.out.splitlines()}
    for line in (site / "index.yaml").read_text().splitlines():
        if "created" not in line and "generated" not in line:
            assert f"+{line}".strip() in printed
    before = {file: file.stat().st_mtime_ns for file in site.iterdir()}
    again = chartproof(*words, "--apply")
    assert "keep    shop 1.0.0, published as sha256:" in again.out
    assert again.out.endswith("nothing to do\n")
    assert {file: file.stat().st_mtime_ns for file in site.iterdir()} == before


@pytest.mark.needs("gnupg")
@pytest.mark.usefixtures("signing")
def test_index_is_written_last_and_a_signature_is_added_once(site: Path, tmp_path: Path) -> None:
    archive = packed(tmp_path)
    first = sign(archive, OWNER).read_bytes()
    files = ["shop-1.0.0.tgz", "shop-1.0.0.tgz.prov", "artifacthub-repo.yml", "index.html"]
    assert put(site, archive, settings=Settings(repository_id=ID)) == [*files, "index.yaml"]
    later = tmp_path / "later"
    archive.with_name("shop-1.0.0.tgz.prov").unlink()
    put(later, archive)
    archive.with_name("shop-1.0.0.tgz.prov").write_bytes(first)
    assert put(later, archive) == ["shop-1.0.0.tgz.prov", "index.html"]
    archive.with_name("shop-1.0.0.tgz.prov").write_bytes(first + b"\n")
    assert put(later, archive) == []
    assert (later / "shop-1.0.0.tgz.prov").read_bytes() == first
    other = packed(tmp_path, key="b")  # the .prov stays beside it
    with pytest.raises(ChartproofError, match="does not match its signature"):
        put(tmp_path / "none", other)
    assert not (tmp_path / "none").exists()


@pytest.mark.needs("helm3", "helm4")
def test_index_matches_that_of_helm_repo_index(site: Path, tmp_path: Path, helm: Helm) -> None:
    theirs = tmp_path / "theirs"
    for version in ("2.0.0-rc", "1.10.0", "2.0.0", "1.9.0", "2.0.0-1", "2.0.0-rc.10", "2.0.0-RC"):
        packed(theirs, version=version)
    packed(
        theirs,
        version="10.0.0",
        description="A shop: it sells, and 'quotes'",
        appVersion="1e3",
        kubeVersion=">=1.29.0-0",
        keywords=["yes", "2024-01-01"],
        annotations={"a.example.com/b": "true", "lines": "one\ntwo\n"},
        maintainers=[{"name": "M", "email": "m@example.com"}],
        dependencies=[],
        type="application",
    )
    put(site, *sorted(theirs.iterdir()))
    helm("repo", "index", theirs)
    assert versions(site) == versions(theirs)
    newest, expected = (index_of(it)["entries"]["shop"][0] for it in (site, theirs))
    assert {**newest, "created": ""} == {**expected, "created": ""}


def test_existing_index_entries_are_unchanged(site: Path, tmp_path: Path) -> None:
    put(site, packed(tmp_path, version="1.0.0"))
    when = "2016-10-06T16:23:20.499543808-06:00"
    changed(site, created="WHEN", own="kept", appVersion="1.10")
    index = site / "index.yaml"
    # As Helm writes it: without quotes.
    index.write_text(f"{index.read_text().replace('WHEN', when)}serverInfo: {{contextPath: /a}}\n")
    put(site, packed(tmp_path, version="1.1.0"))
    after = index_of(site)
    old = after["entries"]["shop"][1]
    assert (old["created"], old["own"], old["appVersion"]) == (when, "kept", "1.10")
    assert after["serverInfo"] == {"contextPath": "/a"}


def test_index_is_the_same_for_any_order_of_archives(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("SOURCE_DATE_EPOCH", "1700000000")
    archives = [packed(tmp_path, name, it) for name in ("b", "a") for it in ("1.2.0", "1.10.0")]
    for archive in archives:
        put(tmp_path / "one", archive)
    put(tmp_path / "two", *reversed(archives))
    assert content(tmp_path / "one") == content(tmp_path / "two")
    assert index_of(tmp_path / "one")["entries"]["a"][0]["created"] == "2023-11-14T22:13:20Z"


def test_published_version_with_other_content_is_refused_with_both_digests(
    site: Path, tmp_path: Path, chartproof: Run
) -> None:
    first, other = packed(tmp_path / "first"), packed(tmp_path / "second", key="b")
    put(site, first)
    before = content(site)
    done = chartproof("publish", other, packed(tmp_path, version="1.1.0"), "--to", site, "--apply")
    assert (done.code, done.out) == (1, "")
    assert done.err.startswith(f"shop 1.0.0 is published at {site} with different content")
    for archive in (first, other):
        assert f"sha256:{hashlib.sha256(archive.read_bytes()).hexdigest()}" in done.err
    assert content(site) == before


def test_unlisted_archive_is_indexed_unless_its_content_differs(site: Path, tmp_path: Path) -> None:
    left = packed(site)
    before = left.read_bytes()
    with pytest.raises(ChartproofError, match=r"shop-1\.0\.0\.tgz: exists with different content"):
        put(site, packed(tmp_path, key="b"))
    assert left.read_bytes() == before
    assert put(site, packed(tmp_path)) == ["index.html", "index.yaml"]


def test_index_that_names_a_missing_file_is_refused_until_the_file_is_back(
    site: Path, tmp_path: Path
) -> None:
    settings = Settings(url="https://charts.example.com/stable/")
    first, second = packed(tmp_path, version="1.0.0"), packed(tmp_path, version="1.1.0")
    put(site, first, settings=settings)
    (entry,) = index_of(site)["entries"]["shop"]
    assert entry["urls"] == ["https://charts.example.com/stable/shop-1.0.0.tgz"]
    (site / first.name).unlink()
    with pytest.raises(ChartproofError, match=r"lists missing files.*\n  shop-1\.0\.0\.tgz"):
        put(site, second, settings=settings)
    assert put(site, first, second, settings=settings)[:2] == ["shop-1.0.0.tgz", "shop-1.1.0.tgz"]


def test_archive_hosted_elsewhere_is_not_copied(site: Path, tmp_path: Path) -> None:
    archive = packed(tmp_path)
    put(site, archive)
    changed(site, urls=["https://elsewhere.example.com/shop-1.0.0.tgz"])
    (site / "shop-1.0.0.tgz").unlink()
    written = put(site, archive, packed(tmp_path, version="1.1.0"))
    assert written == ["shop-1.1.0.tgz", "index.html", "index.yaml"]


def test_foreign_files_change_only_as_options_require(site: Path, tmp_path: Path) -> None:
    archive = packed(tmp_path)
    site.mkdir()
    (site / "index.html").write_text("<h1>My own</h1>")
    hub = site / "artifacthub-repo.yml"
    hub.write_text("# by hand\nrepositoryID: old\nignore: [{name: internal}]\n")
    assert put(site, archive) == ["shop-1.0.0.tgz", "index.yaml"]
    assert (site / "index.html").read_text() == "<h1>My own</h1>"
    settings = Settings(repository_id=ID, owners=[Owner("Mia", "mia@example.com")])
    assert put(site, archive, settings=settings) == [hub.name]
    assert yaml.safe_load(hub.read_text()) == {
        "repositoryID": ID,
        "ignore": [{"name": "internal"}],
        "owners": [{"name": "Mia", "email": "mia@example.com"}],
    }
    assert put(site, archive, settings=settings) == []


def test_concurrent_publishers_lose_nothing_and_one_wins_a_conflict(
    site: Path, tmp_path: Path
) -> None:
    archives = [packed(tmp_path, version=f"1.0.{number}") for number in range(2)]
    rivals = [packed(tmp_path / key, version="2.0.0", key=key) for key in "ab"]
    running = [
        subprocess.Popen(
            [CHARTPROOF, "publish", archive, "--to", site, "--apply"],
            stdout=subprocess.DEVNULL,
            stderr=subprocess.DEVNULL,
        )
        for archive in (*archives, *rivals)
    ]
    codes = [process.wait() for process in running]
    assert codes[:2] == [0] * 2
    assert sorted(codes[2:]) == [0, 1]
    assert versions(site) == ["2.0.0", "1.0.1", "1.0.0"]
    assert (site / "shop-2.0.0.tgz").read_bytes() == rivals[codes[2:].index(0)].read_bytes()
    assert not list(site.glob(".*"))


@pytest.mark.parametrize(
    ("text", "message"),
    [
        ("entries: [\n", r"index\.yaml:1:\d+: "),
        ("entries: {}\n", "apiVersion is None, expected v1"),
        ("apiVersion: v1\nentries: [1]\n", "index.yaml:2: entries: expected a mapping"),
        ("apiVersion: v1\nentries: {a: 1}\n", r"entries\.a: expected a list, found 1"),
        ("apiVersion: v1\nentries: {a: [{}]}\n", r"entries\.a\[0\]: expected a version"),
    ],
)
def test_index_that_cannot_be_read_is_reported_and_left_alone(
    site: Path, tmp_path: Path, text: str, message: str
) -> None:
    site.mkdir()
    (site / "index.yaml").write_text(text)
    with pytest.raises(InputError, match=message):
        put(site, packed(tmp_path))
    assert content(site) == {"index.yaml": text.encode()}


def test_invalid_or_misnamed_archive_is_reported(site: Path, tmp_path: Path) -> None:
    archive = packed(tmp_path)
    with pytest.raises(InputError, match="no such archive"):
        put(site, tmp_path / "none.tgz")
    with pytest.raises(InputError, match="expected a folder, this is a file"):
        put(archive, archive)
    with pytest.raises(InputError, match="expects it to be named shop-1"):
        put(site, archive.rename(tmp_path / "mine.tgz"))
    (tmp_path / "text-1.0.0.tgz").write_text("no archive")
    with pytest.raises(InputError, match="not a chart archive"):
        put(site, tmp_path / "text-1.0.0.tgz")
    with pytest.raises(InputError, match="already given"):
        put(site, packed(tmp_path / "one"), packed(tmp_path / "two", key="b"))
    assert not site.exists()


@pytest.mark.parametrize(
    ("to", "words", "message"),
    [
        ("https://charts.example.com", "", "expected a folder, git:BRANCH or oci://"),
        ("oci://registry.example.com", "", "expected oci://HOST/PATH"),
        ("site", "--plain-http", "--plain-http does not apply to --to site"),
        ("site", "--push", "--push does not apply to --to site"),
        ("oci://a.example.com/b", "--url https://x", "--url does not apply to --to oci:"),
        ("oci://a.example.com/b", "--registry-config none", "--registry-config none: no such file"),
        ("site", "--url charts.example.com", "expected the repository's http(s)"),
        ("site", "--owner Mia", "--owner Mia: expected NAME <MAIL>"),
        ("site", "--repository-id mine", "Invalid value for '--repository-id'"),
    ],
)
def test_invalid_target_or_option_is_reported(
    tmp_path: Path, chartproof: Run, to: str, words: str, message: str
) -> None:
    done = chartproof("publish", packed(tmp_path), "--to", to, *words.split())
    assert (done.code, done.out) == (2, "")
    assert message in done.err


def test_folder_that_cannot_be_written_is_reported(tmp_path: Path, chartproof: Run) -> None:
    done = chartproof("publish", packed(tmp_path), "--to", "/proc/site", "--apply")
    assert (done.code, done.err.strip()) == (1, "/proc/site: No such file or directory")


def test_archive_packed_by_helm_counts_as_published(site: Path, tmp_path: Path) -> None:
    archive = packed(tmp_path)
    put(site, archive)
    # The same files in other bytes, as `helm package` makes them at another time.
    there = gzip.compress(gzip.decompress(archive.read_bytes()), compresslevel=1, mtime=7)
    (site / "shop-1.0.0.tgz").write_bytes(there)
    changed(site, digest=hashlib.sha256(there).hexdigest())
    assert "shop-1.1.0.tgz" in put(site, archive, packed(tmp_path, version="1.1.0"))
    assert (site / "shop-1.0.0.tgz").read_bytes() == there
    with pytest.raises(ChartproofError, match="with different content"):
        put(site, packed(tmp_path / "other", key="b"))
