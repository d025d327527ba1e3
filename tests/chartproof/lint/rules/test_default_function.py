"""Templates that call `default`."""

from pathlib import Path

import pytest

from chartproof.lint.findings import Finding
from tests.support.inline import found_with, write_chart


def check(folder: Path, text: str) -> list[Finding]:
    files = {"templates/NOTES.txt": f"Hello\n{text}", "values.yaml": "a: {b: false}"}
    return found_with("default-can-be-overridden", write_chart(folder, files))


@pytest.mark.parametrize(
    ("text", "problem"),
    [
        ("{{ .Values.a.b | default true | quote }}", "turns false into true"),
        ("{{- $on := default true $.Values.a.b -}}", "turns false into true"),
        ("{{ if 0 }}{{ else if default true .Values.a.b }}{{ end }}", "turns false into true"),
        ("{{ if and 1 (default .Values.a.b true) }}{{ end }}", "swapped"),
        ('{{ "web" | default .Values.a.b }}', "swapped"),
        ("{{default .Values.a.b 80}}", "swapped"),
    ],
)
def test_default_that_discards_a_value_is_reported(tmp_path: Path, text: str, problem: str) -> None:
    (finding,) = check(tmp_path, text)
    assert (finding.line, finding.field) == (2, "a.b")
    assert problem in finding.message


@pytest.mark.parametrize(
    "text",
    [
        "{{ default false .Values.a.b }}",
        "{{ default 1 .Values.a.b }}",
        "{{ .Values.a.b | toString | default true }}",
        '{{ default .Values.a.b "" }}',
        "{{ default .Values.a.b .Values.c }}",
        "{{ and .Values.a.b (default .Values.a.b true) }}",
        "{{/* default true .Values.a.b */}}",
        '{{ "default true .Values.a.b" }}',
    ],
)
def test_default_that_lets_the_value_through_is_accepted(tmp_path: Path, text: str) -> None:
    assert check(tmp_path, text) == []
