"""A chart declares in an annotation what an upgrade can't change."""

import json

import pytest

from chartproof.diff import compare_charts
from chartproof.errors import InputError
from tests.support.inline import write_chart


def refused(folder, rules, old, new):
    """Return the refused fields. Only the new chart has the annotation."""

    def write(side, annotations, data):
        metadata = {"name": "db", "annotations": annotations}
        body = {"apiVersion": "v1", "kind": "ConfigMap", "metadata": metadata, "data": data}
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
