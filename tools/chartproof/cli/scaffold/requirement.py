"""Where a new repository installs chartproof from. It is not on PyPI, so a name is not enough."""

import json
import re
from importlib.metadata import distribution
from pathlib import Path
from shutil import which
from urllib.parse import unquote, urlsplit

from chartproof.git import Git


def requirement() -> str:
    """Return a line for requirements.txt, from the source that pip recorded (PEP 610)."""
    installed = distribution("chartproof")
    source = json.loads(installed.read_text("direct_url.json") or "{}")
    if not source:  # it came from the user's own index
        return f"chartproof=={installed.version}"

    url = source["url"]
    if vcs := source.get("vcs_info"):
        url = f"{vcs['vcs']}+{url}@{vcs['commit_id']}"
    elif "dir_info" in source:
        url = _origin(Path(unquote(urlsplit(url).path))) or url
    return f"chartproof @ {url}"


def _origin(folder: Path) -> str | None:
    """Return the remote and commit of a clone, without the login that its URL may hold."""
    if not (which("git") and (folder / ".git").exists()):
        return None

    git = Git(folder)
    remote = git.try_output("config", "remote.origin.url") or ""
    # CI has no SSH key.
    remote = re.sub(r"^git@([^:/]+):", r"https://\1/", remote)
    url = urlsplit(remote)
    if url.scheme not in ("http", "https"):
        return None

    # The remote lacks commits that are not pushed yet.
    commit = git.try_output("merge-base", "HEAD", "origin/HEAD") or git.find_commit("HEAD")
    return f"git+{url.scheme}://{url.netloc.rpartition('@')[2]}{url.path}@{commit}"
