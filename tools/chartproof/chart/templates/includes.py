"""Which partials a template may include, estimated from its source.

Any string literal that matches a definition's name counts as an include, as do prefixes and
`printf` patterns. A definition extends to the next one in its file.
"""

import re
from collections.abc import Iterable, Iterator, Mapping
from functools import cache

from chartproof.chart.templates.lexer import DEFINE, STRING, actions


def is_partial(file: str) -> bool:
    """Return whether Helm only reads a file's definitions, and doesn't render the file."""
    return file.rpartition("/")[2].startswith("_")


class Includes:
    """The include graph of a chart's templates, given as source by file name."""

    def __init__(self, templates: Mapping[str, str]) -> None:
        self._templates = templates
        self._definitions: dict[str, list[tuple[str, str]]] = {}
        self.partials = cache(self._find_partials)
        self._names_in = cache(self._find_names)
        for file, text in templates.items():
            _, *parts = DEFINE.split(text)
            for name, body in zip(parts[::2], parts[1::2], strict=True):
                self._definitions.setdefault(name, []).append((file, body))

    def _find_partials(self, template: str) -> set[str]:
        """Return the files such as `_helpers.tpl` that a template may include, at any depth."""
        definitions = self.definitions(self._templates.get(template, ""))
        return {file for file, _ in definitions if is_partial(file)}

    def definitions(self, source: str) -> list[tuple[str, str]]:
        """Return the file and body of each definition that `source` may include, at any depth."""
        reached: set[str] = set()
        pending = [source]
        while pending:
            for name in self._names_in(pending.pop()) - reached:
                reached.add(name)
                pending += [body for _, body in self._definitions[name]]
        return [definition for name in reached for definition in self._definitions[name]]

    def named(self, expressions: Iterable[str]) -> list[tuple[str, str]]:
        """Return the file and name of each definition that `expressions` may include directly."""
        names = self._included_names(expressions)
        return [(file, name) for name in names for file, _ in self._definitions[name]]

    def _find_names(self, source: str) -> set[str]:
        return set(self._included_names(action.rest for action in actions(source)))

    def _included_names(self, expressions: Iterable[str]) -> Iterator[str]:
        literals = (literal for text in expressions for literal in re.findall(STRING, text))
        for name in {literal[1:-1] for literal in literals}:
            if name in self._definitions:
                yield name
                continue

            is_prefix = name.endswith((".", "-", "_", "/"))
            fixed_parts = re.split("%[a-z]", f"{name}%s" if is_prefix else name)
            if len(fixed_parts) > 1 and any(map(str.isalpha, "".join(fixed_parts))):
                pattern = re.compile(".*".join(map(re.escape, fixed_parts)))
                yield from filter(pattern.fullmatch, self._definitions)
