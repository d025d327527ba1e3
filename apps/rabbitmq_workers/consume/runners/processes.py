"""Runs handlers in child processes, for CPU-bound work and code that may crash."""

import math
import os
import select
import signal
import socket
import subprocess
import sys
import time
from collections.abc import Mapping
from contextlib import suppress
from contextvars import copy_context
from dataclasses import replace
from multiprocessing.connection import Connection
from threading import Lock, Thread, Timer
from typing import Any

from prometheus_client import REGISTRY

from rabbitmq_workers.amqp.loop import hide_from_forks
from rabbitmq_workers.consume.delivery import Failure, Failures, release
from rabbitmq_workers.consume.reports import Cause
from rabbitmq_workers.consume.runners.event_loop import EventLoop
from rabbitmq_workers.consume.runners.invocation import Invocation
from rabbitmq_workers.consume.runners.lifespan import RunningLifespan
from rabbitmq_workers.consume.runners.side_channel import Inspector, Responder
from rabbitmq_workers.consume.runners.threads import Handle, ThreadRunner
from rabbitmq_workers.consume.runners.timeouts import Watch, current_watch, timeout_error
from rabbitmq_workers.errors import ConfigError, HandlerTimeout, LifespanError, WorkersError
from rabbitmq_workers.handlers import signatures
from rabbitmq_workers.handlers.consumer_spec import ConsumerSpec
from rabbitmq_workers.handlers.dispatch import NO_HANDLER
from rabbitmq_workers.loading.app_loading import load_app
from rabbitmq_workers.message import Message
from rabbitmq_workers.options import QueueOptions
from rabbitmq_workers.runtime.health import START_SECONDS
from rabbitmq_workers.runtime.shutdown import (
    SIGNALS,
    begin_shutdown,
    guard_forks,
    is_shutting_down,
    keep_modules_until_exit,
)
from rabbitmq_workers.settings import ConsumerSettings
from rabbitmq_workers.telemetry import logs
from rabbitmq_workers.telemetry.metrics import BUILT_IN_COLLECTORS

EXIT_TIMEOUT = 5.0
"""Seconds to wait for a process to exit before killing it."""
ORPHAN_TIMEOUT = 0.5
"""Seconds that a process gets to exit cleanly once its worker is gone."""
POLL_INTERVAL_MS = 100
LIFESPAN_FAILED = 70
"""The exit code of a child process whose lifespan has failed."""


class ProcessCrashError(WorkersError):
    """A handler's process ended during a call."""


class ProcessRunner(ThreadRunner):
    """Each thread passes its jobs to its own process."""

    _has_announced_shutdown = False

    @property
    def has_lost_lifespan(self) -> bool:
        """True if the lifespan of one of its processes has failed."""
        return any(process.has_lost_lifespan for process in self._processes)

    @property
    def processes(self) -> list[Inspector]:
        """The processes, as sources of users' metrics."""
        return [process.inspector for process in self._processes]

    def tick(self) -> None:
        """Pass a shutdown on to the processes."""
        super().tick()
        if is_shutting_down() and not self._has_announced_shutdown:
            self._has_announced_shutdown = True
            for process in self._processes:
                process.announce_shutdown()

    def close(self) -> None:
        """Make each process close its lifespan and exit, even during a handler."""
        super().close()
        for process in self._processes:
            process.disconnect()

    def join(self, seconds: float) -> None:
        """Wait for the processes, and kill those that are late."""
        deadline = time.monotonic() + seconds
        was_killed = False
        for process in self._processes:
            remaining = max(ORPHAN_TIMEOUT, deadline - time.monotonic())
            if process.wait(remaining) is None:
                was_killed = True

        if self.has_lost_lifespan:
            raise LifespanError("The lifespan failed in a handler's process.")
        if was_killed and not self.in_flight:
            raise TimeoutError

    def _create_calls(self) -> list[Handle]:
        count = self.spec.options["concurrency"]
        self._processes = [Process(self._settings, self.spec) for _ in range(count)]

        try:
            for process in self._processes:
                process.wait_until_ready()
        except WorkersError:
            for process in self._processes:
                process.disconnect()
            for process in self._processes:
                process.wait(EXIT_TIMEOUT)
            raise

        return [process.handle for process in self._processes]


class Process:
    """One thread's child process. If it dies or times out, a new one starts for the next call."""

    def __init__(self, settings: ConsumerSettings, spec: ConsumerSpec) -> None:
        self._settings = settings
        self._spec = spec
        self._by_handler = {
            handler.name: handler.spec.options for handler in spec.create_table().handlers
        }
        self._has_lost_lifespan = False
        self._start_limit = START_SECONDS
        self.inspector = Inspector()
        self._start()

    @property
    def has_lost_lifespan(self) -> bool:
        """True if a child's lifespan has failed. The worker then exits, to use up no retries."""
        return self._has_lost_lifespan or self._child.poll() == LIFESPAN_FAILED

    def wait_until_ready(self) -> None:
        """Wait until the child has opened its lifespan. Raises ConfigError or LifespanError."""
        try:
            error: WorkersError | None = self._connection.recv()
        except EOFError, OSError:
            raise ConfigError(f"MQ_HANDLER={self._settings.handler}: {self._clean_up()}") from None

        if error:
            self._has_lost_lifespan |= isinstance(error, LifespanError)
            self._clean_up()
            raise error

        # An app that loads a model may have a longer startup probe, which the worker can't see.
        self._start_limit = max(self._start_limit, 2 * (time.monotonic() - self._started_at))
        if is_shutting_down():
            self.announce_shutdown()

    def announce_shutdown(self) -> None:
        """Tell the child. On SIGTERM, a library in the handler might return with half its work."""
        self.inspector.announce_shutdown()

    def handle(self, invocation: Invocation, messages: list[Message]) -> Failures:
        """Call the handler in the child, which logs its errors.

        Raises HandlerTimeout, ProcessCrashError, or what `_replace_child` raises.
        """
        self._retire_if_due()
        if self._child.poll() is not None:
            self._replace_child()

        self._message_count += len(messages)
        try:
            self._connection.send((invocation.name, messages))
            failures = self._wait_for_failures(invocation)
        except EOFError, OSError:
            raise ProcessCrashError(self._clean_up()) from None

        return {messages[index]: failure for index, failure in failures.items()}

    def disconnect(self) -> None:
        """Make the child exit soon, even during a handler. Thread-safe."""
        with suppress(OSError):
            self._socket.shutdown(socket.SHUT_RDWR)

    def wait(self, seconds: float) -> int | None:
        """Return the child's exit code, or kill it after `seconds` and return None."""
        try:
            return self._child.wait(seconds)
        except subprocess.TimeoutExpired:
            self._kill()
            self._child.wait()
            return None

    def _replace_child(self) -> None:
        """Start a new child. Raises like `wait_until_ready`, also if the child hangs."""
        ending = self._clean_up()
        if self._has_lost_lifespan and is_shutting_down():
            raise ProcessCrashError(ending)  # The message goes back to its queue.

        self._start()
        if not self._connection.poll(self._start_limit):
            self._kill()
            self._has_lost_lifespan = True
            begin_shutdown()  # The next message must not wait for yet another child.
            raise LifespanError(
                f"A new process of the pool didn't start within {self._start_limit:.0f} s, so the"
                " worker stops. Find the call that hangs before your lifespan's yield, or while"
                " your app is imported, and give that call a timeout."
            )
        self.wait_until_ready()

    def _wait_for_failures(self, invocation: Invocation) -> dict[int, Failure]:
        """Return a call's failures by index. Meanwhile, answer `Child._allow_traceback`."""
        while self._connection.poll(invocation.timeout):
            received = self._connection.recv()
            if isinstance(received, dict):
                return received
            self._connection.send(invocation.reporter.allow_traceback(*received))
        raise self._stop_overdue(invocation.timeout)

    def _stop_overdue(self, timeout: float) -> HandlerTimeout:
        """Kill the child, and return an error that says where its handler was."""
        # The child may stall halfway through its answer, which would block `read_stack`.
        backstop = Timer(EXIT_TIMEOUT, self._kill)
        backstop.start()
        stack = self.inspector.read_stack()
        backstop.cancel()

        self._kill()
        self._clean_up()

        error = timeout_error(timeout)
        if stack:
            error.add_note(f"Its process was killed here:\n{stack.rstrip()}")
        return error

    def _retire_if_due(self) -> None:
        """Stop the child gracefully if it has reached `max_messages_per_process`."""
        limit = self._spec.options["max_messages_per_process"]
        if not limit or self._message_count < limit:
            return

        self.disconnect()
        self.wait(self._settings.shutdown_timeout)

    def _kill(self) -> None:
        """Kill the child's process group."""
        with suppress(ProcessLookupError):
            os.killpg(self._child.pid, signal.SIGKILL)

    def _start(self) -> None:
        self._started_at = time.monotonic()
        self._message_count = 0
        self._socket, child_socket = socket.socketpair()
        inspection, child_inspection = socket.socketpair()
        for end in (self._socket, child_socket, inspection, child_inspection):
            end.setblocking(True)  # even if a handler's module has set a default timeout

        with child_socket, child_inspection:
            descriptors = (child_socket.fileno(), child_inspection.fileno())
            # -P keeps files in the working directory from shadowing our modules. The child gets the
            # worker's `sys.path` only after importing those modules.
            script = f"from {__name__} import serve; serve{descriptors}"
            self._child = subprocess.Popen(
                [sys.executable, "-P", "-c", script], pass_fds=descriptors, process_group=0
            )

        self.inspector.connect(Connection(inspection.detach()))
        self._connection: Connection[Any, Any] = Connection(os.dup(self._socket.fileno()))
        self._connection.send((self._settings, self._spec.queue, self._by_handler, sys.path))

    def _clean_up(self) -> str:
        """Clean up the child and describe its exit."""
        self._connection.close()
        self.disconnect()
        self.wait(EXIT_TIMEOUT)
        self._socket.close()

        code = self._child.wait()
        # Remember a failed lifespan: `handle` may start a new child before
        # `has_lost_lifespan` has polled this one's exit code.
        self._has_lost_lifespan |= code == LIFESPAN_FAILED
        self._kill()
        self.inspector.disconnect()

        return f"The handler's process ended with {_describe_exit(code)}."


def _describe_exit(code: int) -> str:
    if code >= 0:
        return f"exit code {code}"
    with suppress(ValueError):  # Most real-time signals have no name.
        return signal.Signals(-code).name
    return f"signal {-code}"


def serve(descriptor: int, inspection: int) -> None:
    """Handle messages from a connection until it closes. Runs in the child."""
    for number in SIGNALS:
        # Let the handler finish: the parent decides when this process ends. Don't use SIG_IGN,
        # which the handler's subprocesses would inherit.
        signal.signal(number, lambda *_: begin_shutdown())

    # A grandchild that kept the connection would hide this process's exit.
    for each in (descriptor, inspection):
        os.set_inheritable(each, False)
        hide_from_forks(each)
    guard_forks()

    for collector in BUILT_IN_COLLECTORS:  # The parent exports these metrics already.
        REGISTRY.unregister(collector)

    child = Child(Connection(descriptor), Connection(inspection))
    Thread(target=child.end_with_worker, daemon=True).start()
    with suppress(EOFError, OSError):
        child.run()
    child.close()
    keep_modules_until_exit()


class Child:
    """The child's side of a `Process`: it loads the app, and runs the calls that it receives."""

    def __init__(self, connection: Connection[Any, Any], inspection: Connection[Any, Any]) -> None:
        self._connection = connection
        self._loop = EventLoop()
        # The parent enforces timeouts. This watch only serves to find the handler's stack.
        self._watch = Watch(math.inf, NO_HANDLER)
        self._responder = Responder(inspection, lambda: self._loop.locate(self._watch))
        self._invocations: dict[str, Invocation] = {}
        self._lifespan: RunningLifespan | None = None
        self._shutdown_timeout = 0.0
        self._closing = Lock()

    def run(self) -> None:
        """Load the handler, open the lifespan and answer calls. Raises EOFError at the end."""
        settings, queue, by_handler, sys.path[:] = self._connection.recv()
        self._shutdown_timeout = settings.shutdown_timeout
        logs.set_up(settings.log_level, settings.log_format)

        try:
            app = load_app(signatures.VARIABLE, settings.handler, [queue])
            self._invocations = self._prepare(settings, app.consumers[queue], by_handler)
            self._lifespan = RunningLifespan(app, self._loop)
            self._lifespan.wait_until_started()
        except WorkersError as error:
            self._connection.send(error)
            return

        current_watch.set(self._watch)
        Thread(target=self._responder.run, daemon=True).start()

        self._connection.send(None)
        while True:
            name, messages = self._connection.recv()
            invocation = self._invocations[name]
            failures = release(copy_context().run(invocation.run, invocation.invoke, messages))

            by_index = {messages.index(message): failure for message, failure in failures.items()}
            self._connection.send(by_index)

    def close(self) -> None:
        """Close the lifespan and cancel the tasks. Exits if the lifespan fails. Thread-safe."""
        with self._closing:
            for invocation in self._invocations.values():
                invocation.reporter.is_muted = True

            try:
                if self._lifespan:
                    self._lifespan.stop(self._shutdown_timeout)
            except TimeoutError:
                pass  # The worker reports it.
            except LifespanError as error:
                logs.lifespan_failed(error)
                os._exit(LIFESPAN_FAILED)

            self._loop.close()
            self._responder.close()

    def end_with_worker(self) -> None:
        """Close the lifespan and kill this process group, once the worker or lifespan is gone."""
        watch = select.poll()
        watch.register(self._connection, 0)  # only report a hangup
        while not watch.poll(POLL_INTERVAL_MS):
            if self._lifespan and self._lifespan.has_crashed:
                break

        self.close()
        time.sleep(ORPHAN_TIMEOUT)
        os.killpg(0, signal.SIGKILL)

    def _prepare(
        self, settings: ConsumerSettings, spec: ConsumerSpec, by_handler: Mapping[str, QueueOptions]
    ) -> dict[str, Invocation]:
        """Return the invocations of the worker's handlers. Raises ConfigError if one is missing."""
        found = {handler.name: handler for handler in spec.create_table().handlers}
        if missing := sorted(by_handler.keys() - found.keys()):
            raise ConfigError(
                f"The handler {missing[0]!r} is missing in a process of the pool. Each process"
                " imports the app again, so register the handler on every import."
            )

        invocations = {}
        for name, options in by_handler.items():
            handler = replace(found[name], spec=replace(found[name].spec, options=options))
            invocations[name] = Invocation(settings, spec.queue, handler, self._loop)
            invocations[name].reporter.allow_traceback = self._allow_traceback
        return invocations

    def _allow_traceback(self, cause: Cause, attempt: int | None) -> bool:
        """Ask the parent, which counts the tracebacks of all its children."""
        with suppress(EOFError, OSError):
            self._connection.send((cause, attempt))
            return bool(self._connection.recv())
        return True
