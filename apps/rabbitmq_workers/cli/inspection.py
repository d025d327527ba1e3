"""Imports an app without running it."""

import sys
from collections.abc import Iterable, Iterator, Mapping
from contextlib import redirect_stdout
from pathlib import Path

from rabbitmq_workers.app import App
from rabbitmq_workers.capture import Capture
from rabbitmq_workers.loading.app_loading import check_app
from rabbitmq_workers.loading.lazy_imports import import_own_modules
from rabbitmq_workers.runtime import loader
from rabbitmq_workers.telemetry import logs


def inspect_app(name: str) -> App:
    """Import `module:app`, and check it.

    What the import publishes is discarded, and what it prints goes to standard error. Raises
    ConfigError, also if the name is a function instead of an App.
    """
    with Capture(), redirect_stdout(sys.stderr):
        app = loader.find("", name)
        if not isinstance(app, App):
            why = (
                f"It is of type {type(app).__name__}, but this command needs an App. Name your"
                f" App, as in {name.partition(':')[0]}:app. If you have none, create one with"
                ' app = App(), and decorate each handler with @app.consumer("QUEUE").'
            )
            raise loader.config_error("", name, why)
        import_own_modules(app, "", name)
        check_app(app)

    return app


def describe_missing(unimported: Mapping[str, Path | None]) -> Iterator[str]:
    """Yield a warning for each lazy import that has no file."""
    for name, file in unimported.items():
        if file is None:
            yield (
                f"The app imports {name!r} lazily, but it is missing here. Unless it is optional,"
                " correct the name or install its package."
            )


def warn(warnings: Iterable[str]) -> None:
    """Print warnings to standard error."""
    for warning in warnings:
        print(logs.printable(f"warning: {warning}"), file=sys.stderr)
