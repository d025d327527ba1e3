"""`chartproof package --sign`. In tests/docs/test_publishing_page.py, Helm verifies the result."""

from pathlib import Path

import helm_python
import pytest

from tests.support.command_line import Run
from tests.support.keys import OWNER, Key, new_key

pytestmark = pytest.mark.needs("gnupg")

ARCHIVE = Path("shop-1.0.0.tgz")
SIGN = ("package", "shop", "--sign", "--key", OWNER)


@pytest.fixture(autouse=True)
def _chart(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    Path("shop").mkdir()
    Path("shop/Chart.yaml").write_text("apiVersion: v2\nname: shop\nversion: 1.0.0\n")


def test_signed_archive_has_the_same_bytes_as_an_unsigned_one(chartproof: Run, key: Key) -> None:
    chartproof("package", "shop", "--destination", "unsigned")
    chartproof(*SIGN, "--keyring", key.secret)

    assert ARCHIVE.read_bytes() == ("unsigned" / ARCHIVE).read_bytes()
    assert helm_python.verify(ARCHIVE, key.public)["signed_by"] == [OWNER]


def test_protected_key_signs_only_with_its_passphrase(chartproof: Run) -> None:
    Path("right").write_text("s3cret\n")
    Path("wrong").write_text("guess\n")

    with new_key(passphrase="s3cret") as key:
        refused = chartproof(*SIGN, "--keyring", key.secret, "--passphrase-file", "wrong")
        assert refused.code == 2
        assert f"cannot sign with {OWNER!r}" in refused.err
        assert "guess" not in refused.err
        assert not ARCHIVE.exists()

        chartproof(*SIGN, "--keyring", key.secret, "--passphrase-file", "right")
        assert helm_python.verify(ARCHIVE, key.public)["signed_by"] == [OWNER]


@pytest.mark.parametrize("options", ["--sign --key me", "--key me --keyring secret.gpg"])
def test_incomplete_signing_options_are_refused(chartproof: Run, options: str) -> None:
    refused = chartproof("package", "shop", *options.split())

    assert refused.code == 2
    assert "pass all of --sign, --key NAME and --keyring FILE" in refused.err


def test_publish_given_an_archive_and_its_signature_as_by_a_glob_publishes_both(
    chartproof: Run, key: Key
) -> None:
    chartproof(*SIGN, "--keyring", key.secret, "--destination", "dist")

    done = chartproof("publish", *Path("dist").iterdir(), "--to", "site", "--apply")

    assert done.code == 0, done.err
    assert helm_python.verify("site" / ARCHIVE, key.public)["signed_by"] == [OWNER]
