"""A backend for `django.tasks`, which needs Django 6. No other module imports this one."""

import inspect
import socket
import traceback
from dataclasses import dataclass, replace
from datetime import datetime
from functools import partial
from typing import Any
from uuid import uuid4

from asgiref.sync import async_to_sync
from django.core.exceptions import ImproperlyConfigured
from django.db import connection, transaction
from django.tasks import Task, TaskContext, TaskResult, TaskResultStatus, signals
from django.tasks.backends.base import BaseTaskBackend
from django.tasks.base import TaskError
from django.tasks.exceptions import InvalidTask
from django.utils import timezone
from django.utils.module_loading import import_string

from rabbitmq_workers import App, Message, Reject, publish
from rabbitmq_workers.consume.runners.event_loop import finish_in_time
from rabbitmq_workers.errors import acts_as
from rabbitmq_workers.handlers.signatures import raise_if_retry_or_reject
from rabbitmq_workers.runtime.loader import defined_at

MAX_WORKER_IDS = 100_000
"""A publisher can forge a message's attempt, which must not fill the memory."""
IS_GENERATOR = "is a generator, so its code would never run. Remove its yield."

_registered: set[tuple[App, str, str]] = set()
"""Each handler's app, queue and task. Django validates a task again for each `using()`."""


@dataclass
class Arguments:
    """The body of a task's message. The message's type is the task's `module_path`."""

    args: list[Any]
    kwargs: dict[str, Any]


class RabbitMQBackend(BaseTaskBackend):
    """A backend for `django.tasks` that has the workers run your tasks.

    Each task becomes a handler of your App, on each of the backend's `QUEUES`. In `OPTIONS`, set
    `app` to the App's dotted path. You can add any of `ConsumerOptions`, such as `retries`.
    """

    supports_defer = True
    supports_async_task = True
    supports_get_result = False
    supports_priority = False

    def validate_task(self, task: Task) -> None:
        """Register a task as a handler. Django calls this when it declares the task.

        Raises:
            InvalidTask: The task is a generator, or uses a feature that this backend lacks.
            ImproperlyConfigured: The backend's settings name no queue or no app.
            ConfigError: An option is invalid.
        """
        super().validate_task(task)
        if inspect.isgeneratorfunction(task.func) or inspect.isasyncgenfunction(task.func):
            raise InvalidTask(f"The task {task.name!r}{defined_at(task.func)} {IS_GENERATOR}")
        if not (self.queues and "app" in self.options):
            raise ImproperlyConfigured(
                f'TASKS["{self.alias}"] needs at least one queue and the dotted path of your App.'
                ' For example, set "QUEUES": ["default"] and "OPTIONS": {"app": "jobs.app"}.'
            )

        options = dict(self.options)
        app = import_string(options.pop("app"))
        for queue in sorted(self.queues):
            if (app, queue, task.module_path) not in _registered:
                app.consumer(queue, type=task.module_path, **options)(self._handler(task, queue))
                _registered.add((app, queue, task.module_path))

    def enqueue(self, task: Task, args: list[Any], kwargs: dict[str, Any]) -> TaskResult:
        """Publish a call of a task, and wait until the broker has confirmed it.

        Inside `atomic()` on the default database, the call is published after the commit.

        Returns:
            A result with the message's id. The backend never updates the result.

        Raises:
            PublishError: The broker didn't confirm the message.
        """
        result = self._new_result(task, str(uuid4()), Arguments(args, kwargs))

        # With autocommit off, the block's end commits nothing, and runs no callback.
        if connection.in_atomic_block and connection.commit_on_exit:
            transaction.on_commit(partial(self._publish, task, result))
        else:
            self._publish(task, result)
        return result

    def _publish(self, task: Task, result: TaskResult) -> None:
        delay = task.run_after - timezone.now() if task.run_after else None

        # Django has its own rules for arguments, and `publish` would apply ours to a dataclass.
        body = {"args": result.args, "kwargs": result.kwargs}
        publish(body, task.queue_name, type=task.module_path, id=result.id, delay=delay)
        signals.task_enqueued.send(type(self), task_result=result)

    def _handler(self, task: Task, queue: str) -> Any:
        def handle(arguments: Arguments, message: Message) -> None:
            self._run(task.using(queue_name=queue), arguments, message)

        handle.__name__ = task.name  # For logs, metrics and dead letters.
        return handle

    def _run(self, task: Task, arguments: Arguments, message: Message) -> None:
        now = timezone.now()
        sent_at = message.properties.timestamp or now.timestamp()
        result = replace(
            self._new_result(task, message.id or "", arguments),
            status=TaskResultStatus.RUNNING,
            enqueued_at=datetime.fromtimestamp(sent_at, now.tzinfo),
            started_at=now,
            last_attempted_at=now,
            # Django counts the attempts by these ids. Those of earlier workers are unknown.
            worker_ids=[""] * min(message.attempt - 1, MAX_WORKER_IDS) + [socket.gethostname()],
        )
        signals.task_started.send(type(self), task_result=result)

        try:
            returned = self._call(task, result)
        except BaseException as error:  # A timeout is no Exception.
            if message.is_last_attempt or acts_as(error, Reject):
                path = f"{type(error).__module__}.{type(error).__qualname__}"
                failure = TaskError(exception_class_path=path, traceback=traceback.format_exc())
                self._finish(replace(result, status=TaskResultStatus.FAILED, errors=[failure]))
            raise
        self._finish(replace(result, status=TaskResultStatus.SUCCESSFUL), returned)

    def _call(self, task: Task, result: TaskResult) -> object:
        context = [TaskContext(task_result=result)] if task.takes_context else []
        returned = task.func(*context, *result.args, **result.kwargs)
        if inspect.isgenerator(returned) or inspect.isasyncgen(returned):  # A decorator hid it.
            raise TypeError(f"The task {task.name!r} {IS_GENERATOR}")
        if inspect.isawaitable(returned):
            return async_to_sync(finish_in_time)(returned)

        raise_if_retry_or_reject(returned)
        return returned

    def _finish(self, result: TaskResult, returned: object = None) -> None:
        finished = replace(result, finished_at=timezone.now())
        object.__setattr__(finished, "_return_value", returned)  # as Django's own backend does

        # Robust, because a receiver's error must not run a finished task again.
        signals.task_finished.send_robust(type(self), task_result=finished)

    def _new_result(self, task: Task, result_id: str, arguments: Arguments) -> TaskResult:
        return TaskResult(
            task=task,
            id=result_id,
            status=TaskResultStatus.READY,
            enqueued_at=timezone.now(),
            started_at=None,
            last_attempted_at=None,
            finished_at=None,
            args=arguments.args,
            kwargs=arguments.kwargs,
            backend=self.alias,
            errors=[],
            worker_ids=[],
        )
