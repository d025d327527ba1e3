"""The command line, as a process."""

from __future__ import annotations

import json
import re

import pytest

from rabbitmq_workers.runtime.shutdown import Exit
from rabbitmq_workers.settings import GROUPS, Settings, variable_groups, variables
from tests.rabbitmq_workers import program


def test_help_names_every_command_variable_and_exit_code() -> None:
    shown = program.run("--help").stdout
    for word in ("produce", "run", "wait", *variables()):
        assert word in shown
    for code in Exit:
        assert f"{code.value}  {code.name.lower()}: {code.meaning}" in shown


def test_help_groups_variables_by_purpose_with_defaults() -> None:
    shown = program.run("--help").stdout
    titles = [f"\n{title}:\n" for title in GROUPS.values()]
    assert sorted(titles, key=shown.index) == titles
    assert re.search(r"MQ_QUEUE +the queue's name \(required\)", shown)
    assert "unconfirmed messages (default 500)" in shown
    assert set(GROUPS) <= set(Settings.model_fields)
    assert {name for group in variable_groups().values() for name in group} == set(variables())


@pytest.mark.parametrize(
    "command",
    ["dev", "run", "publish", "values", "produce", "wait", "check", "dead", "move", "dump", "load"],
)
def test_command_help_has_description_and_relevant_variables(command: str) -> None:
    shown = program.run(command, "--help").stdout
    description = shown.split("\n\n", 1)[1]
    summary, sentences = description.split("\n\n")[:2]
    assert summary.endswith(".")
    assert sentences.count(". ") + sentences.count(".\n") + 1 >= 2
    assert max(map(len, description.splitlines())) <= 100
    if command in ("produce", "run", "wait"):
        names = set(re.findall(r"^  (MQ_\w+)  ", shown, re.M))
        assert {"MQ_URL", "MQ_QUEUE"} <= names
        assert ("MQ_SOURCE" in names, "MQ_HANDLER" in names) == (
            command == "produce",
            command == "run",
        )


@pytest.mark.parametrize("arguments", [(), ("prodce",)])
def test_a_wrong_command_line_exits_with_2(arguments: tuple[str, ...]) -> None:
    assert program.run(*arguments).returncode == Exit.MISCONFIGURED


def test_invalid_settings_print_only_config_errors() -> None:
    result = program.run("produce", MQ_URL="amqp://u:s3cret@h", MQ_ZZZ="test")
    assert result.returncode == Exit.MISCONFIGURED
    assert result.stdout == ""
    assert result.stderr.splitlines() == [
        f"MQ_ZZZ: there is no such variable; choose from {', '.join(variables())}",
        "MQ_QUEUE is not set; expected the queue's name",
    ]


def test_missing_handler_module_exits_with_2() -> None:
    result = program.run("run", MQ_URL="amqp://u:p@h", MQ_QUEUE="test", MQ_HANDLER="nope:f")
    assert result.returncode == Exit.MISCONFIGURED
    assert result.stderr.startswith("MQ_HANDLER=nope:f: there is no module 'nope'")


def test_worker_crash_logs_one_line_with_traceback_and_exits_with_1() -> None:
    login = {"MQ_URL": "amqp://u:p@h", "MQ_QUEUE": "test"}
    result = program.run("run", MQ_HANDLER="sabotage:handle", **login)
    assert result.returncode == Exit.FAILED
    [line] = map(json.loads, result.stdout.splitlines())
    assert (line["event"], line["level"], line["detail"]) == ("crashed", "critical", "a bug")
    assert 'raise RuntimeError("a bug")' in line["traceback"]
    assert result.stderr == ""
