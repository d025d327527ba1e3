"""Finding the branches of a template."""

import pytest

from chartproof.chart.templates.branches import branches
from chartproof.chart.templates.lexer import actions


def describe(text: str) -> list[str]:
    return [f"{it.line}: {it.missed}: {it.condition}" for it in branches("f", text)]


def test_if_has_a_true_and_a_false_branch() -> None:
    assert describe("a\n{{ if .a }}b{{ end }}") == [
        "2: never true: if .a",
        "2: never false: if .a",
    ]


def test_else_chain_has_a_branch_per_part() -> None:
    assert describe("{{ if .a }}\n{{- else if .b }}\n{{- else }}\n{{ end }}") == [
        "1: never true: if .a",
        "2: never true: else if .b",
        "3: never taken: else of if .a",
    ]


def test_chain_without_else_has_an_implicit_one() -> None:
    assert describe("{{ with .a }}{{ else with .b }}{{ end }}") == [
        "1: always empty: with .a",
        "1: always empty: else with .b",
        "1: never empty: else with .b",
    ]


def test_range_has_an_empty_branch_unless_its_list_is_literal() -> None:
    assert describe("{{ range .a }}{{ end }}") == [
        "1: never iterates: range .a",
        "1: never empty: range .a",
    ]
    assert describe('{{ range $i, $x := list 1 "a" }}{{ end }}') == [
        '1: never iterates: range $i, $x := list 1 "a"'
    ]
    assert len(describe("{{ range list .a | compact }}{{ end }}")) == 2


def test_define_is_a_branch_and_can_contain_others() -> None:
    assert describe('{{- define "a" -}}\n{{ if .b }}{{ end }}\n{{- end -}}') == [
        '1: never included: define "a"',
        "2: never true: if .b",
        "2: never false: if .b",
    ]


def test_keywords_in_strings_and_comments_are_not_branches() -> None:
    text = (
        "{{/* {{ if .a }} */}}{{- /* {{ if .b }} */ -}}\n"
        '{{ if eq .a "}}{{ if .c }}" }}{{ `{{ else }}` }}{{ end }}'
    )
    assert [action.word for action in actions(text)] == ["if", "", "end"]
    assert describe(text)[0] == '2: never true: if eq .a "}}{{ if .c }}"'


def test_names_that_start_with_a_keyword_are_not_branches() -> None:
    assert describe("{{ iffy }}{{ .if }}{{ ending }}{{ $range }}") == []


def test_minus_trims_only_next_to_whitespace() -> None:
    (trimming, minus) = actions("{{- if .a -}}{{ -3 }}")
    assert (trimming.trims, trimming.trims_after, trimming.rest) == (True, True, ".a")
    assert (minus.trims, minus.trims_after) == (False, False)


def test_unclosed_block_is_skipped() -> None:
    assert describe("{{ if .a }}{{ if .b }}{{ end }}") == [
        "1: never true: if .b",
        "1: never false: if .b",
    ]
    assert describe("{{ end }}{{ else }}") == []


def test_implicit_else_trims_like_its_end() -> None:
    for end, otherwise in (("{{ end }}", "{{ else }}"), ("{{- end }}", "{{- else }}")):
        taken, left_out = branches("f", f"{{{{ if .a }}}} {end}")
        assert (taken.opened_by, left_out.opened_by) == ("", otherwise)


@pytest.mark.timeout(30)
def test_unclosed_action_does_not_hang_the_lexer() -> None:
    assert not [*actions("{{ " + '"a" ' * 100)]


@pytest.mark.parametrize(
    ("action", "count"),
    [
        ("with .Release", 1),
        ("with $.Chart.Name", 1),
        ('with .Values.q | default "x"', 1),
        ('with default "x" .Values.q', 1),
        ('range splitList "," "a,b"', 1),
        ("if .Release.IsUpgrade", 2),
        ("with .Chart.AppVersion", 2),
        ('with .Values.q | default ""', 2),
        ('if eq "y" (.Values.q | default "x")', 2),
        ('range splitList "," .Values.q | compact', 2),
    ],
)
def test_only_conditions_that_can_be_empty_have_an_empty_branch(action: str, count: int) -> None:
    assert len(describe("{{ " + action + " }}{{ end }}")) == count
