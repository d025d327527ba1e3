"""A classic repository's index.html: one self-contained file that works without JavaScript."""

import base64
import hashlib
import re
import shlex
from collections.abc import Set
from importlib.resources import files

import jinja2

from chartproof.publish.repository.index import Entry, Index, address, newest_first, path
from chartproof.semver import Version

FILE = "index.html"
GENERATOR = b'<meta name="generator" content="chartproof">'
_MAX_RELEASE_NAME_LENGTH = 53  # Helm's limit


def is_ours(page: bytes) -> bool:
    """Return whether chartproof wrote a page, and so may overwrite it."""
    return GENERATOR in page


def build(index: Index, url: str | None, signed: Set[str]) -> str:
    """Render the page for the repository at `url`. `signed` lists archives with a .prov file."""
    page = files(__package__).joinpath("page.html").read_text("utf-8")
    # The content security policy allows only this script.
    script = page.partition("<script>")[2].partition("</script>")[0]
    digest = base64.b64encode(hashlib.sha256(script.encode()).digest()).decode()

    jinja = jinja2.Environment(autoescape=True, trim_blocks=True, lstrip_blocks=True)
    jinja.filters |= {"address": address, "newest_first": newest_first}
    jinja.filters["quote"] = lambda word: shlex.quote(str(word))
    jinja.filters["release_name"] = _release_name
    jinja.tests["prerelease"] = _is_prerelease
    jinja.tests["signed"] = lambda entry: path(entry, url) in signed
    jinja.tests["web_address"] = lambda location: bool(re.match(r"https?://|[^:]*$", str(location)))

    return jinja.from_string(page).render(charts=index.entries, url=url, script_digest=digest)


def _release_name(chart: str) -> str:
    """Return a release name that Helm accepts. It allows more in a chart's name."""
    name = re.sub("[^a-z0-9]+", "-", f"my-{chart}".lower())
    return name[:_MAX_RELEASE_NAME_LENGTH].rstrip("-")


def _is_prerelease(entry: Entry) -> bool:
    version = Version.read(str(entry["version"]))
    return version is not None and version.is_prerelease
