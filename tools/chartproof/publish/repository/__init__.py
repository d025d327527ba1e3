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


def publish(
    archives: Sequence[Path],
    to: str,
    settings: Settings,
    *,
    apply: bool = False,
    around: Path = Path(),
) -> Plan:
    """Plan the changes to a folder, git:BRANCH or oci://HOST/PATH, and make them if `apply`.

    Folders and branches are relative to `around`. Raises InputError for bad input, and
    ChartproofError if a version is already published with different content.
    """
    is_oci, is_git = to.startswith(oci.SCHEME), to.startswith(branch.SCHEME)
    if not to or ("://" in to and not is_oci):
        raise InputError(
            f"--to {to}: expected a folder, git:BRANCH or oci://HOST/PATH; for a web server,"
            " publish to the folder or branch that it serves"
        )
    useless = {
        "--url": settings.url is not None and is_oci,
        "--push": settings.push and not is_git,
        "--plain-http": settings.plain_http and not is_oci,
        "--registry-config": settings.registry_config is not None and not is_oci,
    }
    for option, is_useless in useless.items():
        if is_useless:
            raise InputError(f"{option} does not apply to --to {to}")
    config, url = settings.registry_config, settings.url
    if config is not None and not config.is_file():
        raise InputError(f"--registry-config {config}: no such file")
    if url is not None and not url.startswith(("http://", "https://")):
        raise InputError(f"--url {url}: expected the repository's http(s) address")
    read = read_archives(archives)
    if is_oci:
        return oci.put(to, read, settings, apply)
    if is_git:
        return branch.put(to, around, read, settings, apply)
    return folder.put(around / to, read, settings, apply)
