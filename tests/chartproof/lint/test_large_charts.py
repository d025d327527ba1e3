"""In a large chart, lint experiments with a few templates, and still reports the same findings."""

from pathlib import Path
from unittest.mock import Mock

import pytest

from chartproof.chart.case_generation import search
from chartproof.chart.config.cases import Case
from chartproof.chart.helm import helm_sdk
from tests.chartproof.lint.unwaived import lint
from tests.support.inline import write_chart

CASES = [Case("defaults")]
SWITCHES = [f"switch{number}" for number in range(12)]
CONFIG_MAP = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: %s}\n"
UNKNOWN_FIELD = CONFIG_MAP % "a" + "{{ if %s }}\ndta: {}\n{{ end }}\n"
BOTH = '{{ define "both" }}{{ if and .Values.switch2 .Values.switch9 }}1{{ end }}{{ end }}'
FILES = {
    "values.yaml": "".join(f"{name}: false\n" for name in SWITCHES),
    "templates/a.yaml": UNKNOWN_FIELD % 'include "both" .',
    "templates/_helpers.tpl": BOTH,
    "templates/other.yaml": CONFIG_MAP % "other"
    + "".join(f"{{{{ if .Values.{name} }}}}# on{{{{ end }}}}\n" for name in SWITCHES),
}
# Helm renders z.yaml before a.yaml.
VARIANTS = {
    "independent": {},
    "refuses": {
        "templates/z.yaml": "{{ if and .Values.switch9 (not .Values.switch5) }}"
        '{{ fail "no" }}{{ end }}'
    },
    "writes": {
        "templates/z.yaml": '{{ $_ := set .Values "written" .Values.switch5 }}',
        "templates/a.yaml": UNKNOWN_FIELD % ".Values.written",
    },
    "writes-what-a-switch-sets-too": {
        "templates/z.yaml": '{{ $_ := set .Values "switch9" true }}',
    },
    "is-included-by-a-computed-path": {
        "templates/z.yaml": "{{ if .Values.switch5 }}# on{{ end }}",
        "templates/a.yaml": UNKNOWN_FIELD
        % 'include (printf "%s/%c.yaml" .Template.BasePath 122) .',
    },
}


@pytest.mark.parametrize("variant", VARIANTS)
def test_findings_are_the_same_whatever_a_skipped_template_does(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, variant: str
) -> None:
    chart = write_chart(tmp_path, FILES | VARIANTS[variant])
    expected = lint(chart, CASES)
    assert "unknown field 'dta'" in [finding.message for finding in expected]

    monkeypatch.setattr(search, "WORTH_SKIPPING", 0)

    assert lint(chart, CASES) == expected


def test_large_chart_is_rendered_whole_less_often(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    chart = write_chart(tmp_path, FILES)

    def whole_renders() -> int:
        render = Mock(wraps=helm_sdk.render)
        with monkeypatch.context() as patch:
            patch.setattr(helm_sdk, "render", render)
            lint(chart, CASES)
        return sum(b"name: other" in call.args[0] for call in render.call_args_list)

    before = whole_renders()
    monkeypatch.setattr(search, "WORTH_SKIPPING", 0)
    assert whole_renders() < before - 5
