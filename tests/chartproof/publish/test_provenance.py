"""Signatures verify with chartproof, Helm 3 and Helm 4."""

import subprocess
from pathlib import Path

import pytest

from chartproof.errors import ChartproofError, InputError
from chartproof.publish.provenance import sign, verify
from tests.support.archives import packed
from tests.support.helm import Helm
from tests.support.keys import OWNER, Key, new_key
from tests.support.tools import HELM3, HELM4

pytestmark = [pytest.mark.needs("gnupg"), pytest.mark.usefixtures("signing")]


@pytest.fixture
def archive(tmp_path: Path) -> Path:
    """Give an archive of its own to each test."""
    return packed(tmp_path)


@pytest.mark.needs("helm3", "helm4")
@pytest.mark.parametrize("by", ["GnuPG", "Helm"])
def test_signed_archive_is_verified_by_both_helms_and_chartproof(
    archive: Path, key: Key, by: str
) -> None:
    provenance = sign(archive, OWNER, key.secret if by == "Helm" else None)
    assert provenance == archive.with_name(f"{archive.name}.prov")
    verified = verify(archive, key.public)
    assert verified.signed_by == [OWNER]
    for helm in (HELM3, HELM4):
        output = Helm(helm, archive.parent)("verify", archive, "--keyring", key.public)
        assert f"Signed by: {OWNER}" in output
        assert f"Chart Hash Verified: sha256:{verified.digest}" in output


def test_passphrase_from_a_file_unlocks_the_key(
    archive: Path, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    (tmp_path / "right").write_text("s3cret\n")
    (tmp_path / "wrong").write_text("guess\n")
    with new_key(passphrase="s3cret") as locked:
        monkeypatch.setenv("GNUPGHOME", str(locked.home))
        subprocess.run(["gpgconf", "--kill", "gpg-agent"], check=True)  # it remembers
        for keyring in (locked.secret, None):
            with pytest.raises(InputError, match="sign") as refused:
                sign(archive, OWNER, keyring, tmp_path / "wrong")
            assert "guess" not in str(refused.value)
            sign(archive, OWNER, keyring, tmp_path / "right")
            assert verify(archive, locked.public).signed_by == [OWNER]


def test_invalid_signature_or_digest_is_reported(archive: Path, key: Key) -> None:
    provenance = sign(archive, OWNER)
    signed = verify(archive, key.public).digest
    text, content = provenance.read_bytes(), archive.read_bytes()
    archive.write_bytes(content + b"\0")
    with pytest.raises(ChartproofError, match="does not match its signature") as fault:
        verify(archive, key.public)
    assert f"shop-1.0.0.tgz: sha256:{signed}" in str(fault.value)
    archive.write_bytes(content)
    provenance.write_bytes(text.replace(b"apiVersion: v2", b"apiVersion: v3"))
    with pytest.raises(ChartproofError, match="invalid signature"):
        verify(archive, key.public)
    provenance.write_bytes(text)
    with (
        new_key(owner="Stranger <stranger@example.com>") as stranger,
        pytest.raises(ChartproofError, match="signed by a key that is not in"),
    ):
        verify(archive, stranger.public)


def test_missing_input_is_reported_before_any_change(
    archive: Path, tmp_path: Path, key: Key
) -> None:
    with pytest.raises(InputError, match="it is not signed"):
        verify(archive, key.public)
    with pytest.raises(InputError, match="no such archive"):
        sign(tmp_path / "none.tgz", OWNER)
    with pytest.raises(InputError, match="chartproof package"):
        sign(tmp_path, OWNER)
    with pytest.raises(InputError, match=r"cannot sign with 'nobody@example\.com'"):
        sign(archive, "nobody@example.com")
    with pytest.raises(InputError, match="Helm cannot sign with 'nobody@example"):
        sign(archive, "nobody@example.com", key.secret)
    with pytest.raises(InputError, match=r"--keyring .*none: no such file"):
        sign(archive, OWNER, tmp_path / "none")
    sign(archive, OWNER)
    with pytest.raises(InputError, match=f"gpg --export > '{tmp_path}/my keys'"):
        verify(archive, tmp_path / "my keys")
