"""Loading and merging values in Helm's order: files, then `--set` expressions.

Numbers in files reach templates as floats, so 1000000 prints as 1e+06 without `| int`. Numbers from
`--set` are integers.
"""

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any, NamedTuple

from chartproof import yamlio
from chartproof.chart.helm import helm_sdk
from chartproof.errors import InputError
from chartproof.files import MAX_HANDWRITTEN_MIB
from chartproof.files import read as read_bytes
from chartproof.paths import FieldPath

_ASSIGNMENT = re.compile(
    r"(?P<path>(?:\\.|[^\\=])*)=(?P<value>\{(?:\\.|[^\\}])*\}|(?:\\.|[^\\,])*),?", re.DOTALL
)
_TEXT_AFTER_SEPARATOR = re.compile(r"^---[ \t]*([^\s#])", re.MULTILINE)
_STEP = re.compile(r"\[(?P<index>\d+)\]|\.?(?P<key>(?:\\.|[^\\.\[])+)", re.DOTALL)


class SetString(NamedTuple):
    """A `--set-string` expression."""

    expression: str


class SetFile(NamedTuple):
    """The key path and file content of a `--set-file` option."""

    path: str
    text: str


Override = str | SetString | SetFile
"""A command-line override. A plain string is a `--set` expression."""


def parse_overrides(
    sets: Iterable[str] | None, strings: Iterable[str] | None, files: Iterable[str] | None
) -> tuple[Override, ...]:
    """Return overrides in Helm's order of precedence. Raises InputError for unreadable files."""
    return (
        *(sets or ()),
        *map(SetString, strings or ()),
        *(text for expression in files or () for text in _read_set_files(expression)),
    )


def _read_set_files(expression: str) -> Iterator[SetFile]:
    """Read the files that a `--set-file` expression names."""
    try:
        helm_sdk.parse_set_string(expression)
    except helm_sdk.SdkError as error:
        raise InputError(f"--set-file {expression}: {error}") from error

    for match in _ASSIGNMENT.finditer(expression):
        file = Path(match["value"])
        try:
            text = read_bytes(file, MAX_HANDWRITTEN_MIB).decode()  # Helm passes it on unchanged.
        except UnicodeDecodeError as error:
            raise InputError(f"{file}: {yamlio.NOT_UTF8}") from error
        yield SetFile(match["path"], text)


def load_values(
    files: Sequence[Path] = (),
    sets: Sequence[Override] = (),
    inline: Mapping[str, Any] | None = None,
) -> dict[str, Any]:
    """Merge values files, `inline` values and `--set` expressions. Later ones win.

    Raises InputError.

    Example:
        >>> load_values([Path("shop/ci/large-values.yaml")], ["image.tag=v2"])
        {'replicaCount': 5, 'image': {'tag': 'v2'}}
    """
    values = merge({}, *map(read, files), inline or {})
    for expression in sets:
        values = set_values(values, expression)
    return values


def merge(base: Mapping[str, Any], *overrides: Mapping[str, Any]) -> dict[str, Any]:
    """Merge each override into a copy of `base`. Keep nulls, which make Helm delete a default.

    Each map is copied at most once, however many of the overrides change it.

    Example:
        >>> merge({"image": {"name": "shop", "tag": "v1"}}, {"image": {"tag": "v2"}})
        {'image': {'name': 'shop', 'tag': 'v2'}}
    """
    merged = dict(base)
    nested_overrides: dict[str, list[Mapping[str, Any]]] = {}
    for override in overrides:
        for key, value in override.items():
            if isinstance(value, Mapping) and isinstance(merged.get(key), Mapping):
                nested_overrides.setdefault(key, []).append(value)
            else:
                merged[key] = value
                nested_overrides.pop(key, None)

    for key, maps in nested_overrides.items():
        merged[key] = merge(merged[key], *maps)
    return merged


def paths(values: Mapping[str, Any], parent: FieldPath = ()) -> Iterator[tuple[FieldPath, Any]]:
    """Yield (path, value) for every key in nested maps, parents first."""
    for key, value in values.items():
        yield (*parent, key), value
        if isinstance(value, Mapping):
            yield from paths(value, (*parent, key))


def with_value(values: Mapping[str, Any], path: FieldPath, value: Any) -> dict[str, Any]:
    """Return a copy of `values` with `value` merged in at `path`."""
    return merge(values, _nested(path, value))


def with_values(
    values: Mapping[str, Any], changes: Iterable[tuple[FieldPath, Any]]
) -> dict[str, Any]:
    """Like `with_value` for each path and value in turn, but copy `values` only once."""
    return merge(values, *(_nested(path, value) for path, value in changes))


def _nested(path: FieldPath, value: Any) -> Any:
    for step in reversed(path):
        value = {step: value}
    return value


def read(file: Path) -> dict[str, Any]:
    """Read a values file. Raises InputError with file:line:column."""
    content = read_bytes(file, MAX_HANDWRITTEN_MIB)
    text = yamlio.decode(content, file)
    yamlio.check_limits(text, file)
    try:
        return helm_sdk.parse_values(content.decode())
    except helm_sdk.ValuesRefusedError as error:
        # Prefer our errors to Helm's, because they have the line and column.
        _check_separators(text, file)
        yamlio.explain_refusal(text, file)
        raise InputError(f"{file}: {error}") from error


def _check_separators(text: str, file: Path) -> None:
    if match := _TEXT_AFTER_SEPARATOR.search(text):
        line = text.count("\n", 0, match.start()) + 1
        column = match.start(1) - match.start() + 1
        problem = yamlio.Problem(line, column, "expected only a comment after ---")
        raise InputError(problem.format(file, text))


def set_values(values: Mapping[str, Any], override: Override) -> dict[str, Any]:
    """Apply a `--set` expression: `a.b=1,list[0].name=x,other={p,q}`. Raises InputError.

    Helm checks the syntax and converts the values. The merge happens here, because the SDK's parser
    can't update an existing list.
    """
    if isinstance(override, SetFile):
        return _set_path(values, override.path, override.text)

    if isinstance(override, SetString):
        option, expression, parse = "--set-string", override.expression, helm_sdk.parse_set_string
    else:
        option, expression, parse = "--set", override, helm_sdk.parse_set

    try:
        parse(expression)
        for assignment in _ASSIGNMENT.finditer(expression):
            value = parse(f"value={assignment['value']}")["value"]
            values = _set_path(values, assignment["path"], value)
    except (helm_sdk.SdkError, TypeError) as error:
        raise InputError(f"{option} {expression}: {error}") from error
    return dict(values)


def _set_path(values: Mapping[str, Any], path: str, value: Any) -> dict[str, Any]:
    """Set the value at `path`. Like Helm, ignore an empty path."""
    steps = _split_path(path)
    return dict(assign(values, steps, value) if steps else values)


def _split_path(path: str) -> list[str | int]:
    """Split `a.b\\.c[0]` into its keys and indices."""
    return [
        int(step["index"]) if step["index"] else re.sub(r"\\(.)", r"\1", step["key"])
        for step in _STEP.finditer(path)
    ]


def assign(tree: Any, steps: Sequence[str | int], value: Any) -> Any:
    """Return a copy of `tree` with `value` at `steps`. Raises TypeError on a type conflict."""
    if not steps:
        return value

    step, *rest = steps
    if isinstance(step, int):
        if not isinstance(tree, list | None):
            raise TypeError(f"[{step}] needs a list, found {tree!r}")
        items = list(tree or [])
        items += [None] * (step + 1 - len(items))
        items[step] = assign(items[step], rest, value)
        return items

    if not isinstance(tree, Mapping | None):
        raise TypeError(f"{step!r} needs a map, found {tree!r}")
    fields = dict(tree or {})
    fields[step] = assign(fields.get(step), rest, value)
    return fields
