"""A release of real size fits the limits of RabbitMQ, Kubernetes, KEDA and Helm."""

import re
from pathlib import Path
from typing import Any

import pytest
import yaml

from admin.topology.objects import delay_queue_names
from chartproof import Chart, Release, RenderOptions, merge
from chartproof import render as render_chart
from chartproof.lint.release_size import secret_size
from chartproof.lint.rules import name_fits_its_limits
from devcluster import CHART
from rabbitmq_workers import App
from rabbitmq_workers.cli.values.generate import chart_values
from tests.chart.support.refusals import refusals
from tests.chart.support.rendering import Render
from tests.chart.support.sizes import spare_bytes
from tests.support import company
from tests.support.command_line import runner
from tests.support.company_app import JOBS, JOBS_QUEUE, QUEUES, TEAMS
from tests.support.guide import read_files
from tests.support.reconciler_pod import desired

KIB = 1024
MONITORS = ("serviceMonitor", "podMonitor", "prometheusRule", "dashboards")
VALUES = company.values(
    workerDefaults={"autoscaling": {"type": "keda"}},
    monitoring={name: {"enabled": True} for name in MONITORS},
)
MANY = [f"orders.region-{number}.created" for number in range(200)]


@pytest.fixture(scope="module")
def release(chart: Chart) -> Release:
    return render_chart(chart, VALUES, company.OPTIONS)


def permissions(release: Release, role: str) -> dict[str, str]:
    (user,) = (each for each in desired(release)["users"] if each["role"] == role)
    return dict(user["permissions"]["/"])


def with_companions(*queues: str) -> set[str]:
    return {
        name for queue in queues for name in (queue, f"{queue}.dead", *delay_queue_names(queue))
    }


@pytest.mark.slow
def test_company_with_keda_and_monitoring_passes_lint(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    file = tmp_path / "company.yaml"
    file.write_text(yaml.safe_dump(VALUES))
    lint = runner(monkeypatch, capsys, "lint", "--strict")

    ended = lint(CHART, "--values", file, "--release", company.OPTIONS.release)

    assert ended.code == 0, ended


def test_company_leaves_room_in_each_config_map_and_in_helms_secret(release: Release) -> None:
    spare = {each.short_name: spare_bytes(each) for each in release.of_kind("ConfigMap")}
    spare["Helm's Secret"] = 1024 * KIB - secret_size(release)

    print(f"\nspare bytes: {spare}")
    assert min(spare.values()) > 32 * KIB


def test_cron_jobs_of_a_long_release_keep_their_own_names(release: Release) -> None:
    for job, cron_job in zip(sorted(JOBS), release.of_kind("CronJob"), strict=True):
        assert re.fullmatch(rf"order-.+-{job.replace('_', '-')}-\w{{8}}", cron_job.name)


def test_scaled_objects_of_a_long_release_leave_room_for_kedas_prefix(release: Release) -> None:
    """KEDA's webhook checks this in verifyName, since 2.20."""
    for team, scaled in zip(sorted(TEAMS), release.of_kind("ScaledObject"), strict=True):
        assert team in scaled.name
        assert len(f"keda-hpa-{scaled.name}") <= 63
        assert scaled.body["spec"]["scaleTargetRef"]["name"] == release.get("Deployment", team).name


def test_cron_jobs_of_two_long_releases_fit_their_limit_and_differ(render: Render) -> None:
    job = {"role": "producer", "kind": "CronJob", "source": "shop:rows"}
    names = {
        each.name
        for name in ("order-platform-production-eu", "order-platform-production-us")
        for each in render(
            {"workers": {"invoice-backfill": job}}, options=RenderOptions(release=name)
        ).of_kind("CronJob")
    }
    assert [len(name) <= 52 and "invoice-backfill" in name for name in names] == [True, True]


def test_workers_per_queue_keep_their_queues_names_as_far_as_a_label_allows(render: Render) -> None:
    app = App()
    for queue in (*QUEUES, "q" * 100):
        app.consumer(queue)(print)
    wide = {"users": {"shop-app": {"permissions": {"/": {"read": ".*"}}}}}
    values = chart_values(app, "shop:app", per_queue=True) | wide

    release = render(values, options=company.OPTIONS)

    assert release.get("Deployment", "on-notifications-shipment-cancelled")
    assert list(name_fits_its_limits.check(release)) == []


def test_permission_for_30_queues_matches_no_similar_name(release: Release) -> None:
    own = with_companions(*QUEUES, JOBS_QUEUE)
    similar = {other for name in own for other in (f"a{name}", f"{name}s", name.replace(".", "-"))}
    pattern = permissions(release, company.USER)["read"]

    candidates = with_companions(*own, "") | similar
    assert {name for name in candidates if re.search(pattern, name)} == own


@pytest.mark.parametrize(
    ("worker", "login", "path"),
    [
        ({}, "the workers' shared user", "users.NAME"),
        ({"user": "shop"}, "users.shop", "users.shop"),
        ({"user": "shop", **company.OWN_IMAGE}, "users.shop", "users.shop"),
    ],
    ids=["shared login", "own user", "own image"],
)
def test_200_queues_without_a_listed_permission_are_refused_with_advice(
    render: Render, worker: dict[str, Any], login: str, path: str
) -> None:
    found = refusals(render, {"users": {"shop": {}}, "consumer": {"queues": MANY, **worker}})

    (error,) = (each for each in found if each.startswith(f"{login} needs a read permission"))
    assert "RabbitMQ allows 1024. Give each worker its own `user`" in error
    assert f"{path}.permissions./.read" in error


def test_200_queues_with_the_guides_permission_need_no_names(render: Render) -> None:
    guide = yaml.safe_load(read_files("guides/chart/resources.md")["many-queues.yaml"])
    release = render(merge(guide, {"consumer": {"user": "shop-app", "queues": MANY}}))

    assert permissions(release, "shop-app")["read"] == r"^orders\."
    assert min(map(spare_bytes, release.manifests)) > 0


def test_new_queue_or_exchange_changes_no_permission_with_the_pattern_for_long_jobs(
    render: Render,
) -> None:
    """From RabbitMQ 4.3.9, a change would close the connections, and repeat the running jobs."""

    def with_queues(own: dict[str, Any], *queues: str) -> dict[str, str]:
        values = {
            "users": {"reports-app": {}},
            "consumer": {"user": "reports-app", "queues": list(queues)},
            "exchanges": {f"events.{queue}": {"type": "topic"} for queue in queues},
            "queues": {"reports.failures": {"bindings": {"reports.dead": [""]}}},
        }
        return permissions(render(merge(values, own)), "reports-app")

    guide = yaml.safe_load(read_files("guides/workers/long-jobs.md")["permissions.yaml"])
    before = ("reports", "reports.failures")

    assert with_queues(guide, *before) == with_queues(guide, *before, "reports.monthly")
    assert with_queues({}, *before) != with_queues({}, *before, "reports.monthly")


@pytest.mark.parametrize("listed", ["", "^orders$", r"\.dead$", "^orders", "^(?=audit)"])
def test_listed_permission_that_matches_only_some_names_keeps_the_others(
    render: Render, listed: str
) -> None:
    users = {"shop": {"permissions": {"/": {"read": listed}}}}
    release = render({"users": users, "consumer": {"user": "shop", "queues": ["orders", "mails"]}})
    pattern = permissions(release, "shop")["read"]

    own = with_companions("orders", "mails")
    assert {name for name in {*own, "payments"} if re.search(pattern, name)} == own


def test_notes_for_30_queues_and_workers_list_ten_and_count_the_rest(render: Render) -> None:
    workers = {queue.replace(".", "-"): {"role": "consumer", "queues": [queue]} for queue in QUEUES}
    policy = {"pattern": "ed$", "definition": {"message-ttl": 1}}
    policies = {f"ttl-{number}": policy for number in range(30)}
    defaults = {"type": "classic"}
    values = {"workers": workers, "queueDefaults": defaults, "policies": policies}

    notes = render(values | {"consumer": {"enabled": False}}).notes

    assert [notes.count(text) for text in ("--follow", "is classic", "has no effect")] == [10] * 3
    assert notes.count(" 20 more") == 3
