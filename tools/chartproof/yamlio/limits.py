"""The limits of YAML's depth and aliases, without which a small file can exhaust a machine."""

from collections.abc import Sequence
from itertools import chain
from typing import NamedTuple

from yaml import MarkedYAMLError
from yaml.nodes import MappingNode, Node, ScalarNode

MAX_DEPTH = 100
MAX_ADDED_CHARACTERS = 5_000_000
"""How much longer a text may become when its aliases are expanded."""


class LimitError(MarkedYAMLError):
    """YAML that exceeds a limit."""


class _Size(NamedTuple):
    """The size of a node, with its aliases expanded."""

    nodes: int
    characters: int
    depth: int


def check_depth(depth: int, node: Node) -> None:
    """Raise LimitError if `depth` lists and mappings inside each other are too many."""
    if depth > MAX_DEPTH:
        problem = f"is nested more than {MAX_DEPTH} levels deep. Flatten it"
        raise LimitError(problem=problem, problem_mark=node.start_mark)


def check_aliases(documents: Sequence[Node], text: str) -> None:
    """Raise LimitError if the documents of `text` become too large or too deep by their aliases."""
    characters = 0
    for document in documents:
        sizes: dict[Node, _Size | None] = {}
        size = _measure(document, sizes)
        check_depth(size.depth, document)

        characters += size.characters
        is_too_long = characters > len(text) + MAX_ADDED_CHARACTERS
        if is_too_long or _exceeds_helms_share(size.nodes, written=len(sizes)):
            raise _aliasing_error(document)


def _measure(node: Node, sizes: dict[Node, _Size | None]) -> _Size:
    """Measure a node once, however many aliases it has. `sizes` has None for its ancestors."""
    if node not in sizes:
        sizes[node] = None
        sizes[node] = _add_up(node, sizes)

    size = sizes[node]
    if size is None:  # The node contains itself.
        raise _aliasing_error(node)
    return size


def _add_up(node: Node, sizes: dict[Node, _Size | None]) -> _Size:
    if isinstance(node, ScalarNode):
        return _Size(nodes=1, characters=1 + len(node.value), depth=0)

    children = chain.from_iterable(node.value) if isinstance(node, MappingNode) else node.value
    parts = [_measure(child, sizes) for child in children]
    return _Size(
        nodes=1 + sum(part.nodes for part in parts),
        characters=1 + sum(part.characters for part in parts),
        depth=1 + max((part.depth for part in parts), default=0),
    )


def _exceeds_helms_share(nodes: int, *, written: int) -> bool:
    """Return whether Helm would refuse a document. See decode.go in go.yaml.in/yaml/v2.

    Of up to 400,000 nodes, 99% may come from aliases. That share falls to 10% at 4 million nodes.
    """
    allowed = 0.99 - 0.89 * min(max(nodes - 400_000, 0) / 3_600_000, 1)
    return nodes > 1000 and (nodes - written) / nodes > allowed


def _aliasing_error(node: Node) -> LimitError:
    problem = "excessive aliasing: its aliases expand to too much data. Use fewer aliases"
    return LimitError(problem=problem, problem_mark=node.start_mark)
