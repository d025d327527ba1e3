"""Handlers that tell Sentry and OpenTelemetry whose message they have. Only Ann's succeeds."""

import logging

import sentry_sdk
from opentelemetry import baggage, context

from rabbitmq_workers.telemetry import audit


class PrintingTransport(sentry_sdk.Transport):
    """Prints whom each event is about, instead of sending it."""

    def capture_envelope(self, envelope):
        if event := envelope.get_event():
            breadcrumbs = [each["message"] for each in event["breadcrumbs"]["values"]]
            audit.write("sentry", user=event.get("user"), tags=event["tags"], crumbs=breadcrumbs)


sentry_sdk.init(
    "http://key@127.0.0.1:1/1",
    transport=PrintingTransport,
    auto_enabling_integrations=False,  # They import every framework that is installed.
)
sentry_sdk.set_tag("set_by_module", "yes")
sentry_sdk.add_breadcrumb(message="not of any call")


def lifespan():
    sentry_sdk.set_tag("set_by_lifespan", "yes")
    yield


def handle(name: str) -> None:
    if name == "nobody":
        raise ValueError(name)

    logging.getLogger("shop").info("hello %s", name, extra={"before": baggage.get_baggage("user")})
    context.attach(baggage.set_baggage("user", name))
    sentry_sdk.set_user({"username": name})
    sentry_sdk.set_tag(name, "yes")
    sentry_sdk.add_breadcrumb(message=f"met {name}")
    if name != "ann":
        raise ValueError(name)


async def handle_async(name: str) -> None:
    handle(name)


def handle_batch(names: list[str]) -> None:
    for name in names:
        handle(name)
