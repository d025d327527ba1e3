"""Objects that lack the namespace that the rest of their chart sets."""

from pathlib import Path

import pytest

from chartproof.chart.config.cases import Case
from chartproof.lint.run import LintOptions
from tests.chartproof.lint.unwaived import lint
from tests.support.inline import found_in, write_chart

NAMED = "kind: ConfigMap\nmetadata: {name: a, namespace: shop}"
BARE = "kind: Service\nmetadata: {name: b}"
TEST = "kind: Pod\nmetadata: {name: b, annotations: {helm.sh/hook: test}}"


@pytest.mark.parametrize(
    ("documents", "reported"),
    [
        ([NAMED, NAMED, BARE], ["Service/b"]),
        ([NAMED, NAMED, BARE, BARE], []),
        ([BARE], []),
        ([NAMED, NAMED, TEST], []),
        ([NAMED, NAMED, "{{ toYaml .Values.extra }}"], []),
    ],
)
def test_only_a_minority_of_the_charts_own_objects_is_reported(
    documents: list[str], reported: list[str]
) -> None:
    template, values = "\n---\n".join(documents), "extra: {kind: Secret}"
    findings = found_in("namespace-is-set-everywhere", template, values=values)
    assert [finding.object for finding in findings] == reported


def test_object_behind_a_switch_is_reported_once_without_a_written_case(tmp_path: Path) -> None:
    optional = "{{ if .Values.web.enabled }}\n" + BARE + "\n{{ end }}"
    files = {
        "templates/a.yaml": f"{NAMED}\n---\n{NAMED}",
        "templates/b.yaml": optional,
        "values.yaml": "web: {enabled: false}",
    }
    chart = write_chart(tmp_path, files)

    def cases_reported(case: Case) -> list[tuple[str, ...]]:
        findings = lint(chart, [case], LintOptions(generates_cases=True))
        return [it.cases for it in findings if it.rule == "namespace-is-set-everywhere"]

    assert cases_reported(Case("defaults")) == [("--set web.enabled=true",)]
    assert cases_reported(Case("on", sets=("web.enabled=true",))) == [("on",)]
