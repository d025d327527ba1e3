"""The end of each command's help: the settings that it reads, and the exit codes."""

from __future__ import annotations

import textwrap

from rabbitmq_workers.runtime.shutdown import Exit
from rabbitmq_workers.settings import variable_groups, variables

WIDTH = 100
NAME_WIDTH = 26
INTRODUCTION = "Settings are environment variables. Times are in seconds."
QUEUE_OF_RUN = "the queue to consume; a function needs one, and an app defaults to all of its own"
CLIENT_SETTINGS = (
    "MQ_URL",
    "MQ_USERNAME",
    "MQ_PASSWORD",
    "MQ_SECRETS_DIR",
    "MQ_TLS_",
    "MQ_CONNECT_TIMEOUT",
    "MQ_CONFIRM_TIMEOUT",
)
"""Prefixes of the variables that matter to a command that connects once."""


def for_worker(command: str) -> str:
    """Return the settings and exit codes of `run`, `produce` or `wait`."""
    sections = [INTRODUCTION]
    for title, group in variable_groups().items():
        is_shared = not title.startswith("workers ")
        if command == "run" and "MQ_QUEUE" in group:
            group["MQ_QUEUE"] = QUEUE_OF_RUN
        if is_shared or title.startswith(f"workers {command}"):
            sections.append(f"{title}:\n{_format_settings(group)}")

    codes = [f"  {code.value}  {code.name.lower()}: {code.meaning}" for code in Exit]
    sections.append("\n".join(["exit codes:", *codes]))
    return "\n\n".join(sections)


def for_client() -> str:
    """Return the settings of a command that people run by hand, such as `dead`."""
    settings = {
        name: meaning for name, meaning in variables().items() if name.startswith(CLIENT_SETTINGS)
    }
    return f"{INTRODUCTION}\n\n{_format_settings(settings)}"


def _format_settings(settings: dict[str, str]) -> str:
    indent = " " * (NAME_WIDTH + 4)
    return "\n".join(
        textwrap.fill(f"  {name:{NAME_WIDTH}}  {meaning}", WIDTH, subsequent_indent=indent)
        for name, meaning in settings.items()
    )
