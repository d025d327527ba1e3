"""The command line, as a process."""

import json
import re
import resource
import subprocess
from functools import partial
from importlib import metadata
from pathlib import Path

import pytest

from rabbitmq_workers.runtime.shutdown import Exit
from rabbitmq_workers.settings import HINT_PREFIX, variables
from tests.support import program

COMMANDS = "dev run publish dead trigger values definitions schedule produce wait tick"
DISK_BYTES = 1_000_000
APP = """\
from rabbitmq_workers import App

app = App()

@app.consumer("orders")
def book(order: dict) -> None: ...
"""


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

    assert run | produce == {name for name in variables() if not name.startswith(HINT_PREFIX)}
    assert {"MQ_URL", "MQ_QUEUE"} <= run & produce & wait
    assert "MQ_HANDLER" in run - produce - wait
    assert "MQ_SOURCE" in produce - run - wait
    assert dead == {"MQ_URL"}
    assert not settings_in_help("schedule") & {"MQ_QUEUE", "MQ_COUNT", "MQ_TRACE", "MQ_AUDIT"}


@pytest.mark.parametrize("command", ["publish", "dead", "trigger", "schedule", "produce", "wait"])
def test_rare_settings_of_the_connection_are_left_to_the_help_of_run(command: str) -> None:
    output = program.run(command, "--help").stdout

    assert "MQ_TLS_CA" not in output
    assert "see `workers run --help`" in output


@pytest.mark.parametrize(("command", "is_required"), [("publish", False), ("dead", True)])
def test_help_requires_a_url_only_if_the_command_does(command: str, is_required: bool) -> None:
    assert ("Required." in program.run(command, "--help").stdout) == is_required


def test_help_requires_a_queue_for_produce_but_not_for_run() -> None:
    required = re.compile(r"MQ_QUEUE .* Required\.")

    assert required.search(program.run("produce", "--help").stdout)
    assert not required.search(program.run("run", "--help").stdout)


def test_help_of_a_worker_has_defaults_and_exit_codes() -> None:
    output = program.run("produce", "--help").stdout

    assert re.search(r"MQ_URL [^_]+ Required\.", output)
    assert re.search(r"MQ_MAX_UNCONFIRMED [^_]+ Default:\s+500\.", output)
    for code in Exit:
        assert f"{code.value} ({code.name.lower()}) {code.meaning}" in " ".join(output.split())


@pytest.mark.parametrize("arguments", [(), ("prodce",)])
def test_a_wrong_command_line_exits_with_2(arguments: tuple[str, ...]) -> None:
    assert program.run(*arguments).returncode == Exit.MISCONFIGURED


def test_invalid_settings_print_only_config_errors() -> None:
    result = program.run("produce", MQ_URL="amqp://u:s3cret@h", MQ_ZZZ="test")
    assert result.returncode == Exit.MISCONFIGURED
    assert result.stdout == ""
    assert result.stderr.splitlines() == [
        "MQ_ZZZ is not a known variable. Unset or rename it, because the prefix MQ_ is reserved for"
        " the variables in `workers run --help` and `workers produce --help`.",
        "MQ_QUEUE is not set. Set it to the name of the queue to publish to, or name the queue"
        " after the source, as in `workers produce shop:rows orders`.",
    ]


def test_missing_handler_module_exits_with_2() -> None:
    result = program.run("run", MQ_URL="amqp://u:p@h", MQ_QUEUE="test", MQ_HANDLER="nope:f")
    assert result.returncode == Exit.MISCONFIGURED
    assert result.stderr.startswith("Can't load MQ_HANDLER=nope:f. There is no module 'nope'")


def test_worker_crash_logs_one_line_with_traceback_and_exits_with_1() -> None:
    login = {"MQ_URL": "amqp://u:p@h", "MQ_QUEUE": "test"}
    result = program.run("run", MQ_HANDLER="sabotage:handle", **login)
    assert result.returncode == Exit.FAILED
    [line] = map(json.loads, result.stdout.splitlines())
    assert (line["event"], line["level"], line["detail"]) == ("crashed", "critical", "a bug")
    assert 'raise RuntimeError("a bug")' in line["traceback"]
    assert result.stderr == ""


@pytest.mark.parametrize("unbuffered", ["", "1"])
@pytest.mark.parametrize("command", ["values", "definitions"])
def test_output_that_fits_the_disk_only_in_part_exits_with_1(
    tmp_path: Path, command: str, unbuffered: str
) -> None:
    (tmp_path / "shop.py").write_text(APP)

    with (tmp_path / "output").open("w") as output:
        output.seek(DISK_BYTES - 100)
        result = subprocess.run(
            [program.WORKERS, command, "shop:app"],
            cwd=tmp_path,
            env=program.environment(PYTHONUNBUFFERED=unbuffered, PYTHONDONTWRITEBYTECODE=1),
            stdout=output,
            stderr=subprocess.PIPE,
            preexec_fn=partial(resource.setrlimit, resource.RLIMIT_FSIZE, (DISK_BYTES, DISK_BYTES)),
            text=True,
            check=False,
        )

    assert result.returncode == Exit.FAILED, result.stderr
    assert result.stderr.splitlines()[-1].startswith("The output is incomplete")
    assert "Traceback" not in result.stderr
