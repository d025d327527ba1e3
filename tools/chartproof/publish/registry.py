"""Publishes to an OCI registry. Looks each version up first, as Helm's push would overwrite it."""

import re
from collections.abc import Iterator, Sequence
from contextlib import suppress
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from tempfile import TemporaryDirectory

from chartproof.chart.helm import helm_sdk
from chartproof.chart.helm.download import ARCHIVE_MIB, download
from chartproof.errors import ChartproofError, InputError
from chartproof.publish.archives import Archive, Outcome, sha256
from chartproof.semver import Version, is_same_version

_ADDRESS = re.compile(r"oci://(?P<host>[^/@\s]+)/[a-z0-9][a-z0-9._/-]*")
_NO_SUCH_LAYER = re.compile("manifest does not contain|could not load config with mediatype")


def publish(
    archives: Sequence[Archive], to: str, *, plain_http: bool, apply: bool
) -> list[Outcome]:
    """Push the new archives to oci://HOST/PATH, if `apply`.

    Raises ChartproofError before any push if a version is published with other content, or if the
    registry doesn't say whether it is.
    """
    address = _ADDRESS.fullmatch(to)
    if not address:
        raise InputError(f"--to {to}: expected oci://HOST/PATH, without the chart's name and tag")

    registry = _Registry(to.rstrip("/"), plain_http)
    try:
        outcomes = [registry.look_up(archive) for archive in archives]
        if not apply:
            return outcomes
        return [registry.push(found.archive) if found.is_new else found for found in outcomes]
    except helm_sdk.SdkError as error:
        login = f"helm registry login {address['host']}{' --plain-http' if plain_http else ''}"
        raise ChartproofError(
            f"{to}: {error}\n  check the address, and use --plain-http only if it has no TLS."
            f" If the registry needs a login, run: {login}"
        ) from error


def _tagged(chart: str, version: str) -> str:
    return f"{chart}:{version.replace('+', '_')}"  # a tag can't contain +


@dataclass(frozen=True)
class _Registry:
    address: str
    plain_http: bool

    def look_up(self, archive: Archive) -> Outcome:
        """Say whether an archive is new. Raises ChartproofError if its tag has other content."""
        chart = f"{self.address}/{archive.name}"
        digest = self._resolve(chart, archive.version)
        if digest is None:
            archive.check_spelling(chart, self._similar_versions(chart, archive.version))
            return Outcome(archive, is_new=True)

        tagged, reference = _tagged(chart, archive.version), f"{chart}@{digest}"
        published = self._pull(reference)
        if not archive.has_same_files(published):
            raise archive.conflict_error(tagged, sha256(published))
        if archive.provenance is not None:
            archive.check_signature(tagged, self._pull_if_present(f"{reference}.prov"))
        return Outcome(archive, is_new=False, reference=reference)

    def push(self, archive: Archive) -> Outcome:
        """Push an archive, and read it back to verify it.

        If another publisher has overwritten the tag, this raises ChartproofError. Otherwise the
        user might sign the digest of that publisher's chart.
        """
        helm_sdk.push(archive.path, self.address, plain_http=self.plain_http)

        reference = self.look_up(archive).reference
        if reference is None:
            raise ChartproofError(f"{self.address}: {archive} is missing after its push; try again")
        return Outcome(archive, is_new=True, reference=reference)

    def _resolve(self, chart: str, version: str) -> str | None:
        return helm_sdk.resolve(_tagged(chart, version), plain_http=self.plain_http)

    def _similar_versions(self, chart: str, version: str) -> Iterator[str]:
        """Yield the versions of the charts whose tag Helm may take for `version`.

        Helm's list of tags leaves out `v3.0.0` and `3.0`, so ask for each. Such a tag may also name
        an image, or follow the latest release.
        """
        parsed = Version.read(version)
        tags = [*parsed.spellings, *parsed.replace(build=None).spellings] if parsed else []
        with suppress(helm_sdk.SdkError):  # A registry has no list for a new chart.
            listed = helm_sdk.tags(chart, plain_http=self.plain_http)
            tags += [tag for tag in listed if is_same_version(tag, version)]

        for spelling in dict.fromkeys(tags):
            digest = self._resolve(chart, spelling)
            if digest and (published := self._pull_if_present(f"{chart}@{digest}")):
                yield str(helm_sdk.metadata(published)["version"])

    def _pull_if_present(self, reference: str) -> bytes | None:
        """Return a chart, or with the suffix .prov its signature. Return None if there is none."""
        try:
            return self._pull(reference)
        except helm_sdk.SdkError as error:
            if _NO_SUCH_LAYER.search(str(error)):
                return None
            raise

    def _pull(self, reference: str) -> bytes:
        with TemporaryDirectory() as folder:
            pull = partial(helm_sdk.pull, reference, Path(folder), plain_http=self.plain_http)
            download(pull, ARCHIVE_MIB)

            (file,) = Path(folder).iterdir()
            return file.read_bytes()
