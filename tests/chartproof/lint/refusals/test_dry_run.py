"""`lint --server` with responses that a test cluster doesn't give."""

import json
import os
from collections.abc import Callable
from contextlib import nullcontext
from pathlib import Path
from typing import Any

import httpx
import pytest

from chartproof.kubernetes.api_server import ApiServer
from chartproof.kubernetes.status import causes
from chartproof.lint import dry_run
from tests.support.command_line import Ended, Run, runner
from tests.support.inline import write_chart

SECRET = """\
apiVersion: v1
kind: Secret
metadata: {name: "a?b", namespace: "x/../../y?dryRun=#"}
stringData:
  password: hunter2-hunter2
"""
RESOURCES = [
    {"name": "secrets/sub", "kind": "Secret", "namespaced": True},
    {"name": "secrets", "kind": "Secret", "namespaced": True},
]
Lint = Callable[[int, str], Ended]


@pytest.fixture
def run(tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]) -> Run:
    write_chart(tmp_path / "chart", {"templates/a.yaml": SECRET})
    return runner(monkeypatch, capsys, "lint", str(tmp_path / "chart"), "--output=json")


@pytest.fixture
def writes() -> list[httpx.Request]:
    return []


@pytest.fixture
def lint(run: Run, monkeypatch: pytest.MonkeyPatch, writes: list[httpx.Request]) -> Lint:
    """Return a function that lints against a server with one response to every write."""

    def with_response(code: int, message: str) -> Ended:
        def respond(request: httpx.Request) -> httpx.Response:
            if request.method == "GET":
                return httpx.Response(200, json={"resources": RESOURCES})
            writes.append(request)
            return httpx.Response(code, json={"message": message})

        client = httpx.Client(base_url="http://localhost", transport=httpx.MockTransport(respond))
        monkeypatch.setattr(dry_run, "connect", lambda name: nullcontext(ApiServer(name, client)))
        return run("--server", "test")

    return with_response


def server_findings(ended: Ended) -> list[dict[str, Any]]:
    return [it for it in json.loads(ended.out) if it["rule"] == "server-accepts-the-object"]


@pytest.mark.parametrize(
    ("code", "message", "severities"),
    [
        (201, "", []),
        (409, "already exists", []),
        (403, "violates PodSecurity", ["error"]),
        (403, 'User "a" cannot create resource "secrets"', ["warning"]),
        (400, 'admission webhook "a" does not support dry run', ["warning"]),
        (500, "failed calling webhook", ["warning"]),
    ],
)
def test_only_a_refusal_of_the_object_is_an_error(
    lint: Lint, code: int, message: str, severities: list[str]
) -> None:
    assert [it["severity"] for it in server_findings(lint(code, message))] == severities


def test_hostile_names_cannot_escape_the_dry_run(lint: Lint, writes: list[httpx.Request]) -> None:
    lint(422, "provided port is already allocated")
    assert {it.url.path for it in writes} == {"/api/v1/namespaces/-/secrets"}
    assert [it.url.params.get_list("dryRun") for it in writes] == [["All"], ["All"]]


def test_secret_that_a_webhook_repeats_is_masked(lint: Lint) -> None:
    (finding,) = server_findings(lint(400, "weak: hunter2-hunter2, aHVudGVyMi1odW50ZXIy"))
    assert finding["message"] == "the API server refuses it: weak: ***, ***"


def test_expired_login_is_an_input_error(lint: Lint) -> None:
    assert lint(401, "Unauthorized").code == 2


@pytest.mark.parametrize(
    ("message", "expected"),
    [
        ('Invalid value: "a: \\"}b": is bad', "Invalid value: is bad"),
        ('Invalid value: core.Pod{Env:[]E{E{Value:"a"}}, B: (*int)(nil)}: no', "Invalid value: no"),
        ('Duplicate value: {"name": "a"}', "Duplicate value"),
        ("Invalid value: must be odd", "Invalid value: must be odd"),
        ("Required value", "Required value"),
    ],
)
def test_cause_omits_the_value_and_points_to_the_closest_existing_field(
    message: str, expected: str
) -> None:
    field = "spec.items[0].labels[a.b].gone"
    status = {"details": {"causes": [{"field": field, "message": message}]}}
    body = {"spec": {"items": [{"labels": {"a.b": 1}}]}}
    path = ("spec", "items", 0, "labels", "a.b")
    assert list(causes(status, body)) == [(path, f"{field}: {expected}")]


@pytest.mark.parametrize(
    ("context", "script", "problem"),
    [
        ("", "exit 0", "expected the name of a kubeconfig context"),
        ("test", None, "kubectl: no such program"),
        ("test", "echo 'token=hunter2\nhttps://a:hunter2@b refused' >&2; exit 1", "***@b refused"),
        ("test", "exit 0", "didn't start"),
    ],
)
def test_unusable_context_is_an_input_error_without_credentials(
    run: Run,
    monkeypatch: pytest.MonkeyPatch,
    tmp_path: Path,
    context: str,
    script: str | None,
    problem: str,
) -> None:
    if script:
        (tmp_path / "kubectl").write_text(f"#!/bin/sh\n{script}\n")
        (tmp_path / "kubectl").chmod(0o755)
    monkeypatch.setitem(os.environ, "PATH", str(tmp_path))
    ended = run("--server", context)
    assert ended.code == 2
    assert problem in ended.err
    assert "hunter2" not in ended.err
