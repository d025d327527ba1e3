"""A large chart renders the same with and without the tokens for its long texts."""

from pathlib import Path
from unittest.mock import Mock

import pytest

from chartproof.chart.helm import helm_sdk
from chartproof.chart.helm.options import RenderOptions
from chartproof.chart.rendering import long_texts
from chartproof.chart.rendering.render import render_files
from chartproof.errors import ChartproofError
from tests.support.inline import CHART_YAML, write_chart

LONG = "\n \n" + "".join(f"  key{number}: é & <b>\r\n" for number in range(1000)) + "\n \n"
INCLUDE = '{{ include (print .Template.BasePath "/" .Values.file) %s | sha256sum }}'
CHARTS = {
    "plain": {"templates/a.yaml": LONG},
    "trimmed": {"templates/a.yaml": f"a {{{{- if true -}}}}{LONG}{{{{- end -}}}} b"},
    "repeated": {
        "templates/a.yaml": f"{{{{ range until 2 }}}}{LONG}{{{{ . }}}}{LONG}{{{{ end }}}}"
    },
    "off": {"templates/a.yaml": f"{{{{ if false }}}}{LONG}{{{{ end }}}}"},
    "comment": {"templates/a.yaml": f"{{{{/* {LONG} */}}}}"},
    "string": {"templates/a.yaml": f"{{{{ `{LONG}` | upper }}}}"},
    "no-value": {"templates/a.yaml": f"{LONG}<no value>{LONG}"},
    "defined": {
        "templates/a.yaml": f'{{{{ define "a" }}}}{LONG}{{{{ end }}}}{{{{ include "a" . | len }}}}'
    },
    "included": {"templates/a.yaml": LONG, "templates/b.yaml": INCLUDE % "."},
    "included-with-a-number": {"templates/a.yaml": LONG, "templates/b.yaml": INCLUDE % "1"},
    "no-template": {
        "files/templates/a.yaml": LONG,
        "templates/b.yaml": '{{ .Files.Get "files/templates/a.yaml" }}',
    },
    "alias": {
        "Chart.yaml": CHART_YAML + "dependencies: [{name: db, alias: store, version: 1.x}]",
        "charts/db/Chart.yaml": CHART_YAML.replace("shop", "db"),
        "charts/db/templates/a.yaml": LONG,
    },
    "crash": {"templates/a.yaml": LONG + "{{ .Values.missing.key }}"},
    "refusal": {"templates/a.yaml": LONG + '{{ fail "no" }}'},
    "not-utf8": {"templates/a.yaml": LONG + '{{ "é" | trunc 1 }}'},
}


@pytest.mark.parametrize("name", CHARTS)
def test_output_and_errors_stay_the_same(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, name: str
) -> None:
    chart = write_chart(tmp_path, CHARTS[name])

    def outcome() -> object:
        try:
            return render_files(chart, {"file": "a.yaml"}, RenderOptions())
        except ChartproofError as error:
            return type(error), str(error)

    expected = outcome()
    monkeypatch.setattr(long_texts, "LARGE_ARCHIVE", 0)
    assert outcome() == expected


def test_helm_gets_no_long_text_of_a_large_chart(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    chart = write_chart(tmp_path, {"templates/a.yaml": LONG * 60})
    render = Mock(wraps=helm_sdk.render)
    monkeypatch.setattr(helm_sdk, "render", render)

    assert render_files(chart, {}, RenderOptions()).files == {"shop/templates/a.yaml": LONG * 60}
    assert len(render.call_args.args[0]) < len(chart.archive) / 50
