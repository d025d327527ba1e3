"""Values merge as in Helm, and errors in them have a location."""

import json
import subprocess
from functools import reduce
from pathlib import Path
from typing import Any

import pytest
from hypothesis import assume, given
from hypothesis import strategies as st

from chartproof.chart.helm import helm_sdk
from chartproof.chart.rendering.render import render
from chartproof.chart.values import load_values, merge, parse_overrides, set_values
from chartproof.errors import InputError
from tests.support.charts import CHARTS, chart
from tests.support.tools import HELM4
from tests.support.words import Words

BASE_VALUES = """\
kept: file
map: {a: 1, b: {c: 2}}
list: [{name: first, value: 1}, {name: second, value: 2}, third]
nested: [[1, 2], [3]]
"""

SETS = [
    "kept=flag",
    "map.b.c=3,map.d=4",
    "map=null",
    "map.b=null",
    "list[1].value=7",
    "list[0]=gone",
    "list[4].name=fifth",
    "list={x,y}",
    "list[0].value={x,y},list[2]=",
    "nested[0][1]=9,nested[2][0]=8",
    r"dotted\.key=a\,b",
    "number=007,port=5672,yes=true,no=false,none=null",
    "a=b=c",
    "empty={}",
    "=1,kept=flag",
    "global=5",
]


@pytest.fixture
def base(tmp_path: Path) -> Path:
    """A values file for the tests to override."""
    file = tmp_path / "base.yaml"
    file.write_text(BASE_VALUES)
    return file


@pytest.mark.needs("helm4")
@pytest.mark.parametrize("expression", SETS)
def test_set_over_a_file_matches_the_helm_cli(base: Path, expression: str) -> None:
    command: Words = [HELM4.path(), "template", CHARTS / "values-seen", "-f", base]
    command += ["--set", expression]
    helm_output = subprocess.run(command, check=True, capture_output=True, text=True).stdout
    actual = str(render(chart("values-seen"), load_values([base], [expression])))
    assert actual == helm_output


def test_later_file_merges_maps_at_every_depth_and_replaces_lists(base: Path) -> None:
    later = base.with_name("later.yaml")
    later.write_text("map: {b: {d: 3}}\nlist: [only]\n")

    values = load_values([base, later])

    assert values["map"] == {"a": 1, "b": {"c": 2, "d": 3}}
    assert (values["kept"], values["list"]) == ("file", ["only"])


KEYS = st.from_regex(r"[a-z]([a-z0-9_-]|\\[.,=\[]){0,3}", fullmatch=True)
STEPS = st.lists(
    st.one_of(KEYS.map(".{}".format), st.integers(0, 3).map("[{}]".format)), max_size=3
)
PATHS = st.tuples(KEYS, STEPS).map(lambda parts: parts[0] + "".join(parts[1]))
SCALARS = st.from_regex(r"([a-z0-9.:/=-]|\\[,{}]){0,6}|null|true|-?[0-9]{1,4}", fullmatch=True)
LISTS = st.lists(SCALARS, min_size=1, max_size=3).map(lambda items: "{" + ",".join(items) + "}")


@pytest.mark.slow
@given(path=PATHS, value=st.one_of(SCALARS, LISTS))
def test_set_alone_matches_helms_parser(path: str, value: str) -> None:
    # Skip expressions such as `a[0].b=`: Helm's parser drops an empty last value in a list item.
    assume(value or "]." not in path)
    expression = f"{path}={value}"
    assert set_values({}, expression) == helm_sdk.parse_set(expression)


@given(
    base=st.dictionaries(st.sampled_from("abc"), st.dictionaries(st.sampled_from("xy"), st.none())),
    overrides=st.dictionaries(st.sampled_from("abc"), st.one_of(st.integers(), st.just({"x": 1}))),
)
def test_merge_does_not_modify_its_arguments(
    base: dict[str, Any], overrides: dict[str, Any]
) -> None:
    before = json.dumps([base, overrides])
    merged = merge(base, overrides)
    assert json.dumps([base, overrides]) == before
    assert merge(merged, overrides) == merged


def maps_of(values):
    return st.dictionaries(st.sampled_from("ab"), values)


@given(st.lists(maps_of(st.recursive(st.none() | st.integers(0, 3), maps_of)), min_size=1))
def test_merge_of_several_overrides_equals_one_merge_after_another(layers):
    before = json.dumps(layers)

    assert json.dumps(merge(*layers)) == json.dumps(reduce(merge, layers))
    assert json.dumps(layers) == before


def test_later_files_win_and_null_removes_a_default(tmp_path: Path) -> None:
    first, second = tmp_path / "first.yaml", tmp_path / "second.yaml"
    first.write_text("kept: first\nmap: {added: first, kept: first}\nremoved: first\n")
    second.write_text("map: {kept: second, removed: null}\nremoved: null\n")
    release = render(chart("values-seen"), load_values([first, second]))
    seen = json.loads(release.get("ConfigMap", "release-name").body["data"]["values"])
    assert seen["map"] == {"kept": "second", "added": "first"}
    assert seen["kept"] == "first"
    assert "removed" not in seen


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("a: 1\nb: [1, 2\n", ":2:9: did not find expected ',' or ']'\n     2 | b: [1, 2"),
        (
            "a: 1\n\tb: 2\n",
            ":2:1: found a tab character that violates indentation\n     2 | \tb: 2",
        ),
        ("- a\n- b\n", ": expected a mapping, found a list"),
        ("just words\n", ": expected a mapping, found a scalar"),
        (
            "a: 1\n--- {b: 2}\n",
            ":2:5: expected only a comment after ---\n     2 | --- {b: 2}",
        ),
    ],
)
def test_invalid_values_file_is_reported_by_line_and_column(
    tmp_path: Path, text: str, expected: str
) -> None:
    file = tmp_path / "values.yaml"
    file.write_text(text)
    with pytest.raises(InputError) as caught:
        load_values([file])
    assert str(caught.value) == f"{file}{expected}"


def test_missing_values_file_is_named_in_the_error(tmp_path: Path) -> None:
    with pytest.raises(InputError, match=r"nowhere\.yaml: No such file or directory$"):
        load_values([tmp_path / "nowhere.yaml"])


def test_later_documents_override_earlier_ones(tmp_path: Path) -> None:
    text = "\ufeff# first\na: {b: 1, c: 1}\n--- # second\na: {c: 2}\ntext: |\n  ---\n---\n"
    (tmp_path / "values.yaml").write_text(text)
    assert load_values([tmp_path / "values.yaml"]) == {"a": {"b": 1, "c": 2}, "text": "---\n"}


def test_binary_values_file_is_refused(tmp_path: Path) -> None:
    (tmp_path / "values.yaml").write_bytes(b"\xff\xfe\x00")
    with pytest.raises(InputError, match=r"values\.yaml: not UTF-8 text\. Save it as UTF-8$"):
        load_values([tmp_path / "values.yaml"])


@pytest.mark.parametrize(
    ("expression", "expected"),
    [
        ("replicas", '--set replicas: key "replicas" has no value'),
        ("list={a,b", "--set list={a,b: list must terminate with '}'"),
        ("kept.deeper=1", "--set kept.deeper=1: 'deeper' needs a map, found 'file'"),
        ("map[0]=1", "--set map[0]=1: [0] needs a list, found {'a': 1, 'b': {'c': 2}}"),
    ],
)
def test_invalid_set_expression_is_refused(base: Path, expression: str, expected: str) -> None:
    with pytest.raises(InputError) as caught:
        load_values([base], [expression])
    assert str(caught.value) == expected


def test_set_string_and_set_file_override_other_values(tmp_path: Path) -> None:
    (tmp_path / "a.py").write_text("a = {1, 2}\n")
    options = parse_overrides(["a.b=1,c=x"], ["a.b=2,a.n=3"], [f"c={tmp_path / 'a.py'}"])
    assert load_values((), options) == {"a": {"b": "2", "n": "3"}, "c": "a = {1, 2}\n"}


def test_set_file_passes_the_text_unchanged(tmp_path: Path) -> None:
    (tmp_path / "a.txt").write_bytes(b"\xef\xbb\xbfa\r\nb\r")
    options = parse_overrides((), (), [f"a={tmp_path / 'a.txt'}"])
    assert load_values((), options) == {"a": "\ufeffa\r\nb\r"}


def test_set_file_without_a_key_is_refused() -> None:
    with pytest.raises(InputError, match=r'^--set-file s: key "s" has no value$'):
        parse_overrides((), (), ["s"])


def test_missing_set_file_is_named_in_the_error() -> None:
    with pytest.raises(InputError, match="nowhere: No such file"):
        parse_overrides((), (), ["a=nowhere"])
