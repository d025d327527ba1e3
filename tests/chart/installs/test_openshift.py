"""OpenShift assigns user and group ids, and refuses a pod that names others."""

import re
from pathlib import Path

import pytest

from chartproof import Chart, Release, RenderOptions, load_values, render
from tests.chart.support.parents import with_aliases
from tests.chart.support.pods import pod_specs, violations

OPENSHIFT = RenderOptions(api_versions=("security.openshift.io/v1",))
EVERY_KIND_OF_POD = [
    r"broker.replicas=3,workerDefaults.code.files.shop\.py=pass",
    "schedules.nightly.schedule=@daily,schedules.nightly.queue=test",
    "users.app.password=a,workers.own.role=consumer,workers.own.user=app",
    "workers.own.framework=none,workers.own.image.repository=mine,workers.own.image.tag=v1",
    "consumer.securityContext.runAsUser=1000",
]


def id_fields(release: Release) -> set[str]:
    return set(re.findall(r"\b(runAsUser|runAsGroup|fsGroup):", str(release)))


@pytest.mark.parametrize("is_subchart", [False, True])
@pytest.mark.parametrize(
    ("mode", "options", "has_ids"),
    [
        ("", OPENSHIFT, False),
        ("", RenderOptions(), True),
        ("force", RenderOptions(), False),
        ("disabled", OPENSHIFT, True),
    ],
)
def test_pods_name_no_id_on_openshift_unless_the_adaptation_is_disabled(
    chart: Chart,
    tmp_path: Path,
    is_subchart: bool,
    mode: str,
    options: RenderOptions,
    has_ids: bool,
) -> None:
    values = load_values(sets=EVERY_KIND_OF_POD)
    if is_subchart:
        chart, values = with_aliases(chart, tmp_path, "mq"), {"mq": values}
    if mode:
        values["global"] = {"compatibility": {"openshift": {"adaptSecurityContext": mode}}}

    release = render(chart, values, options)

    assert id_fields(release) == ({"runAsUser", "runAsGroup", "fsGroup"} if has_ids else set())
    assert not [violation for _, pod in pod_specs(release) for violation in violations(pod)]


def test_pods_on_a_shared_broker_name_no_id_on_openshift(chart: Chart) -> None:
    values = load_values([chart.path / "profiles/external-broker.yaml"])
    assert not id_fields(render(chart, values, OPENSHIFT))
