"""The errors that this program reports without a traceback."""


class AdminError(Exception):
    """The base class of these errors."""


class InputError(AdminError):
    """A variable or a mounted file is missing or invalid."""


class UnreachableError(AdminError):
    """No management API answered."""


class NoHostError(UnreachableError):
    """The hostname doesn't resolve, so the release has no Service yet."""


class ApiError(AdminError):
    """The broker answered with an error. The message is its reason."""

    def __init__(self, status: int, reason: str) -> None:
        super().__init__(reason)
        self.status = status


class NotFoundError(ApiError):
    """The broker has no such object."""


class LoginError(AdminError):
    """The broker accepts none of our logins."""


class ToolError(AdminError):
    """One of RabbitMQ's command-line tools failed. The message is its output."""


def describe_error(error: Exception) -> str:
    """Return an AdminError's message. Other errors may quote a secret, so name only the type."""
    return str(error) if isinstance(error, AdminError) else f"unexpected {type(error).__name__}"
