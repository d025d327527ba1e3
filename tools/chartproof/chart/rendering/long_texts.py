"""Keeping the long, fixed texts of templates out of Helm, which would copy them in every render.

Some charts have megabytes of CRDs in their templates. We give Helm a short token for each such
text, and put the text back into the output.
"""

import json
import re
from collections.abc import Callable
from functools import lru_cache
from typing import NamedTuple

from chartproof.chart.helm.archive import pack_files, unpack_files
from chartproof.chart.helm.helm_sdk import Rendered, TemplateFailedError
from chartproof.chart.templates.lexer import actions

LARGE_ARCHIVE = 1_000_000
"""With fewer bytes, rewriting an archive can cost more than it saves."""
_LONG_TEXT = 10_000
_TEMPLATE = re.compile(r"[^/]+(?:/charts/[^/]+)*(?P<file>/templates/.+)")
_TOKEN = re.compile(r"chartproof-long-text-(\d+);")
# Another template may include this one and transform its output, so only this one gets the token.
_STAND_IN = (
    "{{ if hasSuffix %(file)s (toString ($.Template).Name) }}chartproof-long-text-%(number)d;"
    "{{ else }}{{ fail %(file)s }}{{ end }}"
)


class _Shortened(NamedTuple):
    """An archive with tokens, the text of each token, and the files that have any."""

    archive: bytes
    texts: tuple[str, ...]
    files: tuple[str, ...]

    def restore(self, template: str, output: str) -> str:
        """Put the texts back into a template's output."""
        if not template.endswith(self.files):
            return output
        return _TOKEN.sub(lambda token: self.texts[int(token[1])], output)


def render_shortened(archive: bytes, render: Callable[[bytes], Rendered]) -> Rendered:
    """Return `render(archive)`, but spare Helm the long texts of a large archive."""
    short = _shorten(archive) if len(archive) > LARGE_ARCHIVE else None
    if short is None:
        return render(archive)

    try:
        rendered = render(short.archive)
    except TemplateFailedError as error:
        if not any(file in str(error) for file in short.files):
            raise
        return render(archive)  # The error has the wrong line, or a stand-in has caused it.

    files = {name: short.restore(name, output) for name, output in rendered.files.items()}
    return Rendered(files, rendered.crds)


@lru_cache(maxsize=8)
def _shorten(archive: bytes) -> _Shortened | None:
    """Replace the long texts with tokens. Return None if there are none."""
    contents = dict(unpack_files(archive))
    texts: list[str] = []
    files = []
    for name, content in contents.items():
        template = _TEMPLATE.fullmatch(name)
        if not (template and len(content) > _LONG_TEXT and (spans := _long_texts(content))):
            continue

        file, source = template["file"], content.decode()
        for start, end in reversed(spans):
            stand_in = _STAND_IN % {
                "file": json.dumps(file, ensure_ascii=False),
                "number": len(texts),
            }
            texts.append(source[start:end])
            source = source[:start] + stand_in + source[end:]
        contents[name] = source.encode()
        files.append(file)

    return _Shortened(pack_files(contents.items()), tuple(texts), tuple(files)) if texts else None


@lru_cache(maxsize=256)
def _long_texts(content: bytes) -> list[tuple[int, int]]:
    """Return the start and end of each long text that Helm would print as it is."""
    source = content.decode(errors="replace")
    found = [*actions(source)]
    has_definitions = any(action.word in ("define", "block") for action in found)
    if has_definitions or source.encode() != content or "<no value>" in source:
        return []

    starts = [0, *(action.end for action in found)]
    ends = [*(action.start for action in found), len(source)]
    # Leave the first and the last line to Helm, because an action may trim their whitespace.
    inner = re.compile(r"\s*\S.*\n((?s:.*)\n).*\S")
    matches = (
        inner.match(source, start, end)
        for start, end in zip(starts, ends, strict=True)
        if end - start > _LONG_TEXT and "{{" not in source[start:end]
    )
    return [match.span(1) for match in matches if match]
