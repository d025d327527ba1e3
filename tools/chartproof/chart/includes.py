"""Which partials a template may include, estimated from its source.

Any string literal that matches a definition's name counts as an include, as do prefixes and
`printf` patterns. A definition extends to the next one in its file.
"""

import re
from collections.abc import Iterator, Mapping

from chartproof.chart.template import DEFINE, STRING, actions


class Includes:
    """The include graph of a chart's templates, given as source by file name."""

    def __init__(self, templates: Mapping[str, str]) -> None:
        self._templates = templates
        self._definitions: dict[str, list[tuple[str, str]]] = {}
        self._partials: dict[str, set[str]] = {}
        for file, text in templates.items():
            _, *parts = DEFINE.split(text)
            for name, body in zip(parts[::2], parts[1::2], strict=True):
                self._definitions.setdefault(name, []).append((file, body))

    def partials(self, template: str) -> set[str]:
        """Return the files such as `_helpers.tpl` that a template may include, at any depth."""
        if template not in self._partials:
            reached, pending = set[str](), [self._templates.get(template, "")]
            while pending:
                for name in set(self._included(pending.pop())) - reached:
                    reached.add(name)
                    pending += [body for _, body in self._definitions[name]]
            files = {file for name in reached for file, _ in self._definitions[name]}
            self._partials[template] = {it for it in files if it.rpartition("/")[2][0] == "_"}
        return self._partials[template]

    def _included(self, text: str) -> Iterator[str]:
        for name in {it[1:-1] for one in actions(text) for it in re.findall(STRING, one.rest)}:
            fixed = re.split("%[a-z]", f"{name}%s" if name.endswith(tuple(".-_/")) else name)
            if name in self._definitions:
                yield name
            elif len(fixed) > 1 and any(map(str.isalpha, "".join(fixed))):
                pattern = re.compile(".*".join(map(re.escape, fixed)))
                yield from filter(pattern.fullmatch, self._definitions)
