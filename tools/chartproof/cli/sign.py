"""`chartproof sign`."""

from pathlib import Path
from typing import Annotated

import typer

from chartproof.terminal import echo

Archive = Annotated[Path, typer.Argument(help="The chart's archive.", show_default=False)]
Key = Annotated[
    str, typer.Option("--key", metavar="NAME", help="Key name, email address or fingerprint.")
]
Keyring = Annotated[
    Path | None,
    typer.Option(
        "--keyring", metavar="FILE", help="Exported secret keys; default: the GnuPG agent."
    ),
]
PassphraseFile = Annotated[
    Path | None,
    typer.Option(
        "--passphrase-file", metavar="FILE", help="Read the passphrase from this file's first line."
    ),
]


def sign(
    archive: Archive,
    key: Key,
    keyring: Keyring = None,
    passphrase_file: PassphraseFile = None,
) -> None:
    """Sign an archive, writing ARCHIVE.prov for `helm verify` and `helm pull --verify`."""
    from chartproof.publish.provenance import sign as sign_archive

    echo(sign_archive(archive, key, keyring, passphrase_file))
