"""Publishes archives to a folder, a git branch or an OCI registry.

A published version is never overwritten. An interrupted run leaves a valid repository, and a rerun
completes it. docs/chartproof/publishing.md describes concurrent publishers.
"""

from collections.abc import Sequence
from pathlib import Path

from chartproof.errors import InputError
from chartproof.publish.repository import branch, folder, oci
from chartproof.publish.repository.archives import read_archives
from chartproof.publish.repository.plan import Owner, Plan, Settings

__all__ = ["Owner", "Plan", "Settings", "publish"]


def publish(archives: Sequence[Path], to: str, settings: Settings, *, apply: bool = False) -> Plan:
    """Plan the changes to a folder, git:BRANCH or oci://HOST/PATH, and make them if `apply`.

    Raises InputError for bad input, and ChartproofError if a version is already published with
    different content.
    """
    _check_options(to, settings)
    loaded = read_archives(archives)

    if to.startswith(oci.SCHEME):
        return oci.publish(to, loaded, settings, apply)
    if to.startswith(branch.SCHEME):
        return branch.publish(to, loaded, settings, apply)
    return folder.publish(Path(to), loaded, settings, apply)


def _check_options(to: str, settings: Settings) -> None:
    is_oci, is_git = to.startswith(oci.SCHEME), to.startswith(branch.SCHEME)
    if not to or ("://" in to and not is_oci):
        raise InputError(
            f"--to {to}: expected a folder, git:BRANCH or oci://HOST/PATH; for a web server,"
            " publish to the folder or branch that it serves"
        )

    config, url = settings.registry_config, settings.url
    misplaced = {
        "--url": url is not None and is_oci,
        "--push": settings.push and not is_git,
        "--plain-http": settings.plain_http and not is_oci,
        "--registry-config": config is not None and not is_oci,
    }
    for option, is_misplaced in misplaced.items():
        if is_misplaced:
            raise InputError(f"{option} does not apply to --to {to}")

    if config is not None and not config.is_file():
        raise InputError(f"--registry-config {config}: no such file")
    if url is not None and not url.startswith(("http://", "https://")):
        raise InputError(f"--url {url}: expected the repository's http(s) address")
