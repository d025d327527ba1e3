"""YAML is parsed as Kubernetes parses it, and dumped values survive a round trip."""

from math import inf

import pytest

from chartproof import yamlio


@pytest.mark.parametrize(
    ("text", "body"),
    [
        ("{a: yes, b: 0o17, c: 0x1F, d: 1_000, e: 1e3, f: ~}", [True, 15, 31, 1000, 1000.0, None]),
        ("{a: 2024-01-01, b: 12:30, c: =, d: 'yes'}", ["2024-01-01", "12:30", "=", "yes"]),
        ("{a: 463e788500, b: -1e309, c: 1e308, d: -.Inf}", ["463e788500", "-1e309", 1e308, -inf]),
        ("{a: <<, b: [<<], <<: {c: merged}}", ["merged", "<<", ["<<"]]),
    ],
)
def test_plain_scalars_are_parsed_as_kubernetes_parses_them(text: str, body: list[object]) -> None:
    assert list(yamlio.load(text).values()) == body


def test_aliases_are_not_expanded_on_load() -> None:
    levels = ["a0: &a0 [x, x]"]
    levels += [f"a{n}: &a{n} [*a{n - 1}, *a{n - 1}, *a{n - 1}, *a{n - 1}]" for n in range(1, 30)]
    assert len(yamlio.load("\n".join(levels))) == 30


@pytest.mark.parametrize("text", ["y", "N", "off", "0o17", "1e3", "2020-01-01", "=", "1:30", "~"])
def test_ambiguous_strings_survive_a_round_trip(text: str) -> None:
    assert yamlio.load(yamlio.dump({"a": text})) == {"a": text}


def test_redefined_anchor_is_accepted() -> None:
    text = "a: &it {k: 1}\nb: *it\nc: &it {k: 2, k: 3}\n"
    assert yamlio.duplicate_keys(text) == [yamlio.DuplicateKey(("c", "k"), 3, 3)]
    assert yamlio.line_of(text, ("c", "k")) == 3
    assert yamlio.load(text)["b"] == {"k": 1}


def test_excessive_aliasing_is_detected() -> None:
    levels = [f"a{n}: &a{n} [{', '.join([f'*a{n - 1}'] * 9)}]" for n in range(1, 8)]
    assert yamlio.has_excessive_aliasing(yamlio.load("\n".join(["a0: &a0 [x]", *levels])))
    assert yamlio.has_excessive_aliasing(yamlio.load("a: &a\n  b: [*a]"))
    assert not yamlio.has_excessive_aliasing(yamlio.load("a: &a {b: [1, 2]}\nc: [*a, *a]"))
    assert not yamlio.has_excessive_aliasing({"a": list(range(5000))})


@pytest.mark.parametrize(("path", "line"), [("ab", 1), ("ac", 4), ("d", 5), ("x", 1)])
def test_key_is_found_in_the_last_document_that_has_it(path: str, line: int) -> None:
    assert yamlio.line_of("a: {b: 1}\nd: 1\n---\na: {c: 1}\nd: 2\n", tuple(path)) == line


def test_dump_repeats_a_shared_value_instead_of_writing_an_alias() -> None:
    shared = {"a": 1}
    assert yamlio.dump_sorted([shared, shared]) == "- a: 1\n- a: 1\n"
