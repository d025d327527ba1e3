"""Each entry of `schedules` is a CronJob that publishes a run with `workers tick`."""

import json
from typing import Any

import pytest

from chartproof import Chart, Release, ValuesError
from chartproof import render as render_chart
from rabbitmq_workers import App
from rabbitmq_workers.cli.values.generate import chart_values
from tests.chart.support.refusals import refusals
from tests.chart.support.rendering import Render
from tests.chart.support.workers import pod

DAILY = {"schedule": "@daily", "queue": "test"}
SCHEDULES = {"schedules": {"send_digest": DAILY}}
IMAGE = {"registry": "registry.example.com", "tag": "1"}


def tick_pod(release: Release) -> Any:
    [cron_job] = release.of_kind("CronJob")
    return cron_job.body["spec"]["jobTemplate"]["spec"]["template"]["spec"]


def volume(spec: Any, name: str) -> Any:
    [found] = (each for each in spec["volumes"] if each["name"] == name)
    return found


def shop(schedule: str, **options: Any) -> App:
    app = App()
    app.consumer("mails")(print)
    app.periodic(schedule, queue="mails", name="send_digest", **options)(lambda: None)
    return app


@pytest.mark.parametrize("per_queue", [False, True])
def test_periodic_handler_becomes_a_cron_job_that_knows_its_own_schedule(
    render: Render, per_queue: bool
) -> None:
    app = shop("0  3 * * *\n", time_zone="Europe/Berlin")
    release = render(chart_values(app, "shop:app", per_queue=per_queue))

    spec = release.get("CronJob", "send-digest").body["spec"]
    assert (spec["schedule"], spec["timeZone"]) == ("0 3 * * *", "Europe/Berlin")
    assert tick_pod(release)["containers"][0]["args"][1:] == [
        *("--schedule=0 3 * * *", "--time-zone=Europe/Berlin", "--", "mails", "send_digest")
    ]


@pytest.mark.parametrize("image", [{}, IMAGE], ids=["no image", "image"])
def test_tick_gets_nothing_of_the_app(render: Render, image: dict[str, str]) -> None:
    defaults = {
        "image": image,
        "code": {"files": {"theirs.py": "", "requirements.txt": "django"}},
        "env": {"DATABASE_URL": "theirs"},
        "envFrom": [{"secretRef": {"name": "theirs"}}],
        "extraInitContainers": [{"name": "theirs", "image": "a:1"}],
        "extraContainers": [{"name": "theirs-too", "image": "a:1"}],
        "extraVolumes": [{"name": "theirs", "persistentVolumeClaim": {"claimName": "a"}}],
        "extraVolumeMounts": [{"name": "theirs", "mountPath": "/data"}],
        "resources": {"limits": {"example.com/theirs": 1}},
        "serviceAccount": {"automount": True},
    }
    release = render(SCHEDULES | {"workerDefaults": defaults})
    spec = tick_pod(release)

    assert not [word for word in ("theirs", "/src", "worker-code") if word in json.dumps(spec)]
    assert not spec["automountServiceAccountToken"]
    assert ("initContainers" in spec) == (not image)
    assert pod(release, "consumer") == pod(render({"workerDefaults": defaults}), "consumer")


@pytest.mark.parametrize(
    "values",
    [
        {"broker": {"tls": {"enabled": True, "verifyClients": True}}},
        {"users": {"shop": {}}, "consumer": {"user": "shop"}},
        {"consumer": {"existingSecret": "shop"}},
        {"broker": {"enabled": False}, "externalBroker": {"existingSecret": "theirs"}},
    ],
    ids=["TLS", "user", "existing Secret", "external broker"],
)
def test_tick_logs_in_as_its_consumer_without_other_keys_of_its_secret(
    render: Render, values: dict[str, Any]
) -> None:
    release = render(SCHEDULES | values)
    tick, consumer = tick_pod(release), pod(release, "consumer")

    assert tick["volumes"] == consumer["volumes"]
    assert "envFrom" not in tick["containers"][0]


def test_tick_keeps_the_certificate_that_its_consumer_names(render: Render) -> None:
    consumer = {
        "env": {"MQ_TLS_CA": "/ca/ca.crt", "https_proxy": "http://proxy"},
        "extraVolumes": [{"name": "ca", "secret": {"secretName": "{{ .Release.Name }}-ca"}}],
        "extraVolumeMounts": [{"name": "ca", "mountPath": "/ca"}],
    }
    spec = tick_pod(render(SCHEDULES | {"consumer": consumer}))
    [container] = spec["containers"]

    assert {"MQ_TLS_CA", "https_proxy"} <= {each["name"] for each in container["env"]}
    assert {"name": "ca", "mountPath": "/ca"} in container["volumeMounts"]
    assert volume(spec, "ca")["secret"] == {"secretName": "release-name-ca"}


def test_tick_keeps_the_variables_that_its_own_variables_and_mounts_refer_to(
    render: Render,
) -> None:
    password = {"secretKeyRef": {"name": "proxy", "key": "password"}}
    needed = {
        "HTTPS_PROXY": "http://$(PROXY_LOGIN)@proxy",
        "PROXY_LOGIN": "me:$(PROXY_PASSWORD)",
        "PROXY_PASSWORD": password,
        "MQ_TLS_CA": "/ca/$$(THEIRS).crt",
        "NO_PROXY": "$(KUBERNETES_SERVICE_HOST),.svc",
        "ZONE": "north",
    }
    consumer = {
        "env": needed | {"THEIRS": "$(DATABASE)"},
        "envFrom": [{"secretRef": {"name": "theirs"}}],
        "extraVolumes": [{"name": "ca", "secret": {"secretName": "ca"}}],
        "extraVolumeMounts": [{"name": "ca", "mountPath": "/ca", "subPathExpr": "$(ZONE)"}],
    }
    spec = tick_pod(render(SCHEDULES | {"consumer": consumer}))

    for container in (*spec["initContainers"], *spec["containers"]):
        names = {each["name"] for each in container["env"]}
        assert names.intersection(consumer["env"]) == needed.keys()
        assert "envFrom" not in container


@pytest.mark.parametrize(
    "source", [{"envFrom": [{"secretRef": {"name": "proxy"}}]}, {"existingSecret": "proxy"}]
)
def test_tick_keeps_the_secret_that_must_hold_a_variable_that_it_refers_to(
    render: Render, source: dict[str, Any]
) -> None:
    consumer = {"env": {"HTTPS_PROXY": "http://me:$(PROXY_PASSWORD)@proxy"}, **source}

    [install] = tick_pod(render(SCHEDULES | {"consumer": consumer}))["initContainers"]

    assert install["envFrom"] == [{"secretRef": {"name": "proxy"}}]


def test_long_names_give_different_cron_jobs_that_fit(render: Render) -> None:
    keys = [f"_Send_the_weekly_digest_to_{whom}" for whom in ("customers", "suppliers")]
    release = render({"schedules": dict.fromkeys(keys, DAILY)})

    names = {each.name for each in release.of_kind("CronJob")}
    assert [len(name) for name in names] == [52, 52]


def test_null_turns_a_schedule_off(render: Render) -> None:
    assert not render({"schedules": {"send_digest": None}}).of_kind("CronJob")


@pytest.mark.parametrize(
    ("schedules", "refusal"),
    [
        ({"a": DAILY | {"queue": "tset"}}, "schedules.a.queue is tset, which no enabled consumer"),
        ({"a_b": DAILY, "a-b": DAILY}, "schedules.a_b and schedules.a-b would both be the CronJob"),
    ],
)
def test_schedule_that_could_not_run_is_refused(
    render: Render, schedules: dict[str, Any], refusal: str
) -> None:
    [found] = refusals(render, {"schedules": schedules})
    assert found.startswith(refusal)


@pytest.mark.parametrize("text", ["daily", "@every 1h", "TZ=UTC 0 3 * *", "0 0 3 * * *"])
def test_malformed_schedule_is_refused(render: Render, text: str) -> None:
    with pytest.raises(ValuesError, match=r"schedules.a.schedule"):
        render({"schedules": {"a": DAILY | {"schedule": text}}})


def test_new_pod_field_of_a_worker_reaches_its_tick(chart: Chart) -> None:
    """Pretend that the pods' priority class is a new value, `rank`."""
    changed = chart.without_schema.with_actions(
        lambda action: action.replace(".componentValues.priorityClassName", ".componentValues.rank")
    )

    release = render_chart(changed, SCHEDULES | {"consumer": {"rank": "high"}})

    assert tick_pod(release)["priorityClassName"] == "high"
