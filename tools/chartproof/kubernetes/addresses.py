"""Finds hosts and ports in a release's configuration, and the Services that they name."""

import re
from collections.abc import Iterator
from dataclasses import dataclass
from functools import lru_cache

from chartproof.chart.rendering.manifest import Manifest
from chartproof.chart.rendering.release import Release, cached_per_release
from chartproof.kubernetes.texts import name_of, text_at, texts, without_blobs, without_comments
from chartproof.paths import FieldPath, dig, each, fields

_Matches = dict[re.Pattern[str], list[re.Match[str]]]

_HOST = r"[A-Za-z0-9](?:[A-Za-z0-9.-]*[A-Za-z0-9])?"
_URL = re.compile(
    # Anchor at the start of a word, to avoid quadratic time on long words.
    rf"(?<![a-z0-9+])[0-9+]*(?P<scheme>[a-z][a-z0-9+]*+)://(?:[^\s/@]*@)?"
    rf"(?P<host>{_HOST})(?::(?P<port>\d+))?(?=[/?#\s\"',;)\]]|$)"
)
_HOST_AND_PORT = re.compile(rf"(?<![\w.:/@$%-])(?P<host>{_HOST}):(?P<port>\d{{2,5}})(?![\w.:-])")
_QUALIFIED = re.compile(
    rf"(?<![\w.:/@$%-])(?P<host>{_HOST}\.svc(?>(?:\.[a-z0-9.-]*[a-z0-9])?))(?!\w|:\d)"
)
_SETTING = re.compile(
    rf"""^(?P<indent>[ \t-]*)["']?(?P<name>[\w.-]*?)(?:host|server|address)["']?"""
    rf"""\s*[:=]\s*["']?(?P<host>{_HOST})["']?,?\s*$""",
    re.IGNORECASE | re.MULTILINE,
)
_UPSTREAM = re.compile(r"^[ \t]*upstream\s+(?P<name>[\w.-]+)\s*\{", re.MULTILINE)
"""An nginx upstream, whose name looks like a host in `proxy_pass`."""
_SHELL_CALL = re.compile(
    rf"(?:\b(?:nc|ncat|netcat|telnet)(?:\s+-\w+(?:[ =]\d+(?=\s+-|\s+[a-z]))?)*"
    rf"\s+(?P<host>{_HOST})\s+"
    rf"|/dev/tcp/(?P<device>{_HOST})/"
    rf"|(?:-h|--host)[= ]+(?P<option>{_HOST})\s+(?:-p|-P|--port)[= ]+)(?P<port>\d{{2,5}})\b"
)
_ASSIGNS = r"""["']?[\s=:]+["']?"""
_URL_SETTING = (
    rf"(?<![\w.-])(?P<prefix>[\w.-]*?)(?:url|uri|host|addr|address|endpoint|server){_ASSIGNS}"
)
_PORT_SETTING = re.compile(rf"(?<![\w.-])([\w.-]*)port(?={_ASSIGNS}[\d$])", re.IGNORECASE)
_MAX_NAME_LENGTH = 300
_NEARBY_LINES = 3
_NEARBY_CHARACTERS = 4000
_HOST_VARIABLE = re.compile(r"(?P<prefix>.*_)(?:HOST|ADDR|ADDRESS)")
_DEFAULT_PORTS = {
    "amqp": 5672,
    "amqps": 5671,
    "http": 80,
    "https": 443,
    "ws": 80,
    "wss": 443,
    "ldap": 389,
    "ldaps": 636,
    "mongodb": 27017,
    "mysql": 3306,
    "nats": 4222,
    "postgres": 5432,
    "postgresql": 5432,
    "redis": 6379,
    "rediss": 6379,
}
_SCHEMES = {
    *_DEFAULT_PORTS,
    "cassandra",
    "clickhouse",
    "etcd",
    "ftp",
    "git",
    "grpc",
    "grpcs",
    "jdbc",
    "kafka",
    "mariadb",
    "memcached",
    "mqtt",
    "mqtts",
    "mssql",
    "mysqlx",
    "opensearch",
    "oracle",
    "pulsar",
    "smb",
    "smtp",
    "smtps",
    "sqlserver",
    "ssh",
    "ssl",
    "stomp",
    "syslog",
    "tcp",
    "telnet",
    "thrift",
    "tls",
    "udp",
    "valkey",
    "zookeeper",
}
"""Schemes whose URLs always name a host, unlike `oci://`, `s3://` or `kubernetes://`."""
_MIN_PORT = 80
"""A smaller number after a colon is usually a version or a time."""


@dataclass(frozen=True)
class Address:
    """A host and optional port found in an object, without any credentials.

    `label` names it in messages. `port` is None if unknown. `is_certain` is False if the text
    might not be a host.
    """

    manifest: Manifest
    path: FieldPath
    label: str
    host: str
    port: int | None
    is_certain: bool


@cached_per_release
def addresses(release: Release) -> Iterator[Address]:
    """Yield the release's URLs, `host:port` pairs, and settings such as DB_HOST."""
    for manifest, path in texts(release):
        text, matches = _scan(text_at(manifest, path))
        yield from _urls(manifest, path, text, matches)
        yield from _bare_hosts(manifest, path, text, matches)


@lru_cache(maxsize=2048)
def _scan(raw: str) -> tuple[str, _Matches]:
    """Return a text without comments, and each pattern's matches. Cases share most texts."""
    text = without_blobs(without_comments(raw))
    rest = _URL.sub(" ", text)
    patterns = (_HOST_AND_PORT, _SHELL_CALL, _QUALIFIED, _SETTING, _UPSTREAM)
    matches = {pattern: [*pattern.finditer(rest)] for pattern in patterns}
    return text, {**matches, _URL: [*_URL.finditer(text)]}


def _urls(manifest: Manifest, path: FieldPath, text: str, matches: _Matches) -> Iterator[Address]:
    upstreams = {upstream["name"] for upstream in matches[_UPSTREAM]}
    for url in matches[_URL]:
        if url["host"] in upstreams:
            continue

        if url["port"]:
            port = int(url["port"])
        elif text.startswith(";", url.end()):
            port = None  # nginx may append the port elsewhere
        elif _has_separate_port(manifest, path, text, url):
            # The program probably adds the separate port to the URL. But that could also be the
            # port that the program itself listens on, so treat the URL's port as unknown.
            port = None
        else:
            port = _DEFAULT_PORTS.get(url["scheme"])

        is_certain = url["scheme"].partition("+")[0] in _SCHEMES
        yield Address(manifest, path, f"{url['scheme']}://", url["host"], port, is_certain)


def _has_separate_port(manifest: Manifest, path: FieldPath, text: str, url: re.Match[str]) -> bool:
    """Return whether a URL's port has its own setting, such as `--db-port` for `--db-url`."""
    settings = _settings_around(manifest, path, text, url)
    with_port = _prefixes_with_port(settings)
    if not with_port:
        return False

    pattern = re.compile(_URL_SETTING + re.escape(url[0]), re.IGNORECASE)
    first, last = settings.find(url[0]), settings.rfind(url[0])
    setting = pattern.search(settings, first - _MAX_NAME_LENGTH, last + len(url[0]))
    return setting is not None and setting["prefix"].lower() in with_port


@lru_cache(maxsize=16)
def _prefixes_with_port(settings: str) -> set[str]:
    """Return what precedes `port` in the names of settings: `--db-` for `--db-port=5432`."""
    return {prefix.lower() for prefix in _PORT_SETTING.findall(settings)}


def _settings_around(manifest: Manifest, path: FieldPath, text: str, url: re.Match[str]) -> str:
    """Return the text around a URL: nearby lines, or sibling arguments, variables or keys."""
    if "\n" in text.strip():
        before, after = (part.split("\n") for part in _around(text, url.start(), url.start()))
        return "\n".join(before[-_NEARBY_LINES:]) + "\n".join(after[:_NEARBY_LINES])
    if isinstance(path[-1], int):
        return " ".join(map(str, dig(manifest.body, *path[:-1])))

    is_variable = isinstance(path[-2], int)
    return _settings_in(manifest, path[:-2] if is_variable else path[:-1])


@lru_cache(maxsize=16)
def _settings_in(manifest: Manifest, path: FieldPath) -> str:
    """Return a list of variables, or a map, as one line of `name=value`."""
    variables = [(*at, "value") for at, _ in each(manifest.body, *path)]
    siblings = variables or [(*path, key) for key in fields(manifest.body, *path)]
    return " ".join(f"{name_of(manifest, at)}={text_at(manifest, at)}" for at in siblings)


def _bare_hosts(
    manifest: Manifest, path: FieldPath, text: str, matches: _Matches
) -> Iterator[Address]:
    """Yield the addresses that aren't part of a URL."""
    name = name_of(manifest, path)
    variable = _HOST_VARIABLE.fullmatch(name)

    for pair in matches[_HOST_AND_PORT]:
        port = int(pair["port"])
        if port >= _MIN_PORT:
            yield Address(manifest, path, pair[0], pair["host"], port, is_certain=bool(variable))

    if variable and re.fullmatch(_HOST, text):
        sibling_port = _sibling_port(manifest, path, f"{variable['prefix']}PORT")
        yield Address(manifest, path, name, text, sibling_port, is_certain=True)
        return

    for call in matches[_SHELL_CALL]:
        host = call["host"] or call["device"] or call["option"]
        yield Address(manifest, path, "it", host, int(call["port"]), is_certain=False)
    for qualified in matches[_QUALIFIED]:
        yield Address(manifest, path, "it", qualified["host"], None, is_certain=False)
    for setting in matches[_SETTING]:
        adjacent_port = _adjacent_port(setting.string, setting)
        yield Address(manifest, path, "it", setting["host"], adjacent_port, is_certain=False)


def has_release_prefix(release: Release, name: str) -> bool:
    """Return whether `name` starts with the release name."""
    return f"{name}-".startswith(f"{release.options.release}-")


def service_of(release: Release, address: Address) -> tuple[str, str] | None:
    """Return the (namespace, name) of the host's Service, or None for an external host."""
    namespace = address.manifest.namespace
    if address.host == "localhost" or address.host.isdecimal():
        return None

    parts = address.host.split(".")
    if len(parts) == 1:
        return namespace, address.host
    if len(parts) == 2 and has_release_prefix(release, parts[1]):
        return namespace, parts[1]  # a pod of a headless Service: pod.service
    if len(parts) > 3 and parts[3] == "svc":
        parts = parts[1:]  # also a pod of a headless Service: pod.service.namespace.svc

    namespaces = {service.namespace for service in release.of_kind("Service")} | {namespace}
    is_in_release = parts[1] in namespaces or has_release_prefix(release, parts[0])
    if is_in_release and (len(parts) == 2 or parts[2] == "svc"):
        return parts[1], parts[0]
    return None


def _adjacent_port(text: str, setting: re.Match[str]) -> int | None:
    """Return the port from the line before or after a host setting: `db_port` for `db_host`."""
    # Both lines must be indented equally. A YAML list's dash counts as indentation.
    width = len(setting["indent"])
    line = re.compile(
        rf"[ \t-]{{{width}}}[\"']?{re.escape(setting['name'])}port[\"']?"
        rf"\s*[:=]\s*[\"']?(?P<port>\d+)[\"']?,?\s*$",
        re.IGNORECASE,
    )

    before, after = _around(text, setting.start("indent"), setting.end())
    line_before = before.rstrip().splitlines()[-1:]
    line_after = after.lstrip("\n").splitlines()[:1]
    ports = [int(match["port"]) for match in map(line.match, line_before + line_after) if match]
    return ports[-1] if ports else None


def _around(text: str, start: int, end: int) -> tuple[str, str]:
    """Return some text before and after a match. A long text can have thousands of matches."""
    return text[max(start - _NEARBY_CHARACTERS, 0) : start], text[end : end + _NEARBY_CHARACTERS]


def _sibling_port(manifest: Manifest, path: FieldPath, name: str) -> int | None:
    """Return the port in the variable `name`, a sibling of the one at `path`."""
    if isinstance(path[-2], int):  # in a list of variables
        variables = each(manifest.body, *path[:-2])
        siblings = [(*at, "value") for at, variable in variables if variable.get("name") == name]
    else:
        siblings = [(*path[:-1], key) for key in fields(manifest.body, *path[:-1]) if key == name]

    text = text_at(manifest, siblings[0]) if siblings else ""
    return int(text) if text.isdecimal() else None
