"""The command line, as a process."""

from __future__ import annotations

import json
import re
from importlib import metadata

import pytest

from rabbitmq_workers.runtime.shutdown import Exit
from rabbitmq_workers.settings import variables
from tests.support import program

COMMANDS = "dev run schedule publish trigger values definitions produce wait tick dead"


def settings_in_help(command: str) -> set[str]:
    return set(re.findall(r"^  (MQ_\w+)  ", program.run(command, "--help").stdout, re.M))


def test_version_is_that_of_the_package() -> None:
    result = program.run("--version")

    assert result.returncode == 0
    assert result.stdout == f"workers {metadata.version('rabbitmq-workers')}\n"


def test_help_lists_every_command_on_one_screen() -> None:
    output = program.run("--help", COLUMNS=80).stdout

    assert re.findall(r"^    (\w+)  ", output, re.M) == COMMANDS.split()
    assert len(output.splitlines()) <= 24
    assert max(map(len, output.splitlines())) <= 80


def test_each_command_lists_the_settings_that_it_reads() -> None:
    run, produce, wait, dead = map(settings_in_help, ["run", "produce", "wait", "dead"])

    assert run | produce == set(variables())
    assert {"MQ_URL", "MQ_QUEUE"} <= run & produce & wait
    assert "MQ_HANDLER" in run - produce - wait
    assert "MQ_SOURCE" in produce - run - wait
    assert {"MQ_URL", "MQ_TLS_CA"} <= dead
    assert "MQ_QUEUE" not in dead


def test_help_requires_a_queue_for_produce_but_not_for_run() -> None:
    required = re.compile(r"MQ_QUEUE .*\(required\)")

    assert required.search(program.run("produce", "--help").stdout)
    assert not required.search(program.run("run", "--help").stdout)


def test_help_of_a_worker_has_defaults_and_exit_codes() -> None:
    output = program.run("produce", "--help").stdout

    assert re.search(r"MQ_URL [^(]+\(required\)", output)
    assert re.search(r"MQ_MAX_UNCONFIRMED [^(]+\(default 500\)", output)
    for code in Exit:
        assert f"{code.value}  {code.name.lower()}: {code.meaning}" in output


@pytest.mark.parametrize("arguments", [(), ("prodce",)])
def test_a_wrong_command_line_exits_with_2(arguments: tuple[str, ...]) -> None:
    assert program.run(*arguments).returncode == Exit.MISCONFIGURED


def test_invalid_settings_print_only_config_errors() -> None:
    result = program.run("produce", MQ_URL="amqp://u:s3cret@h", MQ_ZZZ="test")
    assert result.returncode == Exit.MISCONFIGURED
    assert result.stdout == ""
    assert result.stderr.splitlines() == [
        f"MQ_ZZZ: there is no such variable; Choose from {', '.join(variables())}.",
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
