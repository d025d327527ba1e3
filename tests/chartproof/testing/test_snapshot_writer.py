"""Snapshot YAML is readable, and parses back to the same values."""

import math
from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st

from chartproof import yamlio
from chartproof.chart.helm import helm_sdk
from chartproof.testing.snapshots.writer import to_yaml

MEANINGFUL = [": ", " #", *":#-?,[]{}&*!|>", "- "]
BLANK = [" ", "  ", "\t", "\n", "\n\n", "\r", "\u2028", "\x07"]
LITERAL = [*"aex01.+_o~'\"\\", "12", "true", "no", "null"]
awkward_texts = st.lists(st.sampled_from([*MEANINGFUL, *BLANK, *LITERAL]), max_size=6).map("".join)
texts = st.text(max_size=9) | awkward_texts
exact_in_json = st.integers(-(2**53), 2**53)
scalars = st.none() | st.booleans() | exact_in_json | texts
values = st.recursive(
    scalars,
    lambda inner: st.lists(inner, max_size=3) | st.dictionaries(texts, inner, max_size=3),
    max_leaves=8,
)
objects = st.dictionaries(texts, values, min_size=1, max_size=3)


@pytest.mark.slow
@given(objects)
def test_any_value_survives_a_round_trip_through_pyyaml_and_helm(body: dict[str, Any]) -> None:
    written = to_yaml(body)
    assert yamlio.load(written) == body
    assert helm_sdk.parse_values(written) == body


def test_finite_and_infinite_numbers_are_written_as_yaml() -> None:
    numbers = {"a": math.inf, "b": -math.inf, "c": math.nan, "d": 1e300, "e": 7}
    assert to_yaml(numbers) == "a: .inf\nb: -.inf\nc: .nan\nd: 1e+300\ne: 7\n"


def test_identifying_keys_come_first_and_the_rest_are_sorted() -> None:
    body = {
        "spec": {"b": 1, "a": 2},
        "metadata": {"labels": {}, "name": "web"},
        "kind": "Service",
        "data": None,
        "apiVersion": "v1",
    }
    assert to_yaml(body) == (
        "apiVersion: v1\n"
        "kind: Service\n"
        "metadata:\n"
        "  name: web\n"
        "  labels: {}\n"
        "data: null\n"
        "spec:\n"
        "  a: 2\n"
        "  b: 1\n"
    )


def test_list_order_is_kept() -> None:
    assert to_yaml({"args": ["run", "--all", ["nested", []]]}) == (
        "args:\n  - run\n  - --all\n  - - nested\n    - []\n"
    )


@pytest.mark.parametrize(
    ("text", "written"),
    [
        ("a = 1\nb = 2\n", "|\n  a = 1\n  b = 2\n"),
        ("no line break at the end\nof this", "|-\n  no line break at the end\n  of this\n"),
        ("two at the end\n\n", "|+\n  two at the end\n\n"),
        ("trailing space \n\ttab\n", "|\n  trailing space \n  \ttab\n"),
        ("  indented\nless\n", "|2\n    indented\n  less\n"),
        ("bell\x07\nrings\n", '"bell\\U00000007\\nrings\\n"\n'),
    ],
)
def test_multiline_string_is_written_as_a_block(text: str, written: str) -> None:
    assert to_yaml({"text": text}) == f"text: {written}"


@pytest.mark.parametrize(
    "text",
    [
        "true",
        "No",
        "~",
        "1e3",
        "0o17",
        "12:30",
        "2024-01-01",
        "a: b",
        "a #b",
        "a:",
        "- a",
        "@a",
        "",
    ],
)
def test_ambiguous_string_is_quoted(text: str) -> None:
    assert to_yaml({"text": text}) == f"text: '{text}'\n"


def test_unambiguous_string_is_not_quoted() -> None:
    url = "amqp://worker@broker:5672/"
    assert to_yaml({"url": url, "size": "10Gi", "flag": "-c", "checksum": "6a23e"}) == (
        f"checksum: 6a23e\nflag: -c\nsize: 10Gi\nurl: {url}\n"
    )


def test_repeated_value_is_written_without_an_alias() -> None:
    labels = {"app": "web"}
    assert to_yaml({"a": labels, "b": labels}) == "a:\n  app: web\nb:\n  app: web\n"
