"""An upgrade that omits a values file replaces no existing Secret with a generated one."""

from typing import Any

import pytest

from chartproof import RenderOptions
from tests.chart.support import live
from tests.chart.support.refusals import refusals
from tests.chart.support.rendering import Render

type Values = dict[str, Any]

KEYS = ("password", "worker-password", "erlang-cookie", "tls.crt", "tls.key", "ca.crt")
MINE = live.stored_secret("mine", dict.fromkeys(KEYS, "mine"))
RETIRED = MINE | {"metadata": {"name": "mine", "annotations": {"rabbitmq-workers/retired": "true"}}}
GENERATED = "release-name-rabbitmq-workers-broker"


def auth(**values: str) -> Values:
    return {"broker": {"auth": values}}


def user(**values: str) -> Values:
    return {"users": {"shop": values}}


def tls(**values: str) -> Values:
    return {"broker": {"tls": {"enabled": True, **values}}}


OWN_CERTIFICATE = tls(source="existingSecret", existingSecret="mine")
FORGOTTEN = {
    "broker.auth": (auth(existingSecret="mine"), {}),
    "users.shop": (user(existingSecret="mine"), user()),
    "broker.tls": (OWN_CERTIFICATE, tls()),
}
each_secret = pytest.mark.parametrize(("before", "after"), FORGOTTEN.values(), ids=FORGOTTEN)


def upgrade_of(render: Render, values: Values, *secrets: Values) -> RenderOptions:
    release = render(values)
    state = release.get("ConfigMap", "reconciler-state").body
    return live.upgrade_of(release, live.stateful_set(release), state, *secrets)


@pytest.mark.parametrize("path", FORGOTTEN)
def test_forgotten_secret_is_refused(render: Render, path: str) -> None:
    before, after = FORGOTTEN[path]
    options = upgrade_of(render, before, MINE)

    (error,) = refusals(render, after, options)

    assert error.startswith(f"{path}.existingSecret was mine")
    assert "kubectl annotate secret --namespace default mine rabbitmq-workers/retired=true" in error
    assert render(before, options).manifests


@each_secret
def test_retired_secret_can_be_left(render: Render, before: Values, after: Values) -> None:
    assert render(after, upgrade_of(render, before, RETIRED)).manifests


@each_secret
def test_mistyped_name_can_be_removed(render: Render, before: Values, after: Values) -> None:
    assert render(after, upgrade_of(render, before)).manifests


def test_one_stated_password_does_not_excuse_generating_the_others(render: Render) -> None:
    options = upgrade_of(render, auth(existingSecret="mine"), MINE)

    assert refusals(render, auth(password="stated"), options)


@pytest.mark.parametrize(
    ("before", "after"),
    [
        (auth(existingSecret="mine"), auth(existingSecret="team")),
        (auth(existingSecret="mine"), auth(password="a", workerPassword="b", erlangCookie="c")),
        (user(existingSecret="mine"), user(password="a")),
        (user(existingSecret="mine"), {}),
        (user(), user()),
        (OWN_CERTIFICATE, {}),
        (tls(), tls()),
    ],
    ids=str,
)
def test_upgrade_that_generates_nothing_new_passes(
    render: Render, before: Values, after: Values
) -> None:
    assert render(after, upgrade_of(render, before, MINE)).manifests


def test_generated_secret_that_was_kept_goes_back_to_the_chart_with_its_passwords(
    render: Render,
) -> None:
    kept = MINE | {"metadata": {"name": GENERATED}}

    release = render({}, upgrade_of(render, auth(existingSecret=GENERATED), kept))

    assert release.get("Secret", "broker").body["stringData"]["worker-password"] == "mine"
