"""Publishing to a folder adds files in a safe order, and never replaces a version."""

import gzip
import json
import shutil
import time
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from itertools import count
from pathlib import Path
from typing import Any

import pytest
import yaml

from chartproof import yamlio
from chartproof.chart.helm import helm_sdk
from chartproof.errors import ChartproofError, InputError
from chartproof.publish.archives import read_archives, sha256
from chartproof.publish.folder import publish
from tests.support.archives import packed
from tests.support.command_line import Run
from tests.support.helm import Helm
from tests.support.keys import Key
from tests.support.killed import is_killed
from tests.support.servers import web_server

FOREIGN_INDEX = """\
apiVersion: v1
serverInfo: {contextPath: /a}
entries:
  till: [{name: till, version: latest}]
  shop:
  - name: shop
    version: 1.0.0+1
    appVersion: "1.10"
    created: 2016-10-06T16:23:20.499543808-06:00
    deprecated: true
    digest: abc
    urls: [https://example.com/shop.tgz]
"""
AMBIGUOUS_TEXTS = (
    *("1e3", "1.10", "010", "0x1F", "0o17", "0b11", "1_000", "+1", ".5", "12:30:45", ".inf"),
    *("y", "n", "Yes", "off", "null", "~", "2024-01-01", "=", "a: b", "a #b", "é ✓ 日本"),
)


@pytest.fixture
def site(tmp_path: Path) -> Path:
    """Provide the path of a repository folder that doesn't exist yet."""
    return tmp_path / "site"


def publish_to(site: Path, *archives: Path) -> None:
    publish(read_archives(archives), site, url=None, apply=True)


def index_of(site: Path) -> Any:
    return yaml.safe_load((site / "index.yaml").read_text())


def versions(site: Path) -> list[str]:
    """Return the versions of `shop` in index order, checking each archive's digest."""
    entries = index_of(site)["entries"]["shop"]
    for entry in entries:
        (url,) = entry["urls"]
        assert sha256((site / url).read_bytes()) == entry["digest"]
    return [entry["version"] for entry in entries]


def content(site: Path) -> dict[str, bytes]:
    return {file.name: file.read_bytes() for file in site.iterdir()}


def test_dry_run_writes_nothing(site: Path, tmp_path: Path, chartproof: Run) -> None:
    done = chartproof("publish", packed(tmp_path), "--to", site)

    assert (done.code, done.out) == (
        0,
        f"would publish shop 1.0.0 to {site}; add --apply to do this\n",
    )
    assert not site.exists()


def test_same_files_again_change_nothing_even_if_repacked(
    site: Path, tmp_path: Path, chartproof: Run
) -> None:
    archive = packed(tmp_path)
    publish_to(site, archive)
    before = content(site)

    original = archive.read_bytes()
    for again in (original, gzip.compress(gzip.decompress(original), mtime=7)):
        archive.write_bytes(again)
        done = chartproof("publish", archive, "--to", site, "--apply")
        assert done.code == 0
        assert done.out == f"shop 1.0.0 is already published to {site}, and stays as it is\n"
        assert content(site) == before


@pytest.mark.parametrize("missing", [None, "index.yaml"], ids=["listed", "unlisted"])
def test_other_content_under_a_published_version_is_refused_and_changes_nothing(
    site: Path, tmp_path: Path, chartproof: Run, missing: str | None
) -> None:
    first, other = packed(tmp_path / "first"), packed(tmp_path / "other", key="b")
    publish_to(site, first)
    if missing:
        (site / missing).unlink()
    before = content(site)

    done = chartproof("publish", packed(tmp_path, version="1.1.0"), other, "--to", site, "--apply")

    assert (done.code, done.out) == (1, "")
    assert "shop 1.0.0 is already published with different content" in done.err
    assert sha256(first.read_bytes()) in done.err
    assert sha256(other.read_bytes()) in done.err
    assert content(site) == before


def test_version_whose_archive_is_hosted_elsewhere_is_not_called_different(
    chartproof: Run, site: Path, tmp_path: Path
) -> None:
    site.mkdir()
    (site / "index.yaml").write_text(FOREIGN_INDEX)

    done = chartproof("publish", packed(tmp_path, version="1.0.0+1"), "--to", site, "--apply")

    assert done.code == 1
    assert "shop-1.0.0+1.tgz isn't in this folder, so chartproof can't compare" in done.err
    assert "different content" not in done.err
    assert content(site) == {"index.yaml": FOREIGN_INDEX.encode()}


@pytest.mark.parametrize("url", [[], ["--url", "https://example.com/stable"]], ids=str)
def test_lost_archive_is_published_again(
    chartproof: Run, site: Path, tmp_path: Path, url: list[str]
) -> None:
    command = ("publish", packed(tmp_path, version="1.0.0+1"), "--to", site, *url)
    chartproof(*command, "--apply")
    before = content(site)
    (site / "shop-1.0.0+1.tgz").unlink()

    assert chartproof(*command).out.startswith("would publish")
    assert chartproof(*command, "--apply") == (0, f"published shop 1.0.0+1 to {site}\n", "")
    assert content(site) == before


def test_archive_that_the_index_locates_elsewhere_is_not_called_published(
    chartproof: Run, site: Path, tmp_path: Path
) -> None:
    archive = packed(tmp_path)
    chartproof("publish", archive, "--to", site, "--url", "https://example.com/a", "--apply")
    (site / archive.name).unlink()

    done = chartproof("publish", archive, "--to", site, "--apply")

    assert (done.code, done.out) == (1, "")
    assert "https://example.com/a/shop-1.0.0.tgz" in done.err


def test_archive_in_a_subfolder_of_the_site_is_published_until_it_is_lost(
    chartproof: Run, site: Path, tmp_path: Path
) -> None:
    archive = packed(tmp_path)
    publish_to(site / "charts", archive)
    index = (site / "charts/index.yaml").read_text()
    (site / "index.yaml").write_text(index.replace(archive.name, f"charts/{archive.name}"))
    assert "already published" in chartproof("publish", archive, "--to", site).out

    (site / "charts" / archive.name).unlink()

    assert chartproof("publish", archive, "--to", site).code == 1


def test_damaged_archive_is_refused_with_advice_that_works(
    chartproof: Run, site: Path, tmp_path: Path
) -> None:
    archive = packed(tmp_path)
    publish_to(site, archive)
    (site / archive.name).write_bytes(archive.read_bytes()[:100])

    done = chartproof("publish", archive, "--to", site, "--apply")

    assert (done.code, done.out) == (1, "")
    assert "Delete the file, and publish again" in done.err
    (site / archive.name).unlink()
    publish_to(site, archive)
    assert versions(site) == ["1.0.0"]


def test_existing_entries_and_other_files_survive(site: Path, tmp_path: Path) -> None:
    site.mkdir()
    (site / "index.yaml").write_text(FOREIGN_INDEX)
    (site / "index.html").write_text("mine")

    publish_to(site, packed(tmp_path, version="1.0.0+2"))

    index = index_of(site)
    added = index["entries"]["shop"].pop(0)
    del index["generated"]
    assert added["version"] == "1.0.0+2"
    assert index == yamlio.load(FOREIGN_INDEX)
    assert (site / "index.html").read_text() == "mine"


def test_index_lists_the_highest_version_first(site: Path, tmp_path: Path) -> None:
    for version in ("1.10.0", "2.0.0", "1.9.0", "2.0.0-rc"):
        publish_to(site, packed(tmp_path, version=version))

    assert versions(site) == ["2.0.0", "2.0.0-rc", "1.10.0", "1.9.0"]


def test_url_makes_the_address_absolute(site: Path, tmp_path: Path, chartproof: Run) -> None:
    url = "https://example.com/stable/"
    chartproof("publish", packed(tmp_path), "--to", site, "--url", url, "--apply")

    (entry,) = index_of(site)["entries"]["shop"]
    assert entry["urls"] == [f"{url}shop-1.0.0.tgz"]


@pytest.mark.needs("helm3", "helm4", "web")
def test_helm_reads_ambiguous_texts_unchanged_from_a_rewritten_index(
    site: Path, tmp_path: Path, helm: Helm
) -> None:
    texts = {f"1.0.{number}": text for number, text in enumerate(AMBIGUOUS_TEXTS)}
    entries = [{"name": "till", "version": it, "appVersion": text} for it, text in texts.items()]
    site.mkdir()
    (site / "index.yaml").write_text(json.dumps({"apiVersion": "v1", "entries": {"till": entries}}))

    publish_to(site, packed(tmp_path))

    with web_server(site) as url:
        helm("repo", "add", "charts", url)
    found = json.loads(helm("search", "repo", "till", "--versions", "--output=json"))
    assert {chart["version"]: chart["app_version"] for chart in found} == texts


def test_concurrent_publishers_lose_nothing_and_one_wins_a_conflict(
    site: Path, tmp_path: Path
) -> None:
    rivals = [packed(tmp_path / key, version="2.0.0", key=key) for key in "ab"]
    others = [packed(tmp_path, version=f"1.0.{number}") for number in range(3)]

    with ThreadPoolExecutor() as pool:
        runs = {archive: pool.submit(publish_to, site, archive) for archive in rivals + others}
        (winner,) = [rival for rival in rivals if not runs[rival].exception(timeout=60)]

    assert versions(site) == ["2.0.0", "1.0.2", "1.0.1", "1.0.0"]
    assert (site / winner.name).read_bytes() == winner.read_bytes()


@pytest.mark.needs("gnupg")
def test_killed_publisher_leaves_the_folder_valid_and_a_rerun_completes(
    site: Path, tmp_path: Path, key: Key
) -> None:
    publish_to(site, packed(tmp_path))
    new = packed(tmp_path, version="1.1.0", signer=key)

    for step in count():
        copy = shutil.copytree(site, tmp_path / f"copy-{step}")
        if not is_killed(step, copy, partial(publish_to, copy, new)):
            break
        assert versions(copy) == ["1.0.0"]

        publish_to(copy, new)
        assert versions(copy) == ["1.1.0", "1.0.0"]
        assert set(content(copy)) == {*content(site), new.name, f"{new.name}.prov"}

    # The publisher was killed at each step: making the folder, and opening and renaming 3 files.
    assert step == 1 + 2 * 3


@pytest.mark.needs("gnupg")
@pytest.mark.parametrize("found", ["without a signature", "with another key's signature"])
def test_new_signature_for_a_published_version_is_refused_and_changes_nothing(
    site: Path, tmp_path: Path, chartproof: Run, key: Key, other_key: Key, found: str
) -> None:
    publish_to(site, packed(tmp_path, signer=other_key if "another" in found else None))
    before = content(site)

    done = chartproof("publish", packed(tmp_path, signer=key), "--to", site, "--apply")

    assert (done.code, done.out) == (1, "")
    assert f"shop 1.0.0 is already published {found}" in done.err
    assert content(site) == before


@pytest.mark.needs("gnupg")
def test_signed_version_stays_on_a_rerun_with_the_same_key_or_with_none(
    site: Path, tmp_path: Path, key: Key
) -> None:
    publish_to(site, packed(tmp_path, signer=key))
    before = content(site)
    time.sleep(1)  # A signature's timestamp is in seconds, so wait to get a different one.
    again = packed(tmp_path / "again", signer=key)
    assert Path(f"{again}.prov").read_bytes() != before["shop-1.0.0.tgz.prov"]

    publish_to(site, again)
    publish_to(site, packed(tmp_path / "unsigned"))

    assert content(site) == before


@pytest.mark.needs("gnupg")
def test_signature_of_an_earlier_archive_is_refused(site: Path, tmp_path: Path, key: Key) -> None:
    packed(tmp_path, signer=key)

    with pytest.raises(ChartproofError, match=r"\.prov: signs other content"):
        publish_to(site, packed(tmp_path, key="b"))
    assert not site.exists()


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
        publish_to(site, packed(tmp_path))
    assert content(site) == {"index.yaml": text.encode()}


def test_invalid_or_misnamed_archive_is_reported(site: Path, tmp_path: Path) -> None:
    archive = packed(tmp_path)
    with pytest.raises(InputError, match="no such archive"):
        publish_to(site, tmp_path / "none.tgz")
    with pytest.raises(InputError, match="run: chartproof package"):
        publish_to(site, tmp_path)
    with pytest.raises(InputError, match="expected a folder, this is a file"):
        publish_to(archive, archive)
    with pytest.raises(InputError, match="expects it to be named shop-1"):
        publish_to(site, archive.rename(tmp_path / "mine.tgz"))
    (tmp_path / "text-1.0.0.tgz").write_text("no archive")
    with pytest.raises(InputError, match="not a chart archive"):
        publish_to(site, tmp_path / "text-1.0.0.tgz")
    with pytest.raises(InputError, match="already given"):
        publish_to(site, packed(tmp_path / "one"), packed(tmp_path / "two", key="b"))
    assert not site.exists()


@pytest.mark.parametrize(
    ("to", "words", "message"),
    [
        ("https://charts.example.com", "", "expected a folder or oci://"),
        ("oci://registry.example.com", "", "expected oci://HOST/PATH"),
        ("oci://example.com/charts/shop:1.0.0", "", "without the chart's name and tag"),
        ("site", "--plain-http", "--plain-http does not apply to --to site"),
        ("oci://a.example.com/b", "--url https://x", "--url does not apply to --to oci:"),
        ("site", "--url charts.example.com", "expected the repository's http(s)"),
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


@pytest.mark.parametrize("missing", [None, "index.yaml"], ids=["listed", "unlisted"])
@pytest.mark.parametrize(
    ("first", "second"),
    [
        ("3.0.0", "v3.0.0"),
        ("3.0.0", "3.0"),
        ("v3", "3.0.0"),
        ("v3.0.0-rc.1", "3.0.0-rc.1"),
        ("3.0.0", "3.0.0+b2"),
        ("3.0.0+b2", "v3.0"),
        ("3.0.0-rc.1", "3.0.0-rc.1+b2"),
    ],
)
def test_another_spelling_of_a_published_version_is_refused(
    site: Path, tmp_path: Path, chartproof: Run, first: str, second: str, missing: str | None
) -> None:
    publish_to(site, packed(tmp_path, version=first))
    if missing:
        (site / missing).unlink()
    before = content(site)

    done = chartproof("publish", packed(tmp_path, version=second, key="b"), "--to", site, "--apply")

    assert done.code == 1
    assert f"shop {second} is already published as {first}," in done.err
    assert content(site) == before


def test_two_spellings_of_a_version_in_one_command_are_refused(tmp_path: Path) -> None:
    archives = [packed(tmp_path, version=version) for version in ("3.0.0", "v3.0.0")]

    with pytest.raises(InputError, match=r"shop v3\.0\.0 was already given as .*shop-3\.0\.0"):
        read_archives(archives)


def test_build_and_its_plain_version_are_refused_together(tmp_path: Path) -> None:
    versions = ("3.0.0+b1", "3.0.0+b2", "3.0.0-rc.1", "3.0.0")
    archives = [packed(tmp_path, version=version) for version in versions]

    assert len(read_archives(archives[:3])) == 3
    with pytest.raises(InputError, match=r"shop 3\.0\.0 was already given as .*shop-3\.0\.0\+b1"):
        read_archives(archives)


def test_index_that_has_two_spellings_already_still_works(
    site: Path, tmp_path: Path, chartproof: Run
) -> None:
    archives = [packed(site, version=version) for version in ("3.0.0", "v3.0.0")]
    (site / "index.yaml").write_text(yamlio.dump(helm_sdk.index(site, None)))

    for archive in (*archives, packed(tmp_path, version="v3.0.1")):
        assert chartproof("publish", archive, "--to", site, "--apply").code == 0
    assert sorted(versions(site)) == ["3.0.0", "v3.0.0", "v3.0.1"]
