"""Go's placeholders for missing values in the output."""

import pytest

from chartproof.lint.findings import Severity
from tests.support.findings import found, location_of
from tests.support.inline import found_in

RULE = "text-is-filled-in"


def test_go_placeholders_are_reported_in_fields_keys_and_notes() -> None:
    findings = found(RULE, f"{RULE}/bad")
    assert [location_of(finding) for finding in findings] == [
        (None, "", ""),
        (6, "ConfigMap/printed", "data.missing"),
        (7, "ConfigMap/printed", "data.number"),
        (8, "ConfigMap/printed", "data.any"),
        (9, "ConfigMap/printed", "data.<nil>"),
        (11, "ConfigMap/printed", "data.config"),
        (19, "Secret/encoded", "data.address"),
    ]
    assert {finding.severity for finding in findings} == {Severity.ERROR}
    printed = [finding.message.partition(" was printed for")[0] for finding in findings]
    nothing = "<nil>"
    assert printed == [
        nothing,
        "%!s(<nil>)",
        "%!s(float64=8080)",
        nothing,
        nothing,
        nothing,
        "<no value>",
    ]
    assert findings[0].message.endswith("in line 1 of the notes")
    assert findings[0].template.endswith("templates/NOTES.txt")


CONFIG_MAP = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\ndata:\n"


@pytest.mark.parametrize(
    ("field", "count"),
    [("{{ quote .Values.a }}", 1), ("{{ .Values.a }}", 0), ("'{{ int64 .Values.a }} 2e+06'", 0)],
)
def test_whole_number_printed_with_exponent_is_a_warning(field: str, count: int) -> None:
    findings = found_in("text-is-filled-in", f"{CONFIG_MAP}  a: {field}", values="a: 1000000")
    assert [finding.severity for finding in findings] == [Severity.WARNING] * count
