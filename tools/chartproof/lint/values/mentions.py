"""Which values a chart's templates mention, read from their source."""

import re
from collections.abc import Iterator
from dataclasses import dataclass
from typing import Any

from chartproof import yamlio
from chartproof.chart.chart import Chart
from chartproof.chart.helm.kube_version import fits
from chartproof.chart.templates.lexer import actions
from chartproof.paths import FieldPath, dig, each

_SHARED_WITH_SUBCHARTS = ("global", "tags")

_SUBCHART_VALUES = re.compile(r"\.Subcharts\.(\w+)\.Values")
_SUBCHART_INCLUDE = re.compile(r'"[^"\s]+" +(?:\(index +)?[$\w.]*\.Subcharts\b')
_ALIAS = re.compile(r"(\$\w+)\s*:?=\s*[$\w.]*\.Values\s*-?\}\}")
_WITH_VALUES = re.compile(r"\bwith\s+[$\w.]*\.Values\s*-?\}\}")
_INDEX = re.compile(r'\b(?:index|get|hasKey)\s+[$\w.]*(\.Values[\w.]*(?:\s+"[^"]+")+)')
_NAME = re.compile(r"\.Values\.([\w./-]+)")
_FIELDS = re.compile(r"(?<![\w.$])(?!\$?\.Values\.)[\w$]*((?:\.\w+)+)")
_QUOTED = re.compile(r'(?=["`]([\w./-]+)["`])')
_COMMENT_LINE = re.compile(r"^[ \t]*#.*", re.MULTILINE)
_SERIALIZED = (
    re.compile(r"\bto[A-Z]\w+ [$\w.]*\.Values\.([\w.]+)"),
    re.compile(r"(?:\{\{-?|\() *[$\w.]*\.Values\.([\w.]+) *\| *to[A-Z]\w+"),
    re.compile(r"\bwith [$\w.]*\.Values\.([\w.]+) *-?\}\}\n.*\bto[A-Z]\w+ \.(?!\w)"),
)


@dataclass(frozen=True)
class _ChartMentions:
    """The value paths and keys that appear in the templates of one chart or subchart."""

    names: set[str]
    """The dotted paths that templates name: `a.b` for `.Values.a.b`."""
    parents: set[str]
    """The maps that contain those paths: `a` for `.Values.a.b`."""
    keys: set[str]
    """Words that may be the key of a value: `b` in `$item.b`, and quoted strings such as `"b"`."""
    copied: set[str]
    """The maps that are read with all their keys, as by `toYaml`."""


class Mentions:
    """The values that the templates of a chart and its subcharts mention.

    `folders` maps the path of each chart's values to that chart's folder. The path is `()` for the
    chart itself, and `("db",)` for a subchart named db.
    """

    def __init__(self, chart: Chart) -> None:
        self.folders = dict(_folders(chart, chart.name))
        self._by_folder = {
            folder: _read_mentions(chart, folder) for folder in {*self.folders.values()}
        }

    def has_value(self, path: FieldPath) -> bool:
        """Return whether a template mentions the value at `path`, or anything inside it.

        A template that names a map around the value counts too, if it copies the whole map or if
        the value's key appears somewhere in the chart's templates.
        """
        if path == ("enabled",) or path[0] == "exports":  # A parent chart reads these.
            return True
        if path == ("global",) or path in self.folders:  # Helm passes these to subcharts.
            return True

        for local, mentioned in self._scopes(path):
            if _dotted(local) in mentioned.names or _dotted(local) in mentioned.parents:
                return True
            # A helper may look a value up by its quoted path, such as "auth.password".
            if len(local) > 1 and _dotted(local) in mentioned.keys:
                return True

            for depth in _named_depths(local, mentioned):
                if _dotted(local[:depth]) in mentioned.copied:
                    return True
                # Look for the key alone, and for the rest of the path under `.Values`, because a
                # template may merge the map into the top-level values.
                if str(local[-1]) in mentioned.keys or _dotted(local[depth:]) in mentioned.names:
                    return True
        return False

    def has_parent(self, path: FieldPath) -> bool:
        """Return whether a template names a map around `path`, as `.Values.a` is around `a.b`."""
        return any(_named_depths(local, mentioned) for local, mentioned in self._scopes(path))

    def paths(self) -> Iterator[FieldPath]:
        """Yield the values that templates name, and the maps around them."""
        for prefix, folder in self.folders.items():
            for name in self._by_folder[folder].names | self._by_folder[folder].parents:
                path = tuple(name.split("."))
                yield path if path[0] in _SHARED_WITH_SUBCHARTS else (*prefix, *path)

    def _scopes(self, path: FieldPath) -> Iterator[tuple[FieldPath, _ChartMentions]]:
        """For each chart that receives a value, yield the path there and that chart's mentions."""
        for prefix, folder in self.folders.items():
            for depth, key in enumerate(path):
                is_passed_on = depth == len(prefix) or key in _SHARED_WITH_SUBCHARTS
                if is_passed_on and path[:depth] == prefix[:depth]:
                    yield path[depth:], self._by_folder[folder]


def _folders(chart: Chart, folder: str, prefix: FieldPath = ()) -> Iterator[tuple[FieldPath, str]]:
    yield prefix, folder

    pattern = re.compile(rf"{re.escape(folder)}/charts/[^/]+/Chart\.yaml")
    for file in filter(pattern.fullmatch, chart.files):
        subchart = yamlio.load(chart.files[file])
        keys = [
            key
            for key, entry in _dependencies(chart, folder)
            if entry.get("name") == subchart["name"]
            and fits(entry.get("version"), subchart["version"])
        ]
        for key in keys or [subchart["name"]]:
            yield from _folders(chart, file.removesuffix("/Chart.yaml"), (*prefix, key))


def _dependencies(chart: Chart, folder: str) -> Iterator[tuple[str, dict[str, Any]]]:
    """Yield a chart's dependencies, each with its key in the values."""
    for name in ("Chart.yaml", "requirements.yaml"):
        metadata = yamlio.load(chart.files.get(f"{folder}/{name}", ""))
        for _, entry in each(metadata, "dependencies"):
            yield str(entry.get("alias") or entry.get("name")), entry


def _read_by_helm(chart: Chart, folder: str) -> Iterator[str]:
    """Yield the values that Helm itself reads: dependencies' conditions, tags and imports."""
    for key, dependency in _dependencies(chart, folder):
        yield from re.findall(r"[^,\s]+", str(dependency.get("condition", "")))
        yield from (f"tags.{tag}" for tag in dependency.get("tags") or ())
        for entry in dependency.get("import-values") or ():
            child = dig(entry, "child") or f"exports.{entry}"
            yield f"{key}.{child}"


def _sources(chart: Chart, folder: str) -> Iterator[str]:
    """Yield a chart's own templates, and the values and files that `tpl` may run."""
    for name, text in chart.files.items():
        if not name.startswith(f"{folder}/") or name.startswith(f"{folder}/charts/"):
            continue
        if name in chart.templates:
            yield text
        elif ".Values" in text and not name.endswith((".md", ".gotmpl", ".json")):
            text = _COMMENT_LINE.sub("", text)
            # Drop each subchart's block of values: `.Values` in there means the subchart's values.
            for key, _ in _dependencies(chart, folder):
                text = re.sub(rf"^{re.escape(key)}:.*(?:\n+ .*)*", "", text, flags=re.MULTILINE)
            yield text


def _code(source: str) -> str:
    """Return a template's actions, followed by a copy that spells out indirect reads of values.

    In the copy, `$values.a`, `.a` inside `with .Values`, and `index .Values "a"` become
    `.Values.a`.
    """
    code = "\n".join(action.text for action in actions(source))
    code = _SUBCHART_VALUES.sub(r".Values.\1", code)

    text = code
    for alias in _ALIAS.findall(text):
        text = re.sub(rf"{re.escape(alias)}\b", ".Values", text)
    if _WITH_VALUES.search(code):
        text = re.sub(r"(?<![\w$)])\.(?=\w)(?!Values\b)", ".Values.", text)
    text = _INDEX.sub(lambda found: ".".join(found[1].replace('"', "").split()), text)
    return "\n".join(dict.fromkeys([code, text]))


def _read_mentions(chart: Chart, folder: str) -> _ChartMentions:
    own = "\n".join(map(_code, _sources(chart, folder)))
    # A chart can include another chart's named templates, which then read the caller's values.
    included = chart.includes.definitions(_SUBCHART_INCLUDE.sub("", own))
    code = "\n".join([own, *(_code(body) for _, body in included)])

    copied = {name for pattern in _SERIALIZED for name in pattern.findall(code)}
    copied.update(_read_by_helm(chart, folder))
    names = {*_NAME.findall(code), *copied}
    parents = {name[: dot.start()] for name in names for dot in re.finditer(r"\.", name)}

    keys = set(_QUOTED.findall(code))
    for chain in set(_FIELDS.findall(code)):
        keys.update(chain.split(".")[1:])
    return _ChartMentions(names, parents, keys, copied)


def _named_depths(path: FieldPath, mentioned: _ChartMentions) -> list[int]:
    """Return the length of each prefix of `path` that a template names, except the whole path."""
    return [depth for depth in range(1, len(path)) if _dotted(path[:depth]) in mentioned.names]


def _dotted(path: FieldPath) -> str:
    return ".".join(map(str, path))
