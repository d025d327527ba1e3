"""`chartproof package`."""

from argparse import ArgumentParser, Namespace
from pathlib import Path

from chartproof.errors import InputError
from chartproof.terminal import echo
lazy from chartproof.publish.package import SigningKey
lazy from chartproof.publish.package import package as pack


def add_arguments(parser: ArgumentParser) -> None:
    add = parser.add_argument
    add("chart", type=Path, metavar="CHART", help="The chart's folder.")
    destination = "Where to write the archive; default: the current folder."
    add("-d", "--destination", type=Path, default=Path(), metavar="FOLDER", help=destination)
    add("--version", help="Override version in Chart.yaml.")
    add("--app-version", metavar="VERSION", help="Override appVersion in Chart.yaml.")
    add("--allow-dirty", action="store_true", help="Include uncommitted changes.")
    add("--sign", action="store_true", help="Also write ARCHIVE.prov, for `helm verify`.")
    add("--key", metavar="NAME", help="The key's name or email address.")
    add("--keyring", type=Path, metavar="FILE", help="The output of `gpg --export-secret-keys`.")
    add("--passphrase-file", type=Path, metavar="FILE", help="A file with the key's passphrase.")


def package(arguments: Namespace) -> None:
    """Package a chart reproducibly: the same commit always gives the same archive."""
    required = arguments.sign, arguments.key, arguments.keyring
    signing_key = None
    if all(required):
        signing_key = SigningKey(arguments.key, arguments.keyring, arguments.passphrase_file)
    elif any(required) or arguments.passphrase_file:
        raise InputError("to sign, pass all of --sign, --key NAME and --keyring FILE")

    archive = pack(
        arguments.chart,
        arguments.destination,
        version=arguments.version,
        app_version=arguments.app_version,
        allow_dirty=arguments.allow_dirty,
        key=signing_key,
    )
    for file in archive.left_out:
        echo(f"left out {file}, because an environment is not part of a chart", err=True)
    echo(f"{archive.path}\nsha256:{archive.digest}")
