"""Runs an app's lifespan beside its handlers."""

import asyncio
from concurrent.futures import Future, InvalidStateError, wait
from contextlib import AbstractAsyncContextManager, suppress
from contextvars import copy_context
from threading import Thread

from rabbitmq_workers.app import App
from rabbitmq_workers.consume.reports import describe
from rabbitmq_workers.consume.runners.event_loop import EventLoop
from rabbitmq_workers.errors import LifespanError
from rabbitmq_workers.handlers.signatures import ManagerFactory


class RunningLifespan:
    """Holds a lifespan open from its creation until `stop`.

    A synchronous lifespan runs in its own thread, so that the caller can time out. An async
    lifespan runs in a single task on the handlers' loop, as task groups require.
    """

    def __init__(self, app: App, loop: EventLoop) -> None:
        self._app = app
        self._loop = loop
        self._started: Future[None] = Future()
        self._stopping: Future[None] = Future()
        # A running future can't be cancelled, even if the task that awaits it is.
        self._stopping.set_running_or_notify_cancel()
        self._ended: Future[LifespanError | None] = Future()
        Thread(target=copy_context().run, args=[self._run], name="lifespan", daemon=True).start()

    @property
    def is_starting(self) -> bool:
        """True until the lifespan has reached its `yield`, or has failed."""
        return not self._started.done()

    @property
    def has_crashed(self) -> bool:
        """True if the lifespan failed after it started, for example in a task of its task group."""
        return self._ended.done() and self._ended.result() is not None

    def wait_until_started(self, seconds: float | None = None) -> bool:
        """Return True once the lifespan is open, or False after `seconds`. Raises LifespanError."""
        if not wait([self._started], seconds).done:
            return False
        self._started.result()
        return True

    def stop(self, seconds: float) -> None:
        """Close it. Raises LifespanError if it failed, or TimeoutError after `seconds`."""
        with suppress(InvalidStateError):
            self._stopping.set_result(None)
        if error := self._ended.result(seconds):
            raise error

    def _run(self) -> None:
        try:
            self._hold()
        except BaseException as error:  # sys.exit() too
            self._fail(error)
        else:
            self._ended.set_result(None)

    def _hold(self) -> None:
        if self._app.lifespan is None:
            self._started.set_result(None)
            self._stopping.result()
            return

        manager = ManagerFactory(self._app.lifespan)(self._app)
        if isinstance(manager, AbstractAsyncContextManager):
            self._loop.run(self._hold_async(manager))
        else:
            with manager:
                self._started.set_result(None)
                self._stopping.result()

        if not self._stopping.done():
            raise RuntimeError("It was cancelled before the worker stopped.")

    async def _hold_async(self, manager: AbstractAsyncContextManager[object]) -> None:
        async with manager:
            self._started.set_result(None)
            await asyncio.wrap_future(self._stopping)

    def _fail(self, cause: BaseException) -> None:
        while isinstance(cause, BaseExceptionGroup) and len(cause.exceptions) == 1:
            cause = cause.exceptions[0]

        if not self._started.done():
            error = _lifespan_error("start", cause)
            self._ended.set_result(None)
            self._started.set_exception(error)
        elif self._stopping.done():
            self._ended.set_result(_lifespan_error("stop", cause))
        else:
            self._ended.set_result(_lifespan_error("keep running", cause))


def _lifespan_error(stage: str, cause: BaseException) -> LifespanError:
    failure = describe(cause)
    place = f" ({failure.location})" if failure.location else ""

    error = LifespanError(f"The lifespan failed to {stage}{place}. It raised {failure.detail}")
    error.__cause__ = cause
    return error
