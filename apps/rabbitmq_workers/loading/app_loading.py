"""Finds the app that a command or a test names, and checks the app as a whole."""

from collections.abc import Callable, Mapping, Sequence
from typing import Any

from rabbitmq_workers.app import App
from rabbitmq_workers.errors import ConfigError
from rabbitmq_workers.handlers.consumer_spec import ConsumerSpec
from rabbitmq_workers.loading.lazy_imports import import_own_modules
from rabbitmq_workers.options import suggest
from rabbitmq_workers.payloads import payloads
from rabbitmq_workers.runtime import loader


def wrap_functions(functions: Mapping[str, Callable[..., Any]]) -> App:
    """Build an app from `{queue: handler function}`."""
    app = App()
    for queue, function in functions.items():
        app.consumer(queue)(function)
    return app


def load_app(variable: str, name: str, queues: Sequence[str] = ()) -> App:
    """Import `module:app`. A `module:function` becomes an app that consumes `queues` with it.

    `variable` is where the name came from, for errors. Raises ConfigError.
    """
    found = loader.find(variable, name)
    if isinstance(found, App):
        import_own_modules(found, variable, name)
        check_app(found)
        return found

    source = f"{variable}={name}" if variable else name
    if not callable(found):
        kind = type(found).__name__
        raise ConfigError(
            f"{source} names an object of type {kind}. Name your rabbitmq_workers.App or a handler"
            " function instead."
        )
    if not queues:
        raise ConfigError(
            f"{source} names a function, so the worker needs to know which queue to consume. Add"
            " the queue's name to the command, or set MQ_QUEUE."
        )

    app = wrap_functions(dict.fromkeys(queues, found))
    check_app(app)
    return app


def check_app(app: App) -> None:
    """Raise ConfigError for an invalid handler, or for handlers that can't share their queue.

    The decorator can't do this: an annotation may name a class that is defined further down.
    """
    if not app.consumers:
        raise ConfigError(
            "The app has no handlers. Add one with @app.task or @app.consumer. If your handlers are"
            " in other modules, write a module that imports the app and those modules, and load the"
            " app from there."
        )

    for spec in app.consumers.values():
        _check_consumer(spec)
    _check_class_names(app)


def select_consumers(app: App, queues: Sequence[str]) -> list[ConsumerSpec]:
    """Return the consumers of `queues`, or all consumers if it is empty. Raises ConfigError."""
    for queue in queues:
        if queue not in app.consumers:
            hint = suggest(queue, list(app.consumers))
            raise ConfigError(f"The app has no handler for the queue {queue!r}. {hint}")

    return [app.consumers[queue] for queue in dict.fromkeys(queues or app.consumers)]


def _check_consumer(spec: ConsumerSpec) -> None:
    for handler in spec.handlers:
        handler.check()

    spec.create_table()

    given = sorted(spec.options.keys() & {"batch", "batch_wait"})
    if given and not spec.takes_batches:
        raise ConfigError(
            f"The option {given[0]} is set, but the handler {spec.handlers[0]} takes one message at"
            " a time. Remove the option, or annotate the handler's first parameter as a list, such"
            " as list[dict]."
        )


def _check_class_names(app: App) -> None:
    """Raise ConfigError if two different payload classes have the same message type.

    A message of one class would be accepted as the other. It is allowed if both classes set the
    type with `@message_type`, since they then describe the same message on purpose.
    """
    by_name: dict[str, type] = {}
    for spec in app.consumers.values():
        for handler in spec.handlers:
            if handler.types:
                continue

            for name, record in payloads.find_types(handler.signature.payload).items():
                other = by_name.setdefault(name, record)
                if other is not record and not all(map(payloads.is_named, (other, record))):
                    raise ConfigError(payloads.describe_name_clash(name, other, record))
