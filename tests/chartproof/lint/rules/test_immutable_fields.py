"""Immutable fields that would change in an upgrade."""

from pathlib import Path
from unittest.mock import Mock

import pytest

from chartproof.chart.helm import helm_sdk
from chartproof.chart.rendering.render import render
from chartproof.lint.rules import RULES
from tests.support.findings import found, location_of
from tests.support.inline import found_in, write_chart

RULE = "immutable-field-carries-no-version"


def test_immutable_field_containing_the_version_is_reported() -> None:
    findings = found("immutable-field-carries-no-version", "immutable-field-carries-no-version/bad")
    assert [location_of(finding) for finding in findings] == [
        (6, "StatefulSet/store", "spec.serviceName"),
        (10, "StatefulSet/store", "spec.selector.matchLabels[helm.sh/chart]"),
        (
            24,
            "StatefulSet/store",
            "spec.volumeClaimTemplates[0].metadata.labels[app.kubernetes.io/version]",
        ),
        (38, "Job/migrate", "spec.template.spec.containers[main].image"),
    ]


VERSIONED_CLAIM = """
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: data}
spec:
  {{- if eq .Chart.Version "1.0.0" }}
  accessModes: NOW
  {{- else }}
  accessModes: LATER
  {{- end }}
"""


@pytest.mark.parametrize(
    ("now", "later", "changed"),
    [
        ('["R"]', "R", "spec.accessModes"),
        ("R", '["R"]', "spec.accessModes"),
        ("[A]", "[A, B]", "spec.accessModes"),
        ("[A, B]", "[A, C]", "spec.accessModes[1]"),
        ("{}", "{a: 1}", "spec.accessModes.a"),
        ("{a: 1}", "{}", "spec.accessModes.a"),
    ],
)
def test_immutable_change_is_reported_at_deepest_field(now: str, later: str, changed: str) -> None:
    (finding,) = found_in(RULE, VERSIONED_CLAIM.replace("NOW", now).replace("LATER", later))
    assert finding.field == changed


def test_simulated_upgrade_changes_only_chart_versions() -> None:
    template = """
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  selector: {matchLabels: {version: {{ .Values.version }}}}
"""
    assert found_in(RULE, template, values="version: one\n") == []


CLAIM = """\
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: %s
spec:
  storageClassName: a{{ %s }}
"""


@pytest.mark.parametrize(
    ("action", "cause"),
    [
        (".Chart.Version", "the chart version"),
        ("randAlpha 16", "a random value or the time"),
        ('now | date "y2006"', "a random value or the time"),
        (".Release.IsUpgrade", ".Release.IsUpgrade"),
        (".Release.Revision", ".Release.Revision"),
    ],
)
def test_changing_field_is_reported_with_its_cause(action: str, cause: str) -> None:
    (finding,) = found_in(RULE, CLAIM % ("data", action))
    assert cause in finding.message


def test_random_value_that_lookup_may_keep_is_not_reported() -> None:
    old = 'lookup "v1" "PersistentVolumeClaim" .Release.Namespace "data"'
    action = f"(({old}).spec).storageClassName | default (randAlpha 16)"
    assert found_in(RULE, CLAIM % ("data", action)) == []


def test_object_named_after_the_revision_is_not_reported() -> None:
    assert found_in(RULE, CLAIM % ("data-{{ .Release.Revision }}", ".Chart.Version")) == []


def test_cases_with_the_same_immutable_fields_share_one_upgrade(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    template = CLAIM % ("data", ".Values.class") + "  resources: {{ .Values.size }}"
    chart = write_chart(tmp_path, {"templates/a.yaml": template})
    releases = [render(chart, {"class": name, "size": size}) for name in "ab" for size in range(9)]
    counted = Mock(wraps=helm_sdk.render)
    monkeypatch.setattr(helm_sdk, "render", counted)

    assert not [finding for release in releases for finding in RULES[RULE].findings(release)]
    assert counted.call_count == 2


def test_case_that_pins_the_version_hides_no_case_that_follows_it(tmp_path: Path) -> None:
    template = CLAIM % ("data", ".Values.tag | default .Chart.Version")
    chart = write_chart(tmp_path, {"templates/a.yaml": template})
    assert not [*RULES[RULE].findings(render(chart, {"tag": chart.version}))]
    assert [*RULES[RULE].findings(render(chart))]


def test_version_in_the_selector_of_a_deployment_is_reported() -> None:
    deployment = "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: web}\n"
    spec = "spec: {selector: {matchLabels: {version: v{{ .Chart.Version }} }}}"
    (finding,) = found_in(RULE, deployment + spec)
    assert finding.field == "spec.selector.matchLabels.version"
