"""YAML is parsed as Kubernetes parses it, and dumped values survive a round trip."""

from math import inf

import pytest

from chartproof import yamlio
from chartproof.chart.helm import helm_sdk
from chartproof.yamlio.limits import LimitError


@pytest.mark.parametrize(
    ("text", "body"),
    [
        ("{a: yes, b: 0o17, c: 0x1F, d: 1_000, e: 1e3, f: ~}", [True, 15, 31, 1000, 1000.0, None]),
        ("{a: 2024-01-01, b: 12:30, c: =, d: 'yes'}", ["2024-01-01", "12:30", "=", "yes"]),
        ("{a: 463e788500, b: -1e309, c: 1e308, d: -.Inf}", ["463e788500", "-1e309", 1e308, -inf]),
        ("{a: <<, b: [<<], <<: {c: merged}}", ["<<", ["<<"], "merged"]),
    ],
)
def test_plain_scalars_are_parsed_as_kubernetes_parses_them(text: str, body: list[object]) -> None:
    assert list(yamlio.load(text).values()) == body


@pytest.mark.parametrize("text", ["y", "N", "off", "0o17", "1e3", "2020-01-01", "=", "1:30", "~"])
def test_ambiguous_strings_survive_a_round_trip(text: str) -> None:
    assert yamlio.load(yamlio.dump({"a": text})) == {"a": text}


@pytest.mark.parametrize(
    "text",
    [
        "{a: own, <<: {a: merged}}",
        "{<<: {a: merged}, a: own}",
        "{<<: {a: first}, a: own, <<: {a: last}}",
        "{a: own, <<: [{a: first}, {a: second, b: second}]}",
        "{a: {b: own}, <<: {a: {c: merged}}}",
        "{x: &x {a: own, <<: {a: inner}}, z: {a: outer, <<: *x}, w: {<<: *x, a: outer}}",
    ],
)
def test_merge_key_is_read_as_helm_reads_it(text: str) -> None:
    assert yamlio.load(text) == helm_sdk.parse_values(text)


def test_redefined_anchor_is_accepted() -> None:
    text = "a: &it {k: 1}\nb: *it\nc: &it {k: 2, k: 3}\n"
    assert yamlio.duplicate_keys(text) == [yamlio.DuplicateKey(("c", "k"), 3, 3)]
    assert yamlio.line_of(text, ("c", "k")) == 3
    assert yamlio.load(text)["b"] == {"k": 1}


def test_excessive_aliasing_is_detected() -> None:
    levels = [f"a{n}: &a{n} [{', '.join([f'*a{n - 1}'] * 9)}]" for n in range(1, 8)]
    for bomb in ("\n".join(["a0: &a0 [x]", *levels]), "a: &a\n  b: [*a]", "[&-x [*-x]]"):
        with pytest.raises(LimitError, match="excessive aliasing"):
            yamlio.load(bomb)

    assert yamlio.load("a: &a {b: [1, 2]}\nc: [*a, *a]")["c"] == [{"b": [1, 2]}] * 2
    assert len(yamlio.load(f"a: &a 1\nb: [*a, {'1, ' * 5000}]")["b"]) == 5001


@pytest.mark.parametrize(("path", "line"), [("ab", 1), ("ac", 4), ("d", 5), ("x", 1)])
def test_key_is_found_in_the_last_document_that_has_it(path: str, line: int) -> None:
    assert yamlio.line_of("a: {b: 1}\nd: 1\n---\na: {c: 1}\nd: 2\n", tuple(path)) == line


def test_dump_repeats_a_shared_value_instead_of_writing_an_alias() -> None:
    shared = {"a": 1}
    assert yamlio.dump([shared, shared]) == "- a: 1\n- a: 1\n"
