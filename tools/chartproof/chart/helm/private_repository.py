"""Downloads a chart from a web server or an HTTP chart repository that needs a password.

This replaces `helm pull`, which can leak the password: Helm sends it to any host that index.yaml
names. And on a redirect Go compares only host names, so it also sends the password to another port,
or over plain HTTP.
"""

import ssl
from pathlib import Path

import httpx
import yaml

from chartproof import yamlio
from chartproof.errors import ChartproofError
from chartproof.paths import dig, each
from chartproof.semver import Version

TIMEOUT_SECONDS = 120


def pull(
    chart: str, destination: Path, repo: str | None, version: str | None, login: tuple[str, str]
) -> None:
    """Download a chart to `destination`/chart.tgz. Raises ChartproofError.

    `chart` is a name in `repo`, or a URL if `repo` is None. `version` is an exact version, or None
    for the latest stable one.
    """
    try:
        with httpx.Client(follow_redirects=True, timeout=TIMEOUT_SECONDS, verify=_tls()) as client:
            url = login_url = httpx.URL(f"{repo.rstrip('/')}/index.yaml" if repo else chart)
            if repo:
                index = _get(client, login_url, login).decode(errors="replace")
                url = login_url.join(_archive_url(index, chart, version))

            is_same_origin = (url.scheme, url.netloc) == (login_url.scheme, login_url.netloc)
            content = _get(client, url, login if is_same_origin else None)
    except (httpx.HTTPError, httpx.InvalidURL) as error:
        raise ChartproofError(f"the download failed: {error}") from error

    (destination / "chart.tgz").write_bytes(content)


def _tls() -> ssl.SSLContext:
    """Trust the system's CAs as Helm does. Keep httpx's too, as Python on macOS may find none."""
    context = httpx.create_ssl_context()
    context.load_default_certs()
    # This default flag refuses many company CAs that Helm accepts.
    context.verify_flags &= ~ssl.VERIFY_X509_STRICT
    return context


def _get(client: httpx.Client, url: httpx.URL, login: tuple[str, str] | None) -> bytes:
    """Download a file. httpx doesn't send the login along on a redirect to another origin."""
    response = client.get(url, auth=login)
    if not response.is_success:
        status = f"{response.status_code} {response.reason_phrase}"
        raise ChartproofError(f"failed to fetch {url.host}{url.path}: {status}")
    return response.content


def _archive_url(index: str, chart: str, version: str | None) -> str:
    try:
        entries = [entry for _, entry in each(yamlio.load(index), "entries", chart)]
    except yaml.YAMLError as error:
        raise ChartproofError("index.yaml is not valid YAML; check --repo") from error

    urls = {str(entry.get("version")): dig(entry, "urls", 0) for entry in entries}
    url = urls.get(version or _latest(list(urls)))
    if not isinstance(url, str):
        wanted = f"version {version}" if version else "stable version"
        raise ChartproofError(f"index.yaml has no {wanted} of {chart}; give an exact version")
    return url


def _latest(versions: list[str]) -> str:
    """Return the highest version that isn't a pre-release, or ""."""
    stable = [text for text in versions if "-" not in text.partition("+")[0]]
    by_numbers = {parsed.numbers: text for text in stable if (parsed := Version.read(text))}
    return by_numbers[max(by_numbers)] if by_numbers else ""
