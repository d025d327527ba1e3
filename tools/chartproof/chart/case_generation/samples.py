"""Makes up samples for empty values, from their names, the schema, or how templates use them."""

import re
from collections.abc import Callable, Iterator, Mapping
from typing import Any
from zlib import crc32

from chartproof import yamlio
from chartproof.chart.case_generation.changes import Kind, ValueChange
from chartproof.chart.case_generation.expressions import ITEM
from chartproof.chart.case_generation.usage import RANGED, RANGED_BY_KEY, TESTED, Path, Usage
from chartproof.chart.values_schema import Schema, node_at, resolve
from chartproof.paths import fields

MARKER = re.compile(r"sample[-_]([0-9a-f]{5})", re.IGNORECASE)
"""Matches the marker in a sample's strings. Its digits identify the value that got the sample."""

_MAX_DEPTH = 5
_ACCOUNT = re.compile(r"[sS]erviceAccount\.name$")
_LABELS = re.compile("(labels|annotations)$", re.IGNORECASE)
_MAP_FUNCTIONS = re.compile(r"to(Yaml|Json|PrettyJson|RawJson|Toml)|merge\w*|hasKey|keys|omit|pick")
_LIST_FUNCTIONS = {"join", "first", "last", "concat", "append", "has", "uniq", "compact"}
_NUMBER_FUNCTIONS = {"int", "int64", "float64", "add", "sub", "mul", "div", "gt", "ge", "lt", "le"}


def _number(marker: str, start: int, count: int) -> int:
    return start + crc32(marker.encode()) % count


def _labels(marker: str) -> dict[str, str]:
    return {f"{marker}-a": "one", f"{marker}-b": "two"}  # With two, a missing line break shows.


def _variables(marker: str) -> list[dict[str, str]]:
    name = marker.upper().replace("-", "_")
    return [{"name": f"{name}_A", "value": "one"}, {"name": f"{name}_B", "value": "two"}]


def _affinity(marker: str) -> dict[str, Any]:
    term = {"matchExpressions": [{"key": marker, "operator": "Exists"}]}
    required = {"requiredDuringSchedulingIgnoredDuringExecution": {"nodeSelectorTerms": [term]}}
    return {"nodeAffinity": required}


def _spread(marker: str) -> list[dict[str, Any]]:
    return [{"maxSkew": 1, "topologyKey": marker, "whenUnsatisfiable": "ScheduleAnyway"}]


def _ingress_tls(marker: str) -> list[dict[str, Any]]:
    """Return an entry with a Secret, and one that uses the controller's default certificate."""
    return [
        {"hosts": [f"{marker}-a.example.com", f"{marker}-b.example.com"], "secretName": marker},
        {"hosts": [f"{marker}-c.example.com"]},
    ]


def _objects(marker: str) -> list[dict[str, Any]]:
    names = (f"{marker}-a", f"{marker}-b")
    return [{"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": name}} for name in names]


_Table = Mapping[str, Callable[[str], Any]]
_KUBERNETES_FIELDS: _Table = {
    "annotations|labels|node_selector": _labels,
    "tolerations": lambda marker: [{"key": marker, "operator": "Exists"}],
    "(?<!node_)(?<!pod_)(?<!anti_)(?<!session_)affinity": _affinity,
    "topology_spread_constraints": _spread,
    "resources": lambda _: {"limits": {"memory": "64Gi"}, "requests": {"cpu": "1m"}},
    "security_context": lambda _: {"runAsUser": 1000},
    "env|envs|env_vars": _variables,
    "env_from": lambda marker: [{"configMapRef": {"name": marker}}],
    "pull_secrets": lambda marker: [{"name": marker}],
    "volumes": lambda marker: [{"name": marker, "emptyDir": {}}],
    "volume_mounts": lambda marker: [{"name": marker, "mountPath": f"/{marker}"}],
    "containers|sidecars": lambda marker: [{"name": marker, "image": "example.com/sample:1"}],
    "host_aliases": lambda marker: [{"ip": "192.0.2.1", "hostnames": [f"{marker}.example.com"]}],
    "dns_config": lambda marker: {
        "nameservers": ["192.0.2.1"],
        "searches": [f"{marker}.example.com"],
    },
    "lifecycle|lifecycle_hooks": lambda marker: {"preStop": {"exec": {"command": [marker]}}},
    "args|command": lambda marker: [f"--{marker}-a", f"--{marker}-b"],
    "relabelings": lambda marker: [{"action": "labeldrop", "regex": marker}],
    "source_ranges": lambda _: ["192.0.2.0/24", "198.51.100.0/24"],
    "external_ips": lambda _: ["192.0.2.1", "192.0.2.2"],
    "name_override|fullname_override|class_name|storage_class": lambda marker: marker,
    "load_balancer_ip": lambda _: "192.0.2.1",
}
"""Samples for values named after Kubernetes fields.

Each key is a pattern for the end of a value's name, in snake case.
"""
_GUESSES: _Table = {
    "(extra|additional)_(objects|manifests|deploy|resources)": _objects,
    "(liveness|readiness|startup)_probe": lambda marker: {"exec": {"command": [marker]}},
    "tls": lambda marker: [{"secretName": marker, "hosts": [f"{marker}.example.com"]}],
    "node_port": lambda marker: _number(marker, 30000, 2700),
    "port|port_number": lambda marker: _number(marker, 20000, 9000),
    "replicas|replica_count|seconds|limit|available|unavailable|weight|percentage": lambda _: 2,
    "host|hostname|host_name|domain": lambda marker: f"{marker}.example.com",
    "url|endpoint": lambda marker: f"https://{marker}.example.com",
    "path|dir|prefix": lambda marker: f"/{marker}",
    "ip": lambda _: "192.0.2.1",
    "interval|timeout|duration|period": lambda _: "30s",
    "size|size_limit|storage|memory": lambda _: "1Gi",
    "schedule": lambda _: "0 0 * * *",
    "digest": lambda _: "sha256:" + "0" * 64,
    "version|version_override": lambda _: "1.33.0",
    "path_type": lambda _: "Prefix",
    "protocol": lambda _: "TCP",
    "pull_policy": lambda _: "Always",
    "dns_policy": lambda _: "ClusterFirst",
    "traffic_policy": lambda _: "Local",
    "session_affinity": lambda _: "ClientIP",
    "ip_family_policy": lambda _: "SingleStack",
    "ip_families": lambda _: ["IPv4"],
    "access_modes": lambda _: ["ReadWriteOnce"],
    "enabled|create|read_only": lambda _: True,
}
"""Samples for names whose shape differs between charts, so that the sample may be wrong."""


def marker_of(path: Path) -> str:
    """Return the marker that a value's samples contain. Each path gets a different one."""
    return f"sample-{crc32('.'.join(path).encode()) % 16**5:05x}"


def is_kubernetes_field(path: Path) -> bool:
    """Return whether a value is named after a field of Kubernetes, such as `tolerations`."""
    return _by_name(_KUBERNETES_FIELDS, path, "") is not None


def samples(path: Path, default: Any, usage: Usage, schema: Schema) -> Iterator[ValueChange]:
    """Yield samples for an empty value, the best first. The schema may still refuse them."""
    marker = marker_of(path)
    uses, keys = usage.uses.get(path, set()), usage.keys_of(path)
    reads_items = bool(usage.keys_of((*path, ITEM)))

    standard = (
        marker if _ACCOUNT.search(".".join(path)) else _by_name(_KUBERNETES_FIELDS, path, marker)
    )
    fits_default = default is None or type(standard) is type(default)
    is_iterated = bool(uses & {RANGED, RANGED_BY_KEY})
    is_whole = not keys or (keys == [ITEM] and not reads_items)
    if standard and fits_default and is_whole and not (is_iterated and isinstance(standard, list)):
        is_certain = default is not None or isinstance(standard, str) or "toYaml" in uses
        yield ValueChange.to(path, standard, Kind.SAMPLE if is_certain else Kind.GUESS)

    # `toString` prints a missing name as <nil>. Other functions fail, which would skip the block.
    is_ingress_tls = set(usage.keys_of((*path, ITEM))) == {"hosts", "secretName"}
    if is_ingress_tls and "toString" in usage.uses.get((*path, ITEM, "secretName"), ()):
        yield ValueChange.to(path, _ingress_tls(marker), Kind.SAMPLE)

    node = node_at(schema, path)
    guesses = _by_usage(path, default, usage, marker), _by_schema(schema, node, path, marker)
    yield from (ValueChange.to(path, guess, Kind.GUESS) for guess in guesses if guess)


def _by_name(table: _Table, path: Path, marker: str) -> Any:
    name = re.sub(r"(?<=[a-z0-9])(?=[A-Z])|-", "_", path[-1]).lower()
    # In `ruleLabels.kubernetesResources`, the key only says what the labels are for.
    is_label = len(path) > 1 and _LABELS.search(path[-2]) and not _LABELS.search(name)
    if is_label and table is _KUBERNETES_FIELDS:
        return None

    for ending, make in table.items():
        if re.search(rf"(?:^|_)(?:{ending})$", name):
            return make(marker)
    return None


def _by_usage(path: Path, default: Any, usage: Usage, marker: str, depth: int = 0) -> Any:
    """Guess a sample from what the templates do with a value. Return None for no sample."""
    uses = usage.uses.get(path, set())
    keys = [key for key in usage.keys_of(path) if key != ITEM]
    if depth > _MAX_DEPTH:
        return None
    if uses & {RANGED, RANGED_BY_KEY}:
        return _items(path, default, usage, marker, depth)
    if keys and ITEM in path:
        found = {key: _by_usage((*path, key), None, usage, marker, depth + 1) for key in keys}
        return {key: value for key, value in found.items() if value}
    if keys and isinstance(default, dict | None):
        return None  # Each key gets a sample of its own.

    if literals := usage.literals.get(path):
        return literals[0]
    named = _by_name(_GUESSES, path, marker) or _by_name(_KUBERNETES_FIELDS, path, marker)
    is_number = default == "" and isinstance(named, int)
    if named and (default is None or type(named) is type(default) or is_number):
        return named
    if default == "" and isinstance(named, dict | list):  # some charts take YAML as a string
        return yamlio.dump(named).strip()
    return _plain(default, uses, marker)


def _items(path: Path, default: Any, usage: Usage, marker: str, depth: int) -> Any:
    """Return a map or list with two items, so that a missing separator shows in the output."""
    markers = (f"{marker}-a", f"{marker}-b")
    items = [_by_usage((*path, ITEM), None, usage, each, depth + 1) or each for each in markers]

    is_by_key = RANGED_BY_KEY in usage.uses[path] and not isinstance(default, list)
    if is_by_key or isinstance(default, dict):
        return dict(zip(markers, items, strict=True))
    if "toYaml" in usage.uses.get((*path, ITEM), ()) or path[-1].startswith("extra"):
        named = _by_name(_GUESSES, path, marker) or _by_name(_KUBERNETES_FIELDS, path, marker)
        if isinstance(named, list) and not usage.keys_of((*path, ITEM)):
            return named
    return items


def _plain(default: Any, uses: set[str], marker: str) -> Any:
    if "tpl" in uses and default in ("", None):
        return marker + "-{{ 1 }}"  # The output shows whether `tpl` evaluated it.
    if default == "":
        return marker
    if default == [] or (default is None and uses & _LIST_FUNCTIONS):
        return [marker]
    if default == {} or any(map(_MAP_FUNCTIONS.fullmatch, uses)):
        return {marker: "one"}
    if uses & _NUMBER_FUNCTIONS:
        return 2
    return True if uses == {TESTED} else marker


def _by_schema(schema: Schema, node: Schema, path: Path, marker: str, depth: int = 0) -> Any:
    node = resolve(schema, node)
    if depth > _MAX_DEPTH:
        return None
    for keyword in ("examples", "enum"):
        if isinstance(node.get(keyword), list) and any(node[keyword]):
            return next(filter(None, node[keyword]))

    def inner(child: Any, key: str) -> Any:
        return _by_schema(schema, fields(child), (*path, key), marker, depth + 1)

    options = node.get("anyOf") or node.get("oneOf")
    if isinstance(options, list) and "type" not in node:
        return next(filter(None, (inner(option, path[-1]) for option in options)), None)

    types = node["type"] if isinstance(node.get("type"), list) else [node.get("type")]
    if "array" in types:
        return [inner(node.get("items"), ITEM) or marker]
    if "object" in types:
        properties, required = fields(node, "properties"), node.get("required")
        keys = [*map(str, required)] if isinstance(required, list) else [*properties][:1]
        others = {marker: inner(node.get("additionalProperties"), ITEM) or "one"}
        return {key: inner(properties.get(key), key) or marker for key in keys} or others

    named = _by_name(_GUESSES, path, marker)
    if "integer" in types or "number" in types:
        return named if type(named) is int else node.get("minimum") or 2
    if "string" in types:
        return named if isinstance(named, str) else marker
    return "boolean" in types
