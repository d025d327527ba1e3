"""The end of each command's --help: the variables that the command uses, and its exit codes."""

import textwrap
from collections.abc import Mapping

from pydantic import BaseModel, TypeAdapter

from rabbitmq_workers.options import ConsumerOptions, HandlerOptions, QueueOptions
from rabbitmq_workers.runtime.shutdown import Exit
from rabbitmq_workers.settings import (
    ConnectionSettings,
    ConsumerSettings,
    ProducerSettings,
    as_text,
    variable,
)

WIDTH = 100
MORE = "For TLS, credentials and other settings of the connection, see `workers run --help`."
PROCESS = "shutdown_timeout health_port health_host app_id"

VARIABLES = {
    "run": {
        "common environment variables": "url log_level log_format",
        "options for every queue (a handler's decorator overrides them)": (
            "concurrency retries backoff timeout"
        ),
        "less common options for every queue": (
            "pool prefetch batch batch_wait max_messages_per_process single_active_consumer"
            " dead_letter_exchange dead_letter_routing_key dead_letters inspect_queue"
        ),
        "what to run": "handler queue queues",
        "the process": f"{PROCESS} trace audit prefetch_bytes count idle_exit",
        "the connection (for every command that connects)": (
            "username password secrets_dir tls_ca tls_cert tls_key tls_server_name connect_timeout"
            " heartbeat"
        ),
        "reconnecting (also for `schedule` and `produce`)": "reconnect_wait refusal_grace",
    },
    "produce": {
        "common environment variables": "url queue source rate count log_level log_format",
        "the process": f"{PROCESS} trace audit max_body max_unconfirmed confirm_timeout",
    },
    "schedule": {"environment variables": f"url log_level log_format {PROCESS}"},
    "wait": {"environment variables": "url queue log_level log_format"},
    "publish": {"environment variables": "url app_id"},
    "trigger": {"environment variables": "url"},
    "tick": {"environment variables": "url"},
    "dead": {"environment variables": "url"},
}
"""The settings that each command lists, by section. The common ones come first."""

DEV_URL = "The broker's URL. Default: the broker that `workers dev` starts."
OWN_DESCRIPTIONS = {
    "publish": {"url": DEV_URL},
    "trigger": {"url": DEV_URL},
    "tick": {"url": DEV_URL},
    "wait": {"queue": "A queue to wait for."},
}
"""Settings that mean something else for a command."""


def epilog(command: str) -> str | None:
    """Return the text that follows a command's options."""
    if command == "dev":
        return "To configure the worker, use the variables in `workers run --help`."
    if command not in VARIABLES:
        return None

    model = ProducerSettings if command == "produce" else ConsumerSettings
    described = _describe_settings(ConnectionSettings) | _describe_settings(model)
    described |= _describe_options() | OWN_DESCRIPTIONS.get(command, {})

    sections = [
        _format_section(title, {variable(name): described[name] for name in names.split()})
        for title, names in VARIABLES[command].items()
    ]
    if command != "run":
        sections.append(MORE)
    if command in ("run", "produce", "schedule"):
        codes = {f"{code.value} ({code.name.lower()})": code.meaning for code in Exit}
        sections.append(_format_section("exit codes", codes))
    return "\n\n".join(sections)


def _describe_settings(model: type[BaseModel]) -> dict[str, str]:
    described = {}
    for name, field in model.model_fields.items():
        if field.is_required():
            described[name] = f"{field.description} Required."
        elif field.description:
            described[name] = _with_default(field.description, field.default)
    return described


def _describe_options() -> dict[str, str]:
    described: dict[str, str] = {}
    # pydantic reads a class's own docstrings, but not inherited ones.
    for options in (HandlerOptions, ConsumerOptions, QueueOptions):
        for name, schema in TypeAdapter(options).json_schema()["properties"].items():
            text = _with_default(schema.get("description", ""), schema.get("default"))
            described.setdefault(name, text)
    return described


def _with_default(text: str, default: object) -> str:
    if default in (None, "", {}):
        return text
    return f"{text} Default: {as_text(default).removesuffix('.0')}."


def _format_section(title: str, meanings: Mapping[str, str]) -> str:
    width = max(map(len, meanings))
    indent = " " * (width + 4)
    rows = [
        textwrap.fill(f"  {name:{width}}  {meaning}", WIDTH, subsequent_indent=indent)
        for name, meaning in meanings.items()
    ]
    return "\n".join([f"{title}:", *rows])
