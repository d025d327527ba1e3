"""`chartproof publish`."""

import re
from pathlib import Path
from typing import Annotated
from uuid import UUID

import typer

from chartproof.cli.options import PlainHttp
from chartproof.errors import InputError
from chartproof.terminal import echo

Archives = Annotated[
    list[Path],
    typer.Argument(metavar="ARCHIVE...", help="Chart archives.", show_default=False),
]
To = Annotated[
    str, typer.Option("--to", metavar="TARGET", help="A folder, git:BRANCH or oci://HOST/PATH.")
]
Apply = Annotated[bool, typer.Option("--apply", help="Publish; the default is a dry run.")]
Url = Annotated[
    str | None,
    typer.Option("--url", metavar="URL", help="The repository's address, for absolute URLs."),
]
Push = Annotated[bool, typer.Option("--push", help="Push the branch.")]
Remote = Annotated[str, typer.Option("--remote", metavar="NAME", help="Git remote to push to.")]
RegistryConfig = Annotated[
    Path | None,
    typer.Option("--registry-config", metavar="FILE", help="Path to Helm's registry credentials."),
]
RepositoryId = Annotated[
    UUID | None,
    typer.Option("--repository-id", metavar="UUID", help="The repository's ID on Artifact Hub."),
]
Owners = Annotated[
    list[str] | None,
    typer.Option("--owner", metavar="NAME <MAIL>", help="Artifact Hub owner; may be repeated."),
]

_OWNER = re.compile(r"\s*(?P<name>[^<>]+?)\s*<(?P<email>[^<>@\s]+@[^<>@\s]+)>\s*")


def publish(
    archives: Archives,
    to: To,
    apply: Apply = False,
    url: Url = None,
    push: Push = False,
    remote: Remote = "origin",
    plain_http: PlainHttp = False,
    registry_config: RegistryConfig = None,
    repository_id: RepositoryId = None,
    owners: Owners = None,
) -> None:
    """Publish archives to a folder, a git branch or an OCI registry.

    This is a dry run unless you pass --apply.
    """
    from chartproof.publish.repository import Owner, Settings
    from chartproof.publish.repository import publish as publish_archives

    def parse_owner(text: str) -> Owner:
        match = _OWNER.fullmatch(text)
        if not match:
            raise InputError(f"--owner {text}: expected NAME <MAIL>")
        return Owner(match["name"], match["email"])

    settings = Settings(
        url=url,
        repository_id=str(repository_id) if repository_id else None,
        owners=[parse_owner(text) for text in owners or ()],
        push=push,
        remote=remote,
        plain_http=plain_http,
        registry_config=registry_config,
    )
    plan = publish_archives(archives, to, settings, apply=apply)

    echo("\n".join(plan.format_lines()))
    if not plan.steps:
        echo("nothing to do")
    elif apply:
        echo("published")
    else:
        echo("nothing was changed; add --apply to do this")
    for line in plan.done:
        echo(line)
