"""`chartproof publish`."""

from argparse import ArgumentParser, Namespace
from pathlib import Path

from chartproof import progress
from chartproof.cli import options
from chartproof.errors import InputError
from chartproof.terminal import echo
lazy from chartproof.publish import folder, registry
lazy from chartproof.publish.archives import read_archives


def add_arguments(parser: ArgumentParser) -> None:
    add = parser.add_argument
    add("archives", nargs="+", type=Path, metavar="ARCHIVE", help="Chart archives.")
    add("--to", required=True, metavar="TARGET", help="A folder, or oci://HOST/PATH.")
    add("--apply", action="store_true", help="Publish; the default is a dry run.")
    add("--url", help="The repository's address, for absolute URLs.")
    options.add_plain_http(parser)


def publish(arguments: Namespace) -> None:
    """Publish archives to a folder with index.yaml, or to an OCI registry.

    A signature in ARCHIVE.prov goes along. A published version never changes: other content or
    another signer is an error. This is a dry run unless you pass --apply.
    """
    to, url, plain_http, apply = arguments.to, arguments.url, arguments.plain_http, arguments.apply
    archives = read_archives(arguments.archives)
    if to.startswith("oci://"):
        if url is not None:
            raise InputError(f"--url does not apply to --to {to}")
        with progress.show("waiting for the registry"):
            outcomes = registry.publish(archives, to, plain_http=plain_http, apply=apply)
    else:
        _check_folder_options(to, url, plain_http)
        outcomes = folder.publish(archives, Path(to), url=url, apply=apply)

    for outcome in outcomes:
        if not outcome.is_new:
            echo(f"{outcome.archive} is already published to {to}, and stays as it is")
        elif apply:
            echo(f"published {outcome.archive} to {to}")
        else:
            echo(f"would publish {outcome.archive} to {to}; add --apply to do this")

        if outcome.reference:
            echo(outcome.reference)


def _check_folder_options(to: str, url: str | None, plain_http: bool) -> None:
    if not to or "://" in to:
        raise InputError(
            f"--to {to}: expected a folder or oci://HOST/PATH;"
            " for a web server, publish to the folder that it serves"
        )
    if plain_http:
        raise InputError(f"--plain-http does not apply to --to {to}")
    if url is not None and not url.startswith(("http://", "https://")):
        raise InputError(f"--url {url}: expected the repository's http(s) address")
