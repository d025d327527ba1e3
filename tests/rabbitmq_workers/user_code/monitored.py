"""The scripted handlers, in a module that starts Sentry and resets logging."""

import logging.config

import sentry_sdk
from scripted import handle, handle_async  # noqa: F401

from rabbitmq_workers.telemetry import audit


class PrintingTransport(sentry_sdk.Transport):
    """Prints events instead of sending them."""

    def capture_envelope(self, envelope):
        event = envelope.get_event()
        if event is None:
            return

        if "exception" not in event:
            audit.write("sentry", message=event.get("message"), sdk=sentry_sdk.VERSION)
            return

        error = event["exception"]["values"][-1]
        frames = error["stacktrace"]["frames"]
        audit.write(
            "sentry",
            type=error["type"],
            functions=[frame["function"] for frame in frames],
            variables=sorted(frames[-1].get("vars", {})),
            tags=event.get("tags"),
        )


sentry_sdk.init(
    "http://key@127.0.0.1:1/1",
    transport=PrintingTransport,
    auto_enabling_integrations=False,  # They import every framework that is installed.
)
logging.config.dictConfig({"version": 1})
