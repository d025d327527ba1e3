"""The two context managers that an app may have: its lifespan, and one around each message."""

from __future__ import annotations

import inspect
from collections.abc import AsyncIterator, Callable, Iterator
from contextlib import (
    AbstractAsyncContextManager,
    AbstractContextManager,
    asynccontextmanager,
    contextmanager,
)
from typing import Any, TypeAlias

from rabbitmq_workers.runtime import loader

Manager: TypeAlias = AbstractContextManager[object] | AbstractAsyncContextManager[object]
_ManagerOrGenerator: TypeAlias = Manager | Iterator[object] | AsyncIterator[object]
Lifespan: TypeAlias = Callable[[], _ManagerOrGenerator] | Callable[[Any], _ManagerOrGenerator]
MessageContext: TypeAlias = Callable[[], _ManagerOrGenerator] | Callable[[Any], _ManagerOrGenerator]


class ManagerFactory:
    """Calls a user's function for a context manager, with an argument only if it needs one."""

    def __init__(self, function: Callable[..., object]) -> None:
        self._function = function
        self._takes_argument = loader.describe_mismatch(function, arguments=0) is not None

    def __call__(self, argument: object) -> Manager:
        """Return a new context manager. Raises TypeError if the function returns none."""
        returned = self._function(argument) if self._takes_argument else self._function()

        if inspect.isgenerator(returned):
            return contextmanager(lambda: returned)()
        if inspect.isasyncgen(returned):
            return asynccontextmanager(lambda: returned)()
        if isinstance(returned, AbstractContextManager | AbstractAsyncContextManager):
            return returned

        if inspect.iscoroutine(returned):
            returned.close()
        raise TypeError(
            f"{loader.name(self._function)} returned {type(returned).__name__}; expected a context"
            f" manager, or a function that yields once{loader.defined_at(self._function)}"
        )


def is_async_only(function: Callable[..., object]) -> bool:
    """Return True if a function is known to make a context manager that needs `async with`."""
    if inspect.isclass(function):
        return hasattr(function, "__aenter__") and not hasattr(function, "__enter__")
    return inspect.isasyncgenfunction(inspect.unwrap(function))
