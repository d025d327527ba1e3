"""Hosts and ports in environments, arguments, ConfigMaps and Secrets, and their Services."""

import re
from collections.abc import Iterator
from dataclasses import dataclass

from chartproof.chart.manifest import Manifest
from chartproof.chart.release import Release, cached_per_release
from chartproof.kubernetes.texts import name_of, text_at, texts, without_comments, words_of
from chartproof.paths import FieldPath, each, fields

_HOST = r"[A-Za-z0-9](?:[A-Za-z0-9.-]*[A-Za-z0-9])?"
_URL = re.compile(
    # Anchor at the start of a word, to avoid quadratic time on long words.
    rf"(?<![a-z0-9+])[0-9+]*(?P<scheme>[a-z][a-z0-9+]*+)://(?:[^\s/@]*@)?"
    rf"(?P<host>{_HOST})(?::(?P<port>\d+))?(?=[/?#\s\"',;)\]]|$)"
)
_PAIR = re.compile(rf"(?<![\w.:/@$%-])(?P<host>{_HOST}):(?P<port>\d{{2,5}})(?![\w.:-])")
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
_SHELL = re.compile(
    rf"(?:\b(?:nc|ncat|netcat|telnet)(?:\s+-\w+(?:[ =]\d+(?=\s+-|\s+[a-z]))?)*"
    rf"\s+(?P<host>{_HOST})\s+"
    rf"|/dev/tcp/(?P<device>{_HOST})/"
    rf"|(?:-h|--host)[= ]+(?P<option>{_HOST})\s+(?:-p|-P|--port)[= ]+)(?P<port>\d{{2,5}})\b"
)
_VARIABLE = re.compile(r"(?P<what>.*_)(?:HOST|ADDR|ADDRESS)")
_PORTS = {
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
    *_PORTS,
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
"""Schemes that are followed by a host. `oci://`, `s3://` or `kubernetes://` may not be."""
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
        text = words_of(without_comments(text_at(manifest, path)))
        upstreams = set(_UPSTREAM.findall(text))
        for url in _URL.finditer(text):
            if url["host"] in upstreams:
                continue
            is_whole = text[url.end() : url.end() + 1] != ";"  # nginx may append the port elsewhere
            implied = _PORTS.get(url["scheme"]) if is_whole else None
            port = int(url["port"]) if url["port"] else implied
            is_certain = url["scheme"].partition("+")[0] in _SCHEMES
            label = f"{url['scheme']}://"
            yield Address(manifest, path, label, url["host"], port, is_certain)
        rest = _URL.sub(" ", text)
        name = name_of(manifest, path)
        variable = _VARIABLE.fullmatch(name)
        for pair in _PAIR.finditer(rest):
            port, is_certain = int(pair["port"]), variable is not None
            if port >= _MIN_PORT:
                yield Address(manifest, path, pair[0], pair["host"], port, is_certain)
        if variable and re.fullmatch(_HOST, text):
            sibling_port = _sibling_port(manifest, path, f"{variable['what']}PORT")
            yield Address(manifest, path, name, text, sibling_port, True)
            continue
        for call in _SHELL.finditer(rest):
            host = call["host"] or call["device"] or call["option"]
            yield Address(manifest, path, "it", host, int(call["port"]), False)
        for qualified in _QUALIFIED.finditer(rest):
            yield Address(manifest, path, "it", qualified["host"], None, False)
        for setting in _SETTING.finditer(rest):
            yield Address(
                manifest, path, "it", setting["host"], _adjacent_port(rest, setting), False
            )


def is_own(release: Release, name: str) -> bool:
    """Return whether `name` starts with the release name."""
    return f"{name}-".startswith(f"{release.options.release}-")


def service_of(release: Release, address: Address) -> tuple[str, str] | None:
    """Return the (namespace, name) of the host's Service, or None for an external host."""
    here, parts = address.manifest.namespace, address.host.split(".")
    if len(parts) == 1:
        is_other = address.host == "localhost" or address.host.isdecimal()
        return None if is_other else (here, address.host)
    if len(parts) == 2 and is_own(release, parts[1]):
        return here, parts[1]  # a pod of a headless Service: pod.service
    if len(parts) > 3 and parts[3] == "svc":
        parts = parts[1:]  # the same: pod.service.namespace.svc
    namespaces = {service.namespace for service in release.of_kind("Service")} | {here}
    is_near = parts[1] in namespaces or is_own(release, parts[0])
    if is_near and (len(parts) == 2 or parts[2] == "svc"):
        return parts[1], parts[0]
    return None


def _adjacent_port(text: str, setting: re.Match[str]) -> int | None:
    """Return the matching port setting on the line before or after a host setting."""
    # In a list the first of two lines begins with a dash.
    width = len(setting["indent"])
    line = re.compile(
        rf"[ \t-]{{{width}}}[\"']?{re.escape(setting['name'])}port[\"']?"
        rf"\s*[:=]\s*[\"']?(?P<port>\d+)[\"']?,?\s*$",
        re.IGNORECASE,
    )
    before, after = text[: setting.start("indent")], text[setting.end() :]
    nearby = (*before.rstrip().splitlines()[-1:], *after.lstrip("\n").splitlines()[:1])
    ports = [int(match["port"]) for match in map(line.match, nearby) if match]
    return ports[-1] if ports else None


def _sibling_port(manifest: Manifest, path: FieldPath, name: str) -> int | None:
    """Return the port in the variable `name`, a sibling of the one at `path`."""
    if isinstance(path[-2], int):  # in a list of variables
        variables = each(manifest.body, *path[:-2])
        siblings = [(*at, "value") for at, variable in variables if variable.get("name") == name]
    else:
        siblings = [(*path[:-1], key) for key in fields(manifest.body, *path[:-1]) if key == name]
    text = text_at(manifest, siblings[0]) if siblings else ""
    return int(text) if text.isdecimal() else None
