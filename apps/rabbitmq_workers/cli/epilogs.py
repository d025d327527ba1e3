"""The end of each command's help: the settings that it reads, and the exit codes."""

from __future__ import annotations

import textwrap

from pydantic import BaseModel, TypeAdapter

from rabbitmq_workers.options import ConsumerOptions, HandlerOptions, QueueOptions
from rabbitmq_workers.runtime.shutdown import Exit
from rabbitmq_workers.settings import ConnectionSettings, ConsumerSettings, as_text, variable

WIDTH = 100
NAME_WIDTH = 27
INTRODUCTION = "Settings are environment variables. Times are in seconds."


def for_worker(model: type[BaseModel]) -> str:
    """Return the variables and exit codes of the command that reads these settings."""
    sections = [for_client(), f"the worker:\n{_format_settings(_describe_settings(model))}"]
    if model is ConsumerSettings:
        sections.append(f"options of each queue:\n{_format_settings(_describe_options())}")

    codes = [f"  {code.value}  {code.name.lower()}: {code.meaning}" for code in Exit]
    sections.append("\n".join(["exit codes:", *codes]))
    return "\n\n".join(sections)


def for_client() -> str:
    """Return the variables of a command that only connects, such as `dead`."""
    settings = _format_settings(_describe_settings(ConnectionSettings))
    return f"{INTRODUCTION}\n\nthe broker:\n{settings}"


def _describe_settings(model: type[BaseModel]) -> dict[str, str]:
    described = {}
    for name, field in model.model_fields.items():
        if field.is_required():
            described[variable(name)] = f"{field.description} (required)"
        elif field.description:
            described[variable(name)] = _with_default(field.description, field.default)
    return described


def _describe_options() -> dict[str, str]:
    described: dict[str, str] = {}
    # pydantic reads a class's own docstrings, but not inherited ones.
    for options in (HandlerOptions, ConsumerOptions, QueueOptions):
        for name, schema in TypeAdapter(options).json_schema()["properties"].items():
            text = schema.get("description", "").removesuffix(".")
            described.setdefault(variable(name), _with_default(text, schema.get("default")))
    return described


def _with_default(text: str, default: object) -> str:
    if default in (None, "", {}):
        return text
    return f"{text} (default {as_text(default)})"


def _format_settings(settings: dict[str, str]) -> str:
    indent = " " * (NAME_WIDTH + 4)
    return "\n".join(
        textwrap.fill(f"  {name:{NAME_WIDTH}}  {meaning}", WIDTH, subsequent_indent=indent)
        for name, meaning in settings.items()
    )
