"""The `workers dev` command."""

import argparse
import os
import signal
import subprocess
import sys
from contextlib import ExitStack
from pathlib import Path
from tempfile import TemporaryDirectory

from rabbitmq_workers.address import parse_address
from rabbitmq_workers.cli import terminal
from rabbitmq_workers.cli.dev import worker as dev_worker
from rabbitmq_workers.cli.dev.broker import DEFAULT_URL, BrokerError, dev_broker
from rabbitmq_workers.errors import ConfigError
from rabbitmq_workers.runtime import loader
from rabbitmq_workers.runtime.shutdown import Exit
from rabbitmq_workers.settings import SECRETS_DIR, ConsumerSettings, load_settings
from rabbitmq_workers.telemetry import logs
lazy from rabbitmq_workers.cli.dev.watch import watch_files

DEFAULTS = {
    "MQ_LOG_FORMAT": "human",
    "MQ_HEALTH_PORT": "0",
    "MQ_SHUTDOWN_TIMEOUT": "5",
    "MQ_RECONNECT_WAIT": "2",
    # A .pyc file is validated by size and by mtime in seconds, so it can hide a quick second save.
    "PYTHONDONTWRITEBYTECODE": "1",
}


def dev(arguments: argparse.Namespace) -> Exit:
    """Run an app on your own machine, and reload it on every save.

    Example: workers dev shop:app

    The command starts an empty RabbitMQ, creates the app's queues and runs the handlers. Press
    Ctrl-C to stop, which also removes the broker and its messages. MQ_URL is ignored, so that you
    can't consume production's messages by accident. To use a broker of your own, pass --url.

    A failed message gets all its retries, but each retry waits only 0.1 seconds, or 5 seconds if
    the retries are unlimited. Delays that you ask for with `Retry(after=)` or `delay=` are not
    shortened.

    Periodic handlers don't follow their schedules here. To start a run, use `workers trigger`.
    """
    loader.split("", arguments.app)  # Refuse a malformed name before the broker starts.
    _check_management(arguments)
    logs.set_up("warning", "human")
    for number in terminal.STOP_SIGNALS:
        signal.signal(number, signal.default_int_handler)

    environment = DEFAULTS | {name: text for name, text in os.environ.items() if text}
    try:
        with ExitStack() as stack:
            if arguments.url is None:
                environment, management = _start_broker(stack, environment)
            else:
                environment = _use_broker(arguments.url, environment)
                management = arguments.management or ""

            state = stack.enter_context(TemporaryDirectory(prefix="workers-dev-"))
            command = dev_worker.command(arguments.app, arguments.queues, Path(state), management)
            _reload_on_save(command, environment)
    except BrokerError as error:
        print("\n".join(map(logs.printable, str(error).splitlines())), file=sys.stderr)
        return Exit.FAILED
    except KeyboardInterrupt:
        pass
    return Exit.DRAINED


def _check_management(arguments: argparse.Namespace) -> None:
    if arguments.management and arguments.url is None:
        raise ConfigError("--management needs --url. Pass both options, or neither.")
    if "@" in (arguments.management or ""):
        raise ConfigError(
            "--management can't contain credentials. Remove them, because the user and password of"
            " --url are used."
        )


def _start_broker(stack: ExitStack, environment: dict[str, str]) -> tuple[dict[str, str], str]:
    """Start an empty broker. Returns the worker's environment, and the management API's URL."""
    ignored = [name for name in dev_worker.BROKER_VARIABLES if name in environment]
    environment = {
        name: text for name, text in environment.items() if not name.startswith("MQ_TLS_")
    }
    load_settings(ConsumerSettings, _with_url(environment, DEFAULT_URL))  # Fail early.
    for name in ignored:
        print(f"Ignoring {name}. Other commands, such as `workers publish`, still use it.")

    broker = stack.enter_context(dev_broker())
    print(f"Management UI: {broker.management_url} (user guest, password guest)")
    print(f"For other programs: export MQ_URL={broker.url}")
    if broker.url != DEFAULT_URL:
        print("RabbitMQ's usual port is taken, so `workers publish` needs that variable too.")
    sys.stdout.flush()
    return _with_url(environment, broker.url), broker.management_url


def _use_broker(url: str, environment: dict[str, str]) -> dict[str, str]:
    """Return the worker's environment for the broker of --url. Raises ConfigError."""
    try:
        environment = _with_url(environment, url)
    except ValueError as error:
        raise ConfigError(str(error)) from None

    connection, _ = load_settings(ConsumerSettings, environment)
    address = connection.broker
    print(f"Using the broker at {address.at(address.hosts[0])}.", flush=True)
    return environment


def _with_url(environment: dict[str, str], url: str) -> dict[str, str]:
    """Return an environment in which nothing overrides this URL. Raises ValueError."""
    address = parse_address(url, "--url")
    # An empty MQ_SECRETS_DIR counts as unset, and keeps an app's .env file from setting it.
    variables = {"MQ_URL": url, SECRETS_DIR: ""}
    if address.username:
        variables["MQ_USERNAME"] = address.username
    if address.password:
        variables["MQ_PASSWORD"] = address.password
    return environment | variables


def _reload_on_save(command: list[str], environment: dict[str, str]) -> None:
    """Keep one worker running, until KeyboardInterrupt."""
    worker: subprocess.Popen[bytes] | None = None
    has_started = False
    try:
        for changed in watch_files():
            if changed:
                print(logs.printable(f"Reloading: {', '.join(changed)} changed."), flush=True)

            if changed or not has_started:  # Start only once watching, to miss no save.
                _stop(worker)
                worker = subprocess.Popen(command, env=environment)
                has_started = True
            elif worker and worker.poll() is not None:
                worker = None
                print("Waiting for the next save.", flush=True)
    finally:
        terminal.ignore_signals()  # A second Ctrl-C still reaches the worker, and ends it at once.
        _stop(worker)


def _stop(worker: subprocess.Popen[bytes] | None) -> None:
    """Stop a worker and wait for it. It exits within MQ_SHUTDOWN_TIMEOUT."""
    if worker:
        worker.terminate()
        worker.wait()


def add_arguments(command: argparse.ArgumentParser) -> None:
    """Add the arguments of `dev`."""
    command.add_argument(
        "app", metavar="module:app", help="the App or handler function, such as shop:app"
    )
    terminal.add_queue(
        command, "queues", "the queues to consume (default: all of the app's queues)", nargs="*"
    )
    command.add_argument(
        "--url",
        help="use this broker instead of starting one (its password can be in MQ_PASSWORD)",
    )
    command.add_argument(
        "--management",
        metavar="URL",
        help="the management UI of that broker, which is needed to set the queues' policies"
        " (default: port 15672, or 15671 with TLS, if --url has the usual port)",
    )
