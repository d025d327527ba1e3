"""A Python worker of `kind: CronJob` can run a command of the project's own."""

import json

import pytest

from chartproof import RenderOptions
from tests.chart.support.pods import container, containers, helm_test_pod, violations
from tests.chart.support.refusals import refusals

COMMAND = ["python", "manage.py", "receipts"]
RECEIPTS = {"role": "producer", "kind": "CronJob", "command": COMMAND}
IMAGE = {"image": {"repository": "shop/workers", "tag": "1"}}


def project(defaults=None, **receipts):
    """Return the values of a project with a consumer of `mail`, and the command."""
    files = {"manage.py": "", "worker.py": "", "requirements.txt": "django"}
    return {
        "workerDefaults": {"code": {"files": files}, **(defaults or {})},
        "producer": {"enabled": False},
        "consumer": {"handler": "worker:app", "queues": ["mail"]},
        "tests": {"enabled": False},
        "workers": {"receipts": RECEIPTS | receipts},
    }


def job(release):
    return release.get("CronJob", "receipts").body["spec"]["jobTemplate"]["spec"]


def variables(body):
    return {each["name"]: each.get("value") for each in body["env"]}


def queues(release):
    """Return the queues that the release declares, and those of them that nobody consumes."""
    state = json.loads(release.get("ConfigMap", "reconciler-state").body["data"]["release.json"])
    return state["queues"], [name for _, name in state.get("unconsumed_queues", [])]


@pytest.mark.parametrize("image", [{}, IMAGE], ids=["no image", "image"])
def test_command_gets_the_code_the_packages_the_login_and_the_variables(render, image):
    release = render(project(image | {"env": {"TZ": "UTC"}}, args=["--year=$(YEAR)"]))

    pod = job(release)["template"]["spec"]
    main = container(pod, "receipts")
    assert (main["command"], main["args"]) == (COMMAND, ["--year=$(YEAR)"])
    assert main["workingDir"] == "/src"
    assert variables(main)["TZ"] == "UTC"
    mounts = {each["name"] for each in main["volumeMounts"]}
    assert mounts >= {"code-files", "packages", "login"}
    assert [each["name"] for each in pod["initContainers"]] == [
        "copy-code",
        "install",
        "wait-for-broker",
    ]
    assert container(pod, "wait-for-broker")["command"] == ["workers", "wait"]
    assert [each["name"] for each in containers(pod) if "args" in each] == ["receipts"]
    assert not list(violations(pod))


def test_command_whose_code_is_in_its_image_keeps_the_images_folder(render):
    release = render(project(IMAGE | {"code": {"files": {"requirements.txt": "django"}}}))

    assert "workingDir" not in container(job(release)["template"]["spec"], "receipts")


def test_command_gets_no_probe_and_no_port_even_from_the_defaults(render):
    release = render(project({"livenessProbe": {"httpGet": {"path": "/livez", "port": 8080}}}))

    main = container(job(release)["template"]["spec"], "receipts")
    assert not [key for key in main if key.endswith(("Probe", "ports"))]


def test_command_has_a_queue_only_if_it_names_one(render):
    without, named = (render(project(**own)) for own in ({}, {"queue": "receipts"}))

    assert queues(without) == (["mail"], [])
    assert queues(named) == (["mail", "receipts"], ["receipts"])
    for release, queue in (without, None), (named, "receipts"):
        wait = container(job(release)["template"]["spec"], "wait-for-broker")
        assert variables(wait).get("MQ_QUEUE") == queue
        assert "MQ_SOURCE" not in variables(wait)


def test_command_beside_a_source_needs_no_queue_or_source_of_its_own(render):
    producer = {"source": "outbox:feed", "queue": "mail"}

    assert job(render(project() | {"producer": producer}))


def test_upgrade_does_not_take_a_command_for_the_sample_producer(render):
    values = {"producer": {"kind": "CronJob", "command": COMMAND}, "consumer": {"enabled": False}}
    running = render(values).get("CronJob", "producer").body
    running["metadata"]["namespace"] = "default"

    release = render(values, RenderOptions(is_upgrade=True, objects=(json.dumps(running),)))

    assert helm_test_pod(release).body["spec"]["containers"][0]["command"][0] == "workers"
    assert "sample" not in release.notes


@pytest.mark.parametrize(
    ("defaults", "own", "limit"),
    [({}, {}, 0), ({}, {"backoffLimit": 2}, 2), ({"backoffLimit": 3}, {}, 3)],
)
def test_failed_command_runs_again_only_on_request(render, defaults, own, limit):
    assert job(render(project(defaults, **own)))["backoffLimit"] == limit


@pytest.mark.parametrize(
    ("own", "start"),
    [
        ({"kind": "Deployment"}, "command is set, but the chart starts `workers`"),
        ({"source": "orders:read"}, "source is set, but the worker runs its command"),
        ({"livenessProbe": {"exec": {"command": ["true"]}}}, "livenessProbe is set, but the"),
        ({"ports": [{"name": "a", "containerPort": 1}]}, "ports is set, but the worker runs"),
        ({"command": [], "args": ["a"], "source": "a:b"}, "args is set, but the chart starts"),
    ],
)
def test_value_that_would_be_ignored_is_refused(render, own, start):
    [error] = refusals(render, project(**own))

    assert error.startswith(f"workers.receipts.{start}")


def test_producer_in_a_deployment_is_told_how_to_run_its_command(render):
    [error] = refusals(render, project(kind="Deployment"))

    assert "set workers.receipts.kind to CronJob" in error
