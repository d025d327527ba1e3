"""Which templates can influence each other, estimated from their source.

A search that asks about a few templates of a large chart can skip the others. The estimate errs on
the side of keeping a template. But a skipped template may crash with values that the kept ones
accept, so callers must confirm their results with the whole chart.
"""

import re
from collections.abc import Iterable, Mapping
from functools import cache
from typing import NamedTuple

from chartproof.chart.templates.includes import Includes, is_partial
from chartproof.chart.templates.lexer import STRING, actions

_WORD = re.compile(r"(?<![\w.$])[a-z]\w*")
_WRITING = {"set", "unset", "merge", "mergeOverwrite", "mustMerge", "mustMergeOverwrite"}
"""Even `merge (dict) $a $b` writes to the maps inside `$a`, which may be a part of `.Values`."""
_KEPT_FOR = {*_WRITING, "fail", "required", "define"}
"""A template with one of these words can matter to templates that never name it."""
_PLAIN_INCLUDE = re.compile(
    r'\b(?:include|template)\s+(?:""|\(\s*print\s+[$\w.]*\.Template\.BasePath\s+""\s*\))'
)
"""Matches an include whose string names its target, in an action whose strings were emptied."""


class _Code(NamedTuple):
    """The functions and keywords of some source, and the files whose code it runs."""

    words: set[str]
    files: set[str]


class Influence:
    """How a chart's templates depend on each other. `texts` are all that `tpl` may evaluate."""

    def __init__(
        self, templates: Mapping[str, str], includes: Includes, texts: Iterable[str]
    ) -> None:
        self._templates, self._includes = templates, includes
        self._for_tpl = {text for text in texts if "{{" in text}
        self._read_cached = cache(self._read)
        self._code = {name: self._code_of(name) for name in templates if not is_partial(name)}

    def affected_by(self, changed: set[str]) -> set[str]:
        """Return the templates whose output may depend on the `changed` files."""
        affected = {name for name, code in self._code.items() if code.files & changed}

        # All templates share one `.Values`, so each may see what another has written.
        has_writer = any(self._code[name].words & _WRITING for name in affected)
        return {*self._code} if has_writer else affected

    def skippable(self, wanted: set[str]) -> set[str]:
        """Return the templates that neither refuse values, nor matter to the `wanted` ones."""
        kept = [it for name, it in self._code.items() if name in wanted or it.words & _KEPT_FOR]
        return self._code.keys() - {file for code in kept for file in code.files}

    def _code_of(self, template: str) -> _Code:
        """Read a template, and all the source that it may run."""
        code = _Code(set(), {template})
        pending, seen = {self._templates[template]}, set()
        while pending:
            seen.add(source := pending.pop())
            (words, files), further = self._read_cached(source)
            code.words.update(words)
            code.files.update(files)
            pending |= further - seen

        if code.words & {"include", "block"}:  # A computed name may stand for any file.
            return _Code(code.words | _WRITING, {*self._templates})
        return code

    def _read(self, source: str) -> tuple[_Code, set[str]]:
        """Return the code of one source without its plain includes, and the source that it runs."""
        words: set[str] = set()
        runs = self._includes.definitions(source)
        for_tpl = set()
        for action in actions(source):
            strings = [string[1:-1] for string in re.findall(STRING, action.text)]
            for_tpl |= {string.replace('\\"', '"') for string in strings if "{{" in string}

            rest, count = _PLAIN_INCLUDE.subn("", re.sub(STRING, '""', action.text))
            words.update(_WORD.findall(rest))
            if count:
                names = tuple(f"/{string.rpartition('/')[2]}" for string in strings)
                runs += [file for file in self._templates.items() if file[0].endswith(names)]

        if "tpl" in words:
            for_tpl |= self._for_tpl
        return _Code(words, {file for file, _ in runs}), {*for_tpl, *(text for _, text in runs)}
