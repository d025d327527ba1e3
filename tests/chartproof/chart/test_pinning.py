"""`render_pinned` makes random functions repeatable, and otherwise behaves like `render`."""

import re
from pathlib import Path

import pytest

from chartproof.chart.helm.options import RenderOptions
from chartproof.chart.rendering.pinning import EARLY, FIXED, LATE, Draw, render_pinned
from chartproof.chart.rendering.render import TemplateError
from tests.support.inline import write_chart

PEM = r"-----BEGIN [A-Z ]+-----\n.+\n-----END [A-Z ]+-----\n"
SHAPES = {
    "randAlphaNum 70": r"[A-Za-z0-9]{70}",
    "8 | randAlpha | lower": r"[a-z]{8}",
    "randNumeric (len (list 1 2))": r"\d\d",
    'print "keys)|" (randAscii 3) -': r"keys\)\|.{3}",
    "randBytes 4": r"[\w+/]{6}==",
    'repeat (randInt 1 3) "a"': "aa?",
    'shuffle "abc"': "[abc]{3}",
    'keys (dict "a" 1 "b" 2) (dict "c" 3) | join ""': "[abc]{3}",
    'range $it := values (dict "a" (dict "x" 1) "b" (dict "x" 2)) }}{{ $it.x }}{{ end': "12|21",
    "print uuidv4": r"[0-9a-f]{8}-[0-9a-f]{4}-4[0-9a-f]{3}-8[0-9a-f]{3}-[0-9a-f]{12}",
    "ago 1": r"\d+s",
    "now.Year": r"20\d\d",
    'genPrivateKey "rsa"': PEM,
    '(genSelfSignedCert "a" nil (list "a") 1).Key': PEM,
    '(genSignedCertWithKey "a" nil nil 1 (genCA "a" 1) (genPrivateKey "rsa")).Cert': PEM,
    '$ca := genCA "a" 1 }}{{ (buildCustomCert (b64enc $ca.Cert) (b64enc $ca.Key)).Cert': PEM,
    'htpasswd "me" "a"': r"me:\$2a\$10\$.{53}",
    'encryptAES "key" "a"': r"[\w+/=]+",
    "tpl .Values.text .": r"a-\w{4}",
    'tpl (.Files.Get "file") .': r"b-\w{5}",
}


def output(folder: Path, expression: str, draw: Draw) -> str:
    files = {"templates/NOTES.txt": f"{{{{ {expression}}}}}", "file": "b-{{ randAlpha 5 }}"}
    values = {"text": "a-{{ randAlpha 4 }}"}
    return render_pinned(write_chart(folder, files), values, RenderOptions(), draw).notes


@pytest.mark.parametrize("expression", SHAPES)
def test_random_function_repeats_within_a_draw_and_differs_between_draws(
    expression: str, tmp_path: Path
) -> None:
    early, late = output(tmp_path, expression, EARLY), output(tmp_path, expression, LATE)
    assert early != late
    assert late == output(tmp_path, expression, LATE)
    assert re.fullmatch(SHAPES[expression], early)
    assert re.fullmatch(SHAPES[expression], late)


def test_calls_of_a_shared_helper_differ_in_an_early_draw(tmp_path: Path) -> None:
    expression = 'range list "a" "b" }}{{ randAlpha 20 }} {{ end'
    assert len(set(output(tmp_path, expression, EARLY).split())) == 2


@pytest.mark.parametrize(
    "expression",
    ['randAlpha "3"', "keys 1", 'genCA "a" "1"', "randInt 1 1", "date now", "date 1 now"],
)
def test_wrong_argument_raises_the_charts_own_error(expression: str, tmp_path: Path) -> None:
    with pytest.raises(TemplateError) as raised:
        output(tmp_path, expression, LATE)
    assert "chartproof." not in str(raised.value)


@pytest.mark.parametrize(
    ("expression", "expected"),
    [
        ('now | date "15:04 MST" | quote', '"12:00 UTC"'),
        ("htmlDate now", "2020-01-01"),
        ('date "15:04" 60', "00:01"),
        ('toDate "15:04 -0700" "09:30 +0545" | date "15:04"', "09:30"),
    ],
)
def test_date_is_formatted_in_its_own_zone_and_a_number_in_utc(
    expression: str, expected: str, tmp_path: Path
) -> None:
    assert output(tmp_path, expression, FIXED) == expected


@pytest.mark.parametrize(
    ("action", "escape"),
    [
        ('{{ date "2006" 0 }}', "{{`%s`}}"),
        ('{{ now | date "2006" }}', "{{ `first line\n%s\nlast line` }}"),
        ("{{ randAlpha 8 }}", '{{ "%s" }}'),
        ("{{ uuidv4 }}", "{{/* a lone ` */}}{{ print `%s` }}"),
    ],
)
def test_action_that_is_both_escaped_and_plain_is_pinned_only_where_it_runs(
    action: str, escape: str, tmp_path: Path
) -> None:
    template = "{{ randAlpha 20 }} {{ tpl (toYaml .Values) . }}"
    chart = write_chart(tmp_path, {"templates/NOTES.txt": template})
    values = {"escaped": escape % action, "plain": action}

    first, second = (render_pinned(chart, values, RenderOptions(), FIXED).notes for _ in range(2))

    assert first == second
    assert first.count(action) == 1


def test_action_that_spans_lines_after_to_yaml_is_pinned(tmp_path: Path) -> None:
    chart = write_chart(tmp_path, {"templates/NOTES.txt": "{{ tpl (toYaml .Values) . }}"})
    values = {"folded": "{{ now | htmlDate }} " * 20, "indented": "{{ now\n| htmlDate | trim }}"}

    assert render_pinned(chart, values, RenderOptions(), FIXED).notes.count("2020-01-01") == 21
