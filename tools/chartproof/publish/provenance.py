"""Writes and verifies Helm provenance files (https://helm.sh/docs/topics/provenance).

`<archive>.prov` holds the archive's Chart.yaml and SHA-256, clear-signed with OpenPGP.
"""

import hashlib
import re
import shlex
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path

import yaml

from chartproof.chart import helm_sdk
from chartproof.errors import ChartproofError, InputError
from chartproof.files import write
from chartproof.shell import run

PUBLIC_KEYS = Path("~/.gnupg/pubring.gpg")
"""Helm's default. With GnuPG 2.1 or newer, keys must be exported to it."""
_SIGNED = re.compile(r"\S+\.tgz: sha256:[0-9a-f]{64}")


@dataclass(frozen=True)
class Verified:
    """An archive with a valid signature."""

    digest: str
    signed_by: Sequence[str]
    """The key's identities, as `Name (comment) <address>`."""


def provenance_path(archive: Path) -> Path:
    """Return the path of an archive's provenance file."""
    return archive.with_name(f"{archive.name}.prov")


def require_archive(path: Path) -> Path:
    """Return `path`. Raises InputError unless it is a file."""
    if path.is_dir():
        command = f"chartproof package {shlex.quote(str(path))}"
        raise InputError(f"{path}: expected an archive; run: {command}")
    if not path.is_file():
        raise InputError(f"{path}: no such archive")
    return path


def sign(
    archive: Path,
    key: str,
    keyring: Path | None = None,
    passphrase_file: Path | None = None,
) -> Path:
    """Sign an archive and return its provenance file. Raises InputError if the key is unusable.

    `key` is a name, email address or fingerprint. `keyring` is the output of `gpg
    --export-secret-keys`. Without it, the GnuPG agent signs, so smart cards work too.
    """
    target = provenance_path(require_archive(archive))
    if keyring is None:
        write(target, _sign_with_gnupg(archive, key, passphrase_file).encode())
        return target

    if not keyring.is_file():
        raise InputError(f"--keyring {keyring}: no such file")
    try:
        helm_sdk.sign(archive, key, keyring, passphrase_file)
    except helm_sdk.SdkError as error:
        raise InputError(f"{archive}: Helm cannot sign with {key!r}: {error}") from error
    return target


def verify(archive: Path, keyring: Path | None = None) -> Verified:
    """Check an archive against its provenance file and the public keys in `keyring`.

    Raises InputError if a file is missing, and ChartproofError if verification fails.
    """
    provenance = provenance_path(require_archive(archive))
    if not provenance.is_file():
        raise InputError(f"{archive}: it is not signed: there is no {provenance.name} beside it")

    keys = (keyring or PUBLIC_KEYS).expanduser()
    if not keys.is_file():
        advice = f"gpg --export > {shlex.quote(str(keys))}"
        raise InputError(f"--keyring {keys}: no such file; run: {advice}")

    digest = check_digest(archive)
    try:
        return Verified(digest, helm_sdk.verify(archive, keys)["signed_by"])
    except helm_sdk.SdkError as error:
        reason = str(error)
        if "unknown entity" in reason:
            reason = f"it is signed by a key that is not in {keys}"
        elif "signature" in reason or "hash tag" in reason:
            reason = f"invalid signature: {reason}"
        raise ChartproofError(f"{archive}: {reason}") from error


def check_digest(archive: Path) -> str:
    """Return an archive's digest. Raises ChartproofError unless its provenance file lists it.

    This doesn't check the signature.
    """
    digest = hashlib.sha256(archive.read_bytes()).hexdigest()
    actual = f"{archive.name}: sha256:{digest}"

    provenance = provenance_path(archive)
    signed = _SIGNED.findall(provenance.read_text("utf-8", errors="replace"))
    if actual not in signed:
        expected = ", ".join(signed) or "no archive"
        raise ChartproofError(
            f"{archive}: does not match its signature:\n"
            f"  {actual}\n  {provenance.name} is for {expected}"
        )
    return digest


def _sign_with_gnupg(archive: Path, key: str, passphrase_file: Path | None) -> str:
    """Sign the chart's metadata and the archive's digest in Helm's format."""
    content = archive.read_bytes()
    metadata = yaml.safe_dump(helm_sdk.metadata(content), allow_unicode=True)
    digest = hashlib.sha256(content).hexdigest()
    text = f"{metadata}\n...\nfiles:\n  {archive.name}: sha256:{digest}\n"

    command = ["gpg", "--batch", "--yes", "--armor", "--digest-algo", "SHA512", "--local-user", key]
    if passphrase_file:
        command += ["--pinentry-mode", "loopback", "--passphrase-file", str(passphrase_file)]
    try:
        return run([*command, "--clearsign"], input=text).stdout
    except ChartproofError as error:
        raise InputError(f"GnuPG cannot sign with {key!r}: {error}") from error
