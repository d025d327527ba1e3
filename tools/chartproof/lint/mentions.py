"""Which values a chart's templates mention, read from their source."""

import re
from collections.abc import Iterable, Iterator
from dataclasses import dataclass, field

from chartproof.chart.chart import Chart
from chartproof.chart.templates.lexer import actions
from chartproof.paths import FieldPath, each

_ALIAS = re.compile(r"(\$\w+)\s*:?=\s*[$\w.]*\.Values\s*-?\}\}")
_WITH_VALUES = re.compile(r"\bwith\s+[$\w.]*\.Values\s*-?\}\}")
_INDEX = re.compile(r'\b(?:index|get)\s+[$\w.]*(\.Values[\w.]*(?:\s+"[^"]+")+)')
_NAME = re.compile(r"\.Values\.([\w./-]+)")
_FIELDS = re.compile(r"(?<![\w.$])(?!\$?\.Values\.)[\w$]*((?:\.\w+)+)")
_QUOTED = re.compile(r'(?=["`]([\w./-]+)["`])')
_COMMENT_LINE = re.compile(r"^[ \t]*#.*", re.MULTILINE)


@dataclass
class _Words:
    """What some templates mention."""

    names: set[str] = field(default_factory=set)
    """`a.b` for `.Values.a.b`."""
    parents: set[str] = field(default_factory=set)
    """`a` for `.Values.a.b`."""
    keys: set[str] = field(default_factory=set)
    """Fields of variables, and strings."""


class Mentions:
    """The values that a chart and its subcharts mention."""

    def __init__(self, chart: Chart) -> None:
        self._chart = chart
        self._code = dict(_code_by_file(chart))
        self._conditions = set(_conditions(chart))
        self._words: dict[str, _Words] = {}
        self._subcharts: dict[tuple[str, str], str] = {}

    def has_value(self, path: FieldPath) -> bool:
        """Return whether a template names a value or a part of it, or its key and a parent."""
        if _dotted(path) in self._conditions:
            return True

        for local, words in self._scopes(path):
            if _dotted(local) in words.names or _dotted(local) in words.parents:
                return True

            for depth in _named_depths(local, words):
                # The map may be merged into the top-level values.
                if str(local[-1]) in words.keys or _dotted(local[depth:]) in words.names:
                    return True
        return False

    def has_parent(self, path: FieldPath) -> bool:
        """Return whether a template takes a whole map that contains a value."""
        return any(_named_depths(local, words) for local, words in self._scopes(path))

    def keys_in(self, parent: FieldPath) -> set[str]:
        """Return the keys of a map that templates name."""
        keys = set()
        for local, words in self._scopes((*parent, "")):
            prefix = _dotted(local)
            below = (name.removeprefix(prefix) for name in words.names if name.startswith(prefix))
            keys |= {name.partition(".")[0] for name in below}
        return keys

    def _scopes(self, path: FieldPath) -> Iterator[tuple[FieldPath, _Words]]:
        """Yield a path as the chart sees it, and as each subchart on it does, with their words."""
        folder = self._chart.name
        while path:
            if folder not in self._words:
                inside = (
                    code for name, code in self._code.items() if name.startswith(f"{folder}/")
                )
                self._words[folder] = _read_words(inside)
            yield path, self._words[folder]

            folder = self._subchart_folder(folder, str(path[0]))
            path = path[1:] if folder else ()

    def _subchart_folder(self, folder: str, key: str) -> str:
        """Return the folder of the subchart whose values are under `key`, if there is one."""
        if (folder, key) not in self._subcharts:
            file = self._chart.stored(f"{folder}/charts/{key}/Chart.yaml")
            is_chart = file in self._chart.files
            self._subcharts[folder, key] = file.removesuffix("/Chart.yaml") if is_chart else ""
        return self._subcharts[folder, key]


def _conditions(chart: Chart) -> Iterator[str]:
    """Yield the values that Helm itself reads, to switch subcharts."""
    yield "enabled"  # by convention, a parent's condition for this chart
    for _, dependency in each(chart.metadata, "dependencies"):
        yield from str(dependency.get("condition", "")).replace(" ", "").split(",")
        yield from (f"tags.{tag}" for tag in dependency.get("tags") or ())


def _code_by_file(chart: Chart) -> Iterator[tuple[str, str]]:
    """Yield the actions of the templates, and of values and files that `tpl` may run."""
    for name, text in chart.files.items():
        if name not in chart.templates:
            if ".Values" not in text or name.endswith((".md", ".gotmpl", ".json")):
                continue
            text = _COMMENT_LINE.sub("", text)
        yield name, _with_full_paths("\n".join(action.text for action in actions(text)))


def _with_full_paths(code: str) -> str:
    """Append a copy that has `.Values.a` for what is read through a variable, `with` or `index`."""
    text = code
    for alias in _ALIAS.findall(text):
        text = re.sub(rf"{re.escape(alias)}\b", ".Values", text)
    if _WITH_VALUES.search(code):
        text = re.sub(r"(?<![\w$)])\.(?=\w)(?!Values\b)", ".Values.", text)
    text = _INDEX.sub(lambda found: ".".join(found[1].replace('"', "").split()), text)
    return "\n".join(dict.fromkeys([code, text]))


def _read_words(sources: Iterable[str]) -> _Words:
    code = "\n".join(sources)
    words = _Words(names=set(_NAME.findall(code)), keys=set(_QUOTED.findall(code)))
    for name in words.names:
        words.parents |= {name[: dot.start()] for dot in re.finditer(r"\.", name)}
    for chain in set(_FIELDS.findall(code)):
        words.keys.update(chain.split(".")[1:])
    return words


def _named_depths(path: FieldPath, words: _Words) -> list[int]:
    return [depth for depth in range(1, len(path)) if _dotted(path[:depth]) in words.names]


def _dotted(path: FieldPath) -> str:
    return ".".join(map(str, path))
