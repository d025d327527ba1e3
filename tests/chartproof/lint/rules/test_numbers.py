"""Templates that check a number's type."""

from pathlib import Path

from tests.support.inline import found_with, write_chart

TEMPLATE = """\
{{- /* A "float64" in a comment
doesn't count. */}}
workers: {{ if kindIs "int64" .Values.workers }}{{ .Values.workers }}{{ else }}auto{{ end }}
"""


def test_integer_check_is_reported_although_a_comment_mentions_floats(tmp_path: Path) -> None:
    chart = write_chart(tmp_path, {"templates/a.yaml": TEMPLATE, "values.yaml": "workers: 3"})
    (finding,) = found_with("number-check-accepts-floats", chart)
    assert (finding.line, finding.field) == (3, "workers")
