"""Downloads subcharts with the user's `helm`, because the SDK ignores the user's repositories."""

import json
import re
import shutil
from pathlib import Path
from typing import Any

from chartproof import shell
from chartproof.chart.helm import helm_sdk
from chartproof.errors import ChartproofError
from chartproof.helm_settings import registry_config, repository_config
from chartproof.paths import each

_INDEX_FAILURE = re.compile(r"Unable to get an update from .*\n\t(.+)")


def is_installed() -> bool:
    """Return whether `helm` is on PATH."""
    return shutil.which("helm", path=shell.trusted_path()) is not None


def update_dependencies(chart: Path, repository: str) -> None:
    """Run `helm dependency update` with the user's settings for one repository, a URL or an alias.

    Call this only through `download`, which turns plugins off. `chart` must be in a private
    temporary folder, because the repository's password is written there. Raises ChartproofError.
    """
    settings = chart.with_name("repositories.yaml")
    content = {"repositories": _user_entries(repository)}
    settings.write_text(json.dumps(content, ensure_ascii=False), "utf-8")

    variables = {
        "HELM_REPOSITORY_CONFIG": str(settings),
        "HELM_REGISTRY_CONFIG": str(registry_config().absolute()),
        # With the user's cache, Helm would use an old index if the server refuses to send one.
        "HELM_REPOSITORY_CACHE": str(chart.with_name("cache")),
        "HELM_DEBUG": "false",
    }
    result = shell.run(["helm", "dependency", "update"], env=variables, cwd=chart, check=False)
    if result.returncode == 0:
        return

    if result.returncode < 0 or "\ngoroutine " in result.stderr:
        raise ChartproofError("Helm crashed, probably on reaching the download's memory limit")
    # The server's answer is on stdout. Helm's error only says that the index isn't in the cache.
    if failure := _INDEX_FAILURE.search(result.stdout):
        raise ChartproofError(failure[1])
    raise ChartproofError(result.stderr.strip().removeprefix("Error: "))


def _user_entries(repository: str) -> list[Any]:
    """Return what `helm repo add` stored for a URL or an alias.

    Helm updates every repository that it knows, so an unrelated s3:// entry would make it fail.
    """
    file = repository_config()
    if not file.exists():
        return []

    try:
        settings = helm_sdk.parse_values(file.read_text("utf-8", "replace"))
    except helm_sdk.SdkError:
        # The parser's message could quote a password.
        raise ChartproofError(f"{file} is not valid YAML. Correct that file first.") from None

    return [
        entry
        for _, entry in each(settings, "repositories")
        if repository in (f"@{entry.get('name')}", f"alias:{entry.get('name')}")
        or repository.rstrip("/") == str(entry.get("url")).rstrip("/")
    ]
