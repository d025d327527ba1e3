"""The only module that calls the Helm SDK, which is loaded on first use.

It works around three quirks, each tested in tests/chartproof/chart/test_helm_sdk.py. A render
permanently removes disabled subcharts from its chart handle, so a chart with subcharts is reloaded.
`Chart.render` doesn't accept a Kubernetes version, although the underlying C call does. And Helm
logs to file descriptor 2 regardless of the SDK's logging settings.
"""

import gzip
import json
import os
import re
import tempfile
import threading
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass
from functools import cache, lru_cache, partial
from pathlib import Path
from typing import Any

lazy import helm_python as helm
lazy from helm_python import Chart, Config, RegistryClient, _native

from chartproof import yamlio
from chartproof.chart.helm import render_limits, saved_archive, whole_numbers
from chartproof.chart.helm.archive import pack_files
from chartproof.chart.helm.options import RenderOptions
from chartproof.errors import SUPPORTED_SYSTEMS, ChartproofError, InputError
lazy from chartproof.chart.helm import private_repository
lazy from chartproof.chart.helm.fake_api import looked_up_kinds, serving
lazy from chartproof.helm_settings import registry_config

CrdCache = dict[str, Mapping[str, str]]
"""The CRDs that earlier renders of a chart have read, by the subcharts that were enabled."""

_ANY_CHART = b"{apiVersion: v2, name: chart, version: 0.0.0}"


class SdkError(ChartproofError):
    """A failure with Helm's original message."""


class ValuesRefusedError(SdkError):
    """Values that Helm cannot read, or that the chart's schema forbids."""


class TemplateFailedError(SdkError):
    """A template that cannot be parsed or executed."""


class NotUtf8Error(TemplateFailedError):
    """Output that Helm refuses to parse. The arguments are the template's name and output line."""


@dataclass(frozen=True)
class Rendered:
    """Template output and enabled CRDs, by Helm's file names."""

    files: Mapping[str, str]
    crds: Mapping[str, str]


def pack(path: Path) -> bytes:
    """Read the chart folder or .tgz at `path` into the archive that `render` takes.

    Raises SdkError if Helm can't load the chart, or if packing would change what it renders.
    """
    with _quiet_sdk(), Chart.load(path) as chart, tempfile.TemporaryDirectory() as folder:
        archive = Path(chart.save(folder)).read_bytes()

    try:
        return pack_files(saved_archive.restore(archive, path, _read_chart_yaml).items())
    except InputError as error:
        raise SdkError(str(error)) from error


def _read_chart_yaml(content: bytes) -> dict[str, Any]:
    return metadata(pack_files([("chart/Chart.yaml", content)]))


def package(chart: Path, destination: Path, version: str | None, app_version: str | None) -> Path:
    """Pack a chart folder as `helm package` does, and return the archive."""
    with _quiet_sdk():
        destination.mkdir(parents=True, exist_ok=True)
        return Path(
            helm.package(chart, destination=destination, version=version, app_version=app_version)
        )


def sign(archive: Path, key: str, keyring: Path, passphrase_file: Path | None) -> Path:
    """Sign an archive with a key from a secret keyring, and return its provenance file."""
    with _quiet_sdk():
        return Path(helm.sign(archive, key=key, keyring=keyring, passphrase_file=passphrase_file))


def index(folder: Path, url: str | None) -> dict[str, Any]:
    """Write a folder's index.yaml as `helm repo index` does, and return its content."""
    with _quiet_sdk():
        return helm.repo_index_generate(folder, base_url=url)


@contextmanager
def _registry(plain_http: bool, logins: Path | None = None) -> Iterator[RegistryClient]:
    """Yield a client with the credentials in `logins`, or else those of `helm registry login`."""
    file = logins or registry_config()
    with _quiet_sdk(), RegistryClient(plain_http=plain_http, credentials_file=file) as client:
        yield client


def resolve(reference: str, *, plain_http: bool) -> str | None:
    """Return the digest of oci://HOST/PATH/NAME:TAG, or None if the registry says it has none."""
    with _registry(plain_http) as client:
        try:
            return str(client.resolve(reference)["digest"])
        except helm.HelmRegistryError as error:
            # The SDK raises this class for every failure, and its message for a missing login also
            # ends in "not found". So compare the whole message.
            if str(error) == f"{reference.removeprefix('oci://')}: not found":
                return None
            raise


def tags(chart: str, *, plain_http: bool) -> list[str]:
    """Return the versions of oci://HOST/PATH/NAME that are strictly SemVer."""
    with _registry(plain_http) as client:
        return [*client.tags(chart)]


def push(archive: Path, remote: str, *, plain_http: bool) -> None:
    """Push an archive and its provenance file to oci://HOST/PATH."""
    with _registry(plain_http) as client:
        client.push(archive, remote, plain_http=plain_http)


def render(
    archive: bytes, values: Mapping[str, Any], options: RenderOptions, crds: CrdCache | None = None
) -> Rendered:
    """Render every template of a chart archive, NOTES.txt among them."""
    archive = whole_numbers.add_conversion(archive, values)
    with _quiet_sdk(), _chart_handle(archive) as chart:
        text = _render_with_capabilities(archive, chart, values, options)
        _check_utf8(text)
        return Rendered(_parse_output(text), _enabled_crds(chart, {} if crds is None else crds))


def _enabled_crds(chart: Chart, known: CrdCache) -> Mapping[str, str]:
    """Return the CRDs of a handle whose render has dropped the disabled subcharts."""
    subcharts = str(chart.dependencies)
    if subcharts not in known:
        known[subcharts] = {crd["filename"]: crd["data"] for crd in chart.crds}
    return known[subcharts]


def render_templates(
    archive: bytes, values: Mapping[str, Any], options: RenderOptions
) -> dict[str, str]:
    """Render every template of a chart archive, skipping the CRDs."""
    archive = whole_numbers.add_conversion(archive, values)
    with _quiet_sdk(), _chart_handle(archive) as chart:
        return _parse_output(_render_with_capabilities(archive, chart, values, options))


@contextmanager
def _chart_handle(archive: bytes) -> Iterator[Chart]:
    """Yield a chart handle that no earlier render has modified."""
    if handle := _reusable_handle(archive):
        yield handle
    else:
        with Chart.load_archive(archive) as chart:
            yield chart


@lru_cache(maxsize=8)
def _reusable_handle(archive: bytes) -> Chart | None:
    """Load a reusable chart handle. Return None if the chart has subcharts."""
    chart = Chart.load_archive(archive)
    has_subcharts = chart.dependencies or chart.metadata.get("dependencies")
    return None if has_subcharts else chart


def _render_with_capabilities(
    archive: bytes, chart: Chart, values: Mapping[str, Any], options: RenderOptions
) -> str:
    """Render to JSON with the SDK's private C calls, which accept a Kubernetes version."""
    settings: dict[str, Any] = {
        "name": options.release,
        "namespace": options.namespace,
        "is_install": not options.is_upgrade,
        "is_upgrade": options.is_upgrade,
        "api_versions": options.api_versions,
        "revision": options.revision,
    }
    if options.kube_version:
        settings["kube_version"] = options.kube_version

    values_json, settings_json = json.dumps(values), json.dumps(settings)

    def call(function: str, *handles: object) -> str:
        in_helm = partial(_native.call_string, function, *handles, values_json, settings_json)
        return render_limits.call(in_helm, options.case)

    if not options.objects:
        return call("helm_render", chart._raw())

    with _fake_cluster(archive, values_json, options) as config:
        return call("helm_render_with_config", config._raw(), chart._raw())


def _parse_output(text: str) -> dict[str, str]:
    rendered: dict[str, str] = json.loads(text)
    return {name: file for name, file in rendered.items() if not whole_numbers.is_conversion(name)}


def _check_utf8(text: str) -> None:
    r"""Raise NotUtf8Error if a template in the SDK's JSON rendered bytes that aren't UTF-8.

    Go's JSON has the escape `\ufffd` for such a byte, and leaves a real U+FFFD unescaped.
    """
    if r"\ufffd" not in text:
        return

    marked = re.sub(r"\\\\|\\ufffd", lambda escape: escape[0].replace("fffd", "dcff"), text)
    for name, output in sorted(json.loads(marked).items()):
        if "\udcff" in output and not name.endswith("NOTES.txt"):  # Helm parses all but the notes
            raise NotUtf8Error(name, output.partition("\udcff")[0].count("\n") + 1)


@contextmanager
def _fake_cluster(archive: bytes, values: str, options: RenderOptions) -> Iterator[Config]:
    """Yield the configuration for a fake cluster that contains `options.objects`."""
    objects = [json.loads(text) for text in options.objects]
    kinds = looked_up_kinds([gzip.decompress(archive).decode(errors="replace"), values])
    with (
        serving(objects, kinds, options.namespace) as kubeconfig,
        Config(kubeconfig_content=kubeconfig) as config,
    ):
        yield config


def metadata(archive: bytes) -> dict[str, Any]:
    """Read Chart.yaml out of an archive."""
    with _quiet_sdk(), Chart.load_archive(archive) as chart:
        return chart.metadata


def dependencies(archive: bytes) -> dict[str, list[str]]:
    """Return the versions of the subcharts in an archive, by name."""
    versions: dict[str, list[str]] = {}
    with _quiet_sdk(), Chart.load_archive(archive) as chart:
        for dependency in chart.dependencies:
            versions.setdefault(dependency["name"], []).append(dependency["version"])
    return versions


def merge_values(archive: bytes, values: Mapping[str, Any]) -> dict[str, Any]:
    """Merge `values` into the defaults of the chart and its subcharts."""
    with _quiet_sdk(), Chart.load_archive(archive) as chart:
        return chart.merge_values(dict(values))


def lint(
    path: Path, values: Mapping[str, Any], options: RenderOptions, *, with_schema: bool = True
) -> list[dict[str, Any]]:
    """Run `helm lint`. Each message has `severity` (1 info to 3 error), `path` and `error`."""
    with _quiet_sdk():
        report = helm.lint(
            path,
            dict(values),
            namespace=options.namespace,
            kube_version=options.kube_version,
            skip_schema_validation=not with_schema,
        )
        return [*report["messages"]]


def helm_version() -> str:
    """Return the version of Helm that the SDK embeds."""
    with _sdk():
        return str(helm.helm_sdk_version()).removeprefix("v")


def parse_values(text: str) -> dict[str, Any]:
    """Read a values file as the Helm CLI does: later documents win. Raises SdkError.

    The SDK's own function reads only one document, and adds no final newline. So load the file as
    the values.yaml of a chart.
    """
    files = {"chart/Chart.yaml": _ANY_CHART, "chart/values.yaml": text.encode()}
    archive = pack_files(files.items())
    try:
        with _quiet_sdk(), Chart.load_archive(archive) as chart:
            return dict(chart.values or {})
    except SdkError as error:
        raise ValuesRefusedError(str(error).removeprefix("cannot load values.yaml: ")) from error


def parse_set(expression: str) -> dict[str, Any]:
    """Read one `--set` expression."""
    with _sdk():
        return whole_numbers.mark_integers(helm.parse_set_string(expression))


def parse_set_string(expression: str) -> dict[str, Any]:
    """Read one `--set-string` expression."""
    with _sdk():
        return helm.parse_set_string_values(expression)


def check_release_name(name: str) -> None:
    """Raise InputError unless `name` is a valid release name."""
    with _sdk():
        try:
            helm.validate_release_name(name)
        except helm.HelmError as error:
            raise InputError(f"--release {name}: {error}") from error


@contextmanager
def _sdk() -> Iterator[None]:
    """Load the SDK, and convert its exceptions to SdkError. Every call of the SDK needs this."""
    _load_sdk()
    try:
        yield
    except helm.HelmValuesError as error:
        raise ValuesRefusedError(str(error)) from error
    except helm.HelmRenderError as error:
        raise TemplateFailedError(str(error)) from error
    except helm.HelmError as error:
        raise SdkError(str(error)) from error
    except RecursionError as error:
        raise SdkError(yamlio.TOO_DEEP) from error
    except UnicodeEncodeError as error:
        invalid = os.fsencode(error.object[error.start : error.end]).hex()
        raise InputError(
            f"expected UTF-8 in options and paths, found 0x{invalid}; convert it"
        ) from error


@cache
def _load_sdk() -> None:
    """Import the SDK on first use, because that takes 0.1 s and 60 MB."""
    try:
        import helm_python  # noqa: F401 - to see whether it loads
    except Exception as error:
        # The native library fails to load on Alpine, for example. Compare the error's class by
        # name, because it is defined in the package that just failed to import.
        if type(error).__name__ != "HelmLibraryError":
            raise
        raise ChartproofError(
            f"cannot load Helm's library: {SUPPORTED_SYSTEMS}; "
            "instead of Alpine, use an image such as python:3.15-slim"
        ) from error


class _QuietStderr:
    """Redirects file descriptor 2, where Helm logs, to /dev/null.

    The descriptor is shared by all threads, so the last thread to leave the block restores it.
    """

    def __init__(self) -> None:
        self._lock = threading.Lock()
        self._threads = 0
        self._stderr = -1

    def __enter__(self) -> None:
        with self._lock:
            self._threads += 1
            if self._threads == 1:
                self._stderr = os.dup(2)
                devnull = os.open(os.devnull, os.O_WRONLY)
                os.dup2(devnull, 2)
                os.close(devnull)

    def __exit__(self, *_: object) -> None:
        with self._lock:
            self._threads -= 1
            if self._threads == 0:
                os.dup2(self._stderr, 2)
                os.close(self._stderr)


_QUIET = _QuietStderr()


@contextmanager
def _quiet_sdk() -> Iterator[None]:
    """Like `_sdk`, but also keep Helm's log lines off stderr."""
    with _sdk(), _QUIET:
        yield


def pull(
    chart: str,
    destination: Path,
    *,
    version: str | None = None,
    repo: str | None = None,
    plain_http: bool = False,
    username: str | None = None,
    password: str | None = None,
) -> None:
    """Download an archive like `helm pull`. `chart` may be oci://... or a URL.

    Registries use `username` and `password` if given, and otherwise `helm registry login`.
    """
    if username is not None and not chart.startswith("oci://"):
        try:
            private_repository.pull(chart, destination, repo, version, (username, password or ""))
        except ChartproofError as error:
            raise SdkError(str(error)) from error
        return

    with tempfile.TemporaryDirectory() as folder:
        logins = None if username is None else Path(folder, "config.json")
        with _registry(plain_http, logins) as client:
            if username is not None:
                host = chart.removeprefix("oci://").partition("/")[0]
                client.login(host, username, password or "", plain_http=plain_http)
            helm.pull(
                chart,
                client=client,
                destination=destination,
                version=version,
                repo_url=repo,
                plain_http=plain_http,
            )


def expand(archive: Path, destination: Path) -> None:
    """Unpack an archive into `destination`/<chart name>."""
    with _quiet_sdk():
        helm.expand(destination, archive)


def update_dependencies(chart: Path) -> None:
    """Download the dependencies into charts/, as `helm dependency update` does."""
    with _quiet_sdk():
        helm.dependency_update(chart)


def check_repository(url: str) -> None:
    """Raise SdkError, with the server's answer, unless a repository's index can be downloaded."""
    with _quiet_sdk():
        helm.repo_index(url)
