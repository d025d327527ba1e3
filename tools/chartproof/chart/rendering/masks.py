"""Masking fields, so that no snapshot or report shows them."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from fnmatch import fnmatchcase
from typing import Any

from chartproof.chart.config.cases import Case, Mask
from chartproof.chart.rendering.manifest import Manifest
from chartproof.paths import leaves, name_of, parse_pointer

MASKED = "<masked>"
"""The placeholder for a masked value."""

NAME = "/metadata/name"
_SECRET_VALUES = Mask("Secret/*", ("/data/*", "/stringData/*"))


def with_secrets_masked(case: Case, *, always: bool = False) -> Case:
    """Mask the values of Secrets if the case is an environment, whose passwords may be real."""
    is_masked = always or case.is_environment
    return replace(case, masks=(*case.masks, _SECRET_VALUES)) if is_masked else case


def covers(mask: Mask, manifest: Manifest) -> bool:
    """Return whether a mask applies to an object."""
    names = {manifest.name, manifest.short_name}
    return any(fnmatchcase(f"{manifest.kind}/{name}", mask.object) for name in names)


def masked(manifest: Manifest, masks: Sequence[Mask]) -> Mapping[str, Any]:
    """Return an object's body with masked fields replaced, without modifying the original."""
    body: Mapping[str, Any] = manifest.body
    for _, pointer in _pointers_for(manifest, masks):
        body = _mask_at(body, parse_pointer(pointer))
    return body


def masked_values(manifest: Manifest, masks: Sequence[Mask]) -> Iterator[Any]:
    """Yield the strings, numbers and other leaves that masks hide in an object."""
    for _, pointer in _pointers_for(manifest, masks):
        yield from _leaves_at(manifest.body, parse_pointer(pointer))


def _leaves_at(body: Any, tokens: tuple[str, ...]) -> Iterator[Any]:
    if not tokens:
        yield from (value for _, value in leaves(body))
        return
    for step in _matching_steps(body, tokens[0]):
        yield from _leaves_at(body[step], tokens[1:])


def matching_paths(manifest: Manifest, masks: Sequence[Mask]) -> Iterator[tuple[Mask, str]]:
    """Yield each path that hides something in an object, with its mask."""
    for mask, pointer in _pointers_for(manifest, masks):
        if _mask_at(manifest.body, parse_pointer(pointer)) != manifest.body:
            yield mask, pointer


def _pointers_for(manifest: Manifest, masks: Sequence[Mask]) -> Iterator[tuple[Mask, str]]:
    """Yield each JSON pointer of the masks that apply to an object, with its mask."""
    for mask in masks:
        if covers(mask, manifest):
            for pointer in mask.paths:
                yield mask, pointer


def _mask_at(body: Any, tokens: tuple[str, ...]) -> Any:
    """Copy `body`, masking the values at a parsed JSON pointer."""
    if not tokens:
        return MASKED

    steps = list(_matching_steps(body, tokens[0]))
    if not steps:
        return body

    changed = body.copy()
    for step in steps:
        changed[step] = _mask_at(body[step], tokens[1:])
    return changed


def _matching_steps(body: Any, token: str) -> Iterator[Any]:
    """Yield the keys or indices of `body` that match a token. An item also matches by name."""
    if isinstance(body, dict):
        yield from (key for key in body if token in ("*", str(key)))
    elif isinstance(body, list):
        for index, item in enumerate(body):
            if token in ("*", str(index), name_of(item)):
                yield index
