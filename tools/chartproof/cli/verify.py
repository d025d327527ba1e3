"""`chartproof verify`."""

from pathlib import Path
from typing import Annotated

import typer

from chartproof.cli.sign import Archive
from chartproof.terminal import echo

Keyring = Annotated[
    Path | None,
    typer.Option(
        "--keyring", metavar="FILE", help="Exported public keys; default: ~/.gnupg/pubring.gpg."
    ),
]


def verify(archive: Archive, keyring: Keyring = None) -> None:
    """Verify an archive's signature, as `helm verify` does."""
    from chartproof.publish.provenance import verify as verify_archive

    verified = verify_archive(archive, keyring)
    echo(f"{archive}: sha256:{verified.digest}")
    for name in verified.signed_by:
        echo(f"signed by {name}")
