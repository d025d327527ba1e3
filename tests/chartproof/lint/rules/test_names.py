"""Length and character limits of names, labels and keys."""

import pytest

from chartproof.lint.findings import Severity
from tests.chartproof.lint.rules.objects import pod
from tests.support.findings import found
from tests.support.inline import found_in, messages

RULE = "name-fits-its-limits"


def test_invalid_names_labels_and_keys_are_errors() -> None:
    findings = [finding for finding in found(RULE, f"{RULE}/bad") if not finding.cases]
    assert [
        (finding.line, finding.field, finding.message.split()[-3:]) for finding in findings
    ] == [
        (4, "metadata.name", ["no", "'-'", "last"]),
        (6, "metadata.labels.app", ["at", "both", "ends"]),
        (7, "metadata.labels[example.com/a/b]", ["at", "both", "ends"]),
        (8, "metadata.labels.version", ["63", "are", "allowed"]),
        (13, "metadata.name", ["at", "both", "ends"]),
        (15, "metadata.annotations.-note", ["at", "both", "ends"]),
        (17, "data.a b", ["'_'", "and", "'.'"]),
        (27, "spec.template.metadata.labels.app", ["at", "both", "ends"]),
        (30, "spec.template.spec.containers[Broker].name", ["at", "both", "ends"]),
        (
            32,
            "spec.template.spec.containers[Broker].ports[management-metrics].name",
            ["15", "are", "allowed"],
        ),
        (35, "spec.template.spec.volumes[data_1].name", ["at", "both", "ends"]),
    ]
    assert {finding.severity for finding in findings} == {Severity.ERROR}


def test_names_invalid_only_with_long_release_name_are_one_note() -> None:
    (note,) = (finding for finding in found(RULE, f"{RULE}/bad") if finding.cases)
    long = "long-long-long-long-long-long-long-long-long-long-one"
    assert note.message == (
        f"with a release name of 53 characters, the name '{long}-broker' has 60 characters, "
        "52 are allowed (and 2 more like it)"
    )
    assert note.severity is Severity.NOTE


def test_invalid_label_of_bare_pod_is_reported_once() -> None:
    (finding,) = found_in(RULE, pod(labels="{app: 'a b'}"))
    assert finding.field == "metadata.labels.app"


@pytest.mark.parametrize(("field", "is_refused"), [("labels", True), ("annotations", False)])
def test_uppercase_key_prefix_is_valid_only_in_annotations(field: str, is_refused: bool) -> None:
    text = f"apiVersion: v1\nkind: ConfigMap\nmetadata: {{name: a, {field}: {{Ex.org/b: c}}}}\n"
    found = messages(found_in(RULE, text))
    assert any("the prefix 'Ex.org'" in message for message in found) is is_refused


@pytest.mark.parametrize(("kind", "is_refused"), [("ConfigMap", True), ("Gadget", False)])
def test_data_keys_are_checked_only_in_config_maps_and_secrets(kind: str, is_refused: bool) -> None:
    text = f"apiVersion: v1\nkind: {kind}\nmetadata: {{name: a}}\ndata: {{'b c': d}}\n"
    assert bool(found_in(RULE, text)) is is_refused


def test_unnamed_object_passes_name_limits() -> None:
    assert found_in(RULE, "apiVersion: v1\nkind: ConfigMap\nmetadata: {}\n") == []


NODE_SELECTOR_POD = """\
apiVersion: v1
kind: Pod
metadata: {name: a}
spec:
  nodeSelector: {%s: a}
  containers: [{name: a, image: a, ports: [{containerPort: 80, name: %s}]}]
"""


@pytest.mark.parametrize("name", ["''", "null"])
def test_port_with_an_empty_name_passes(name: str) -> None:
    assert found_in("name-fits-its-limits", NODE_SELECTOR_POD % ("a.io/b", name)) == []


@pytest.mark.parametrize("key", ["a b", "A_b/c"])
def test_invalid_node_selector_key_is_found(key: str) -> None:
    (finding,) = found_in("name-fits-its-limits", NODE_SELECTOR_POD % (key, "http"))
    assert finding.field.startswith("spec.nodeSelector")
