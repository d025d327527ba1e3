"""Masks: which values of which objects a snapshot leaves out."""

from collections.abc import Mapping
from dataclasses import replace
from typing import Any

import pytest

from chartproof import yamlio
from chartproof.chart.config.cases import Mask
from chartproof.chart.rendering.manifest import Manifest
from chartproof.chart.rendering.masks import MASKED, masked
from chartproof.paths import format_pointer, parse_pointer
from tests.support.charts import chart

BODY = {
    "apiVersion": "v1",
    "kind": "Secret",
    "metadata": {"name": "demo-broker", "annotations": {"a/b": "1", "c~d": "2"}},
    "data": {"password": "x", "user": "y"},
    "list": [{"one": 1, "two": 2}, {"one": 3}],
}
MANIFEST = Manifest("a/templates/b.yaml", yamlio.dump(BODY), chart("notes"), prefixes=("demo",))


def mask_body(*paths: str, object: str = "Secret/broker") -> Mapping[str, Any]:  # noqa: A002
    """Return the example manifest's body after applying one mask."""
    return masked(MANIFEST, [Mask(object, paths)])


def test_mask_replaces_only_the_value_at_its_path() -> None:
    assert mask_body("/data/password") == {**BODY, "data": {"password": MASKED, "user": "y"}}
    assert MANIFEST.body == BODY


def test_star_matches_any_key_or_index() -> None:
    assert mask_body("/data/*")["data"] == {"password": MASKED, "user": MASKED}
    assert mask_body("/list/*/one")["list"] == [{"one": MASKED, "two": 2}, {"one": MASKED}]
    assert mask_body("/list/1")["list"] == [{"one": 1, "two": 2}, MASKED]


@pytest.mark.parametrize("names", [["SEED", "USER"], ["USER", "SEED"], ["USER"]])
def test_name_selects_its_item_wherever_that_is_and_no_other(names: list[str]) -> None:
    body = {**BODY, "env": [{"name": name, "value": "1"} for name in names]}
    manifest = replace(MANIFEST, text=yamlio.dump(body))

    env = masked(manifest, [Mask("*", ("/env/SEED/value",))])["env"]

    assert [item["value"] == MASKED for item in env] == [name == "SEED" for name in names]


def test_slashes_and_tildes_in_keys_are_escaped() -> None:
    annotations = mask_body("/metadata/annotations/a~1b", "/metadata/annotations/c~0d")["metadata"]
    assert annotations["annotations"] == {"a/b": MASKED, "c~d": MASKED}
    assert parse_pointer(format_pointer(("a/b", 0, "c~d"))) == ("a/b", "0", "c~d")


@pytest.mark.parametrize("pattern", ["Secret/demo-broker", "Secret/broker", "*/bro*", "Secret/*"])
def test_mask_matches_full_or_short_object_name(pattern: str) -> None:
    assert mask_body("/data/user", object=pattern)["data"]["user"] == MASKED


@pytest.mark.parametrize("pattern", ["ConfigMap/*", "secret/broker", "Secret/demo", "broker"])
def test_mask_leaves_other_objects_unchanged(pattern: str) -> None:
    assert mask_body("/data/user", object=pattern) == BODY


@pytest.mark.parametrize("path", ["/data/nothing", "/list/7", "/data/password/deeper", "/kind/a"])
def test_mask_with_missing_path_changes_nothing(path: str) -> None:
    assert mask_body(path) == BODY


@pytest.mark.parametrize("path", ["", "/", "data/password", "/data/~2", "/a" * 50 + "~"])
def test_invalid_json_pointer_is_refused(path: str) -> None:
    with pytest.raises(ValueError, match=f"^{path}$"):
        parse_pointer(path)
