"""An upgrade that would leave a binding in place, though the values drop it, is refused."""

import json

import pytest

from chartproof import RenderOptions
from chartproof.chart.values import merge
from tests.chart.support.refusals import refusals

EVENTS = {"exchanges": {"events": {"type": "topic"}}}
KEYS = {"events": ["order.*", "refund.*"]}
QUEUE = {"queues": {"orders": {"maxLength": 5, "bindings": KEYS}}}
EXCHANGE = {"exchanges": {"audit": {"bindings": KEYS}}}
LISTED = {"queues": {"orders": {}}}
NO_WORKERS = {"producer": {"enabled": False}, "consumer": {"enabled": False}}
SHARED = {
    "broker": {"enabled": False},
    "externalBroker": {"existingSecret": "login", "management": {"existingSecret": "management"}},
}


def app(name="shop-app", **queues):
    return {"queues": {queue: {} for queue in queues}, "appBindings": {name: queues}}


def upgrade_of(render, values):
    manifests = render(values).manifests
    live = (each.body for each in manifests if each.kind != "Secret" and not each.is_hook)
    return RenderOptions(is_upgrade=True, objects=tuple(map(json.dumps, live)))


@pytest.mark.parametrize("release", [{}, NO_WORKERS, SHARED], ids=["own", "broker-only", "shared"])
@pytest.mark.parametrize(
    ("before", "after", "value", "cure"),
    [
        (QUEUE, {}, "queues.orders.bindings", {"queues": {"orders": {"bindings": {}}}}),
        (QUEUE, LISTED, "queues.orders.bindings", {"queues": {"orders": {"bindings": {}}}}),
        (EXCHANGE, {}, "exchanges.audit.bindings", {"exchanges": {"audit": {"bindings": {}}}}),
        (app(orders=KEYS), LISTED, "appBindings.shop-app", app()),
    ],
    ids=["entry", "key", "exchange", "app"],
)
def test_dropped_bindings_are_refused_until_their_value_is_empty(
    render, release, before, after, value, cure
):
    base = EVENTS | release
    options = upgrade_of(render, merge(base, before))

    (error,) = refusals(render, merge(base, after), options)

    assert "a values file is missing" in error
    assert f"set {value} to {{}}" in error
    cured = merge(merge(base, after), cure)
    assert render(cured, options).manifests
    assert render(merge(base, after), upgrade_of(render, cured)).manifests


@pytest.mark.parametrize(
    ("before", "after"),
    [
        (QUEUE, {"queues": {"orders": {"bindings": {"events": ["order.*"]}}}}),
        (QUEUE, {"queues": {"orders": {"bindings": {"events": None}}}}),
        (QUEUE, app(orders={"events": ["order.*"]})),
        (app(orders=KEYS), QUEUE),
        (app(orders=KEYS), app("store-app", orders=KEYS)),
        (app(orders=KEYS), app(mails={})),
        (merge(QUEUE, app(orders=KEYS)), app(orders=KEYS)),
        ({"queues": {"orders": {"maxLength": 5}}}, {}),
    ],
    ids=["key", "null", "to-app", "from-app", "renamed-app", "handler", "duplicate", "unbound"],
)
def test_bindings_that_a_value_replaces_or_takes_over_may_go(render, before, after):
    assert render(merge(EVENTS, after), upgrade_of(render, merge(EVENTS, before))).manifests


def test_forgotten_file_is_refused_although_an_app_repeats_one_of_its_bindings(render):
    shop = merge(EVENTS, app(orders={"events": ["order.*"]}))

    (error,) = refusals(render, shop, upgrade_of(render, merge(shop, QUEUE)))

    assert "queues.orders.bindings" in error


def test_one_error_names_every_value_of_a_forgotten_file(render):
    queues = {f"orders.region-{number}": {"bindings": KEYS} for number in range(30)}

    (error,) = refusals(render, EVENTS, upgrade_of(render, EVENTS | {"queues": queues}))

    assert all(f"queues.{name}.bindings" in error for name in queues)
