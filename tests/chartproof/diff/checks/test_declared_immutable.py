"""A chart declares in an annotation what an upgrade can't change."""

import json

import pytest

from chartproof.diff import compare_charts
from chartproof.errors import InputError
from tests.support.inline import write_chart


def refused(folder, rules, old, new, kind="ConfigMap", field="data"):
    """Return the refused fields. Only the new chart has the annotation."""

    def write(side, annotations, data):
        metadata = {"name": "db", "annotations": annotations}
        body = {"apiVersion": "v1", "kind": kind, "metadata": metadata, field: data}
        return write_chart(folder / side, {"templates/a.yaml": json.dumps(body, indent=1)})

    charts = write("old", {}, old), write("new", {"chartproof/immutable": rules}, new)
    return [change.field for change in compare_charts(*charts).changes if change.is_refused]


@pytest.mark.parametrize(
    ("new", "fields"),
    [
        ({"encoding": "UTF8", "size": "2"}, []),
        ({"encoding": "LATIN1", "size": "1"}, ["data.encoding"]),
        ({"size": "1"}, ["data.encoding"]),
    ],
)
def test_declared_field_cannot_change(tmp_path, new, fields):
    old = {"encoding": "UTF8", "size": "1"}
    assert refused(tmp_path, "- fields: [/data/encoding]", old, new) == fields


@pytest.mark.parametrize(
    ("new", "fields"),
    [
        ("topics: [{name: b, parts: 3}, {name: a, parts: 1, days: 7}]", []),
        ("topics: [{name: a, parts: 2}]", ["data[kafka.yaml].topics[a].parts"]),
        ("topics: []", []),
        ("no: [yaml", []),
    ],
)
def test_items_of_a_list_in_a_file_are_paired_by_name(tmp_path, new, fields):
    rules = "- {items: /data/kafka.yaml/topics, fields: [/parts]}"
    old = {"kafka.yaml": "topics: [{name: a, parts: 1}]"}
    assert refused(tmp_path, rules, old, {"kafka.yaml": new}) == fields


@pytest.mark.parametrize(
    "rules", ["[", "", "/data/a", "- fields: [data.a]", "- {fields: [/a], excpet: [/b]}", "- {}"]
)
def test_invalid_declaration_is_an_error(tmp_path, rules):
    with pytest.raises(InputError, match="ConfigMap/db: the annotation chartproof/immutable"):
        refused(tmp_path, rules, {}, {})


@pytest.mark.parametrize("field", ["stringData", "data"])
def test_string_data_of_a_secret_is_protected_under_both_names(tmp_path, field):
    rules, old, new = f"- fields: [/{field}/user]", {"user": "ann"}, {"user": "bob"}
    assert refused(tmp_path, rules, old, new, "Secret", "stringData") == [f"{field}.user"]


@pytest.mark.parametrize(
    ("rules", "hint"),
    [
        ("- fields: [/data/encodng]", "encoding"),
        ("- fields: [/Data/encoding]", "data"),
        ("- {items: /data/kafka.yaml/topic, fields: [/parts]}", "topics"),
        ("- {items: /data/kafka.yaml/topics, fields: [/prats]}", "parts"),
    ],
)
def test_mistyped_path_is_an_error(tmp_path, rules, hint):
    data = {"encoding": "UTF8", "kafka.yaml": "topics: [{name: a, parts: 1}]"}
    with pytest.raises(InputError, match=f"ConfigMap/db: .* Did you mean {hint}\\?"):
        refused(tmp_path, rules, data, data)


@pytest.mark.parametrize("field", ["locale", "shard2", "shards"])
def test_declared_field_may_be_absent(tmp_path, field):
    data = {"shard1": "a", "shard": "b"}
    rules = f"- fields: [/data/shard, /data/{field}]"
    assert refused(tmp_path, rules, data, data) == []
