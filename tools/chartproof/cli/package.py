"""`chartproof package`."""

from pathlib import Path
from typing import Annotated

import typer

from chartproof.cli.options import ChartFolder
from chartproof.errors import InputError
from chartproof.terminal import echo
lazy from chartproof.publish.package import SigningKey
lazy from chartproof.publish.package import package as pack

Destination = Annotated[
    Path, typer.Option("--destination", "-d", metavar="FOLDER", help="Where to write the archive.")
]
Version = Annotated[
    str | None, typer.Option("--version", metavar="VERSION", help="Override version in Chart.yaml.")
]
AppVersion = Annotated[
    str | None,
    typer.Option("--app-version", metavar="VERSION", help="Override appVersion in Chart.yaml."),
]
AllowDirty = Annotated[bool, typer.Option("--allow-dirty", help="Include uncommitted changes.")]
Sign = Annotated[bool, typer.Option("--sign", help="Also write ARCHIVE.prov, for `helm verify`.")]
Key = Annotated[
    str | None, typer.Option("--key", metavar="NAME", help="The key's name or email address.")
]
Keyring = Annotated[
    Path | None,
    typer.Option("--keyring", metavar="FILE", help="The output of `gpg --export-secret-keys`."),
]
PassphraseFile = Annotated[
    Path | None,
    typer.Option("--passphrase-file", metavar="FILE", help="A file with the key's passphrase."),
]


def package(
    chart: ChartFolder,
    destination: Destination = Path(),
    version: Version = None,
    app_version: AppVersion = None,
    allow_dirty: AllowDirty = False,
    sign: Sign = False,
    key: Key = None,
    keyring: Keyring = None,
    passphrase_file: PassphraseFile = None,
) -> None:
    """Package a chart reproducibly: the same commit always gives the same archive."""
    signing_key = None
    if sign and key and keyring:
        signing_key = SigningKey(key, keyring, passphrase_file)
    elif sign or key or keyring or passphrase_file:
        raise InputError("to sign, pass all of --sign, --key NAME and --keyring FILE")

    archive = pack(
        chart,
        destination,
        version=version,
        app_version=app_version,
        allow_dirty=allow_dirty,
        key=signing_key,
    )
    echo(f"{archive.path}\nsha256:{archive.digest}")
