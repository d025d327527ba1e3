"""`chartproof release`."""

from __future__ import annotations

from typing import TYPE_CHECKING, Annotated

import typer

from chartproof.cli.options import ChartFolder, PlainHttp
from chartproof.cli.publish import RegistryConfig
from chartproof.cli.sign import Keyring, PassphraseFile
from chartproof.terminal import say

if TYPE_CHECKING:
    from chartproof.publish.release.gates import Outcome

Version = Annotated[str, typer.Argument(help="The version to release.", show_default=False)]
Apply = Annotated[bool, typer.Option("--apply", help="Release; the default is a dry run.")]
Remote = Annotated[
    str | None,
    typer.Option("--push", metavar="REMOTE", help="Push the branch and tag before publishing."),
]
Key = Annotated[
    str | None, typer.Option("--key", metavar="NAME", help="Sign with this key; see `sign`.")
]


def release(
    chart: ChartFolder,
    version: Version,
    apply: Apply = False,
    push: Remote = None,
    key: Key = None,
    keyring: Keyring = None,
    passphrase_file: PassphraseFile = None,
    plain_http: PlainHttp = False,
    registry_config: RegistryConfig = None,
) -> None:
    """Release a version: check, commit, tag, package, sign and publish. Rerun to resume."""
    from chartproof.publish.release import Signing
    from chartproof.publish.release import release as make
    from chartproof.publish.repository import Settings

    is_open = make(
        chart,
        version,
        apply=apply,
        say=tell,
        remote=push,
        signing=Signing(key, keyring, passphrase_file) if key else None,
        publishing=Settings(
            push=push is not None,
            remote=push or "origin",
            plain_http=plain_http,
            registry_config=registry_config,
        ),
    )
    if not is_open:
        say(f"{version} is not released: see what failed above", err=True)
        raise typer.Exit(1)
    if not apply:
        say("nothing was changed; run it again with --apply")


def tell(outcome: Outcome) -> None:
    """Print a step's result, followed by its failures."""
    first, *rest = outcome.summary.splitlines() or [""]
    say(f"{'FAILED' if outcome.faults else 'ok':<8}{outcome.gate:<11} {first}")
    for line in (*rest, *outcome.faults):
        say(f"        {line}")
