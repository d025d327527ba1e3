"""Settings from MQ_ variables. Errors are one line each and never show a password."""

from __future__ import annotations

import difflib
import json
import os
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import replace
from pathlib import Path
from typing import Annotated, Any, Literal

from pydantic import (
    AfterValidator,
    BaseModel,
    BeforeValidator,
    ConfigDict,
    Field,
    SecretStr,
    ValidationError,
    field_validator,
)
from pydantic.fields import FieldInfo
from pydantic_core import ErrorDetails

from rabbitmq_workers.address import SHAPE, Address, TlsFiles, parse_address
from rabbitmq_workers.delays import to_seconds
from rabbitmq_workers.errors import ConfigError

PREFIX = "MQ_"
APP_ID = "workers"
LARGEST_PREFETCH = 65535
"""AMQP 0-9-1 has 16 bits for it."""

Seconds = Annotated[float, Field(gt=0, allow_inf_nan=False)]
File = Annotated[Path, AfterValidator(Path.absolute)]
"""Absolute, since a handler's module may change the working directory."""


def _from_json(given: object) -> object:
    try:
        return json.loads(given) if isinstance(given, str) else given
    except ValueError as error:
        raise ValueError(f'it is not JSON ({error}); expected {{"orders": {{}}}}') from None


def parse_backoff(given: object) -> tuple[float, ...]:
    """Return the seconds of one delay, a list of them, or text like 5,5,60. Raises ValueError."""
    if isinstance(given, str):
        try:
            given = [float(part) for part in given.split(",")]
        except ValueError:
            raise ValueError("expected seconds with commas between them, such as 5,5,60") from None

    delays = given if isinstance(given, list | tuple) else [given]
    if not delays:
        raise ValueError("expected at least one delay")
    return tuple(map(to_seconds, delays))


class Settings(BaseModel):
    """A worker's settings. Times are in seconds."""

    model_config = ConfigDict(frozen=True, extra="forbid")

    url: SecretStr = Field(description=f"the broker: {SHAPE}; several: host,other:5672")
    username: str | None = Field(None, description="the user; overrides the URL's")
    password: SecretStr | None = Field(None, description="the password; overrides the URL's")
    secrets_dir: File | None = Field(
        None,
        description="folder whose files MQ_URL, MQ_USERNAME and MQ_PASSWORD are read for each"
        " connection and override the variables",
    )
    tls_ca: File | None = Field(
        None,
        description="CA certificates to verify the broker with; default: the system's",
    )
    tls_cert: File | None = Field(
        None,
        description="client certificate file, with its chain",
    )
    tls_key: File | None = Field(None, description="private key file of the client certificate")
    tls_server_name: str | None = Field(
        None,
        description="name to expect in the broker's certificate; default: the URL's host",
    )
    queue: str = Field(max_length=255, description="the queue's name")
    count: int = Field(
        0, ge=0, description="exit after this many messages, of all queues together; 0: never"
    )
    rate: float = Field(
        1.0, ge=0, allow_inf_nan=False, description="messages to publish per second; 0: no limit"
    )
    source: str = Field(
        "counter",
        min_length=1,
        description="what to publish: counter, lines:PATH, lines:- (standard input) or"
        " module:function",
    )
    checkpoint_file: File | None = Field(
        None,
        description="checkpoint file to resume from after a crash; needs a resumable source",
    )
    max_body: int = Field(
        16 * 1024 * 1024,
        ge=1,
        description="maximum body size in bytes; the default matches RabbitMQ's max_message_size",
    )
    max_unconfirmed: int = Field(500, ge=1, description="maximum unconfirmed messages")
    confirm_timeout: Seconds = Field(
        30.0, description="reconnect after this long without a confirm"
    )
    handler: str = Field(
        "rabbitmq_workers.handlers:log_message",
        description="what to run: module:app or module:function",
    )
    queues: Annotated[dict[str, dict[str, Any]], BeforeValidator(_from_json)] = Field(
        {},
        description="several queues instead of MQ_QUEUE, as JSON, with variables for each:"
        ' {"orders": {"MQ_RETRIES": 5}, "mails": {}}',
    )
    concurrency: int | None = Field(
        None,
        ge=1,
        le=10_000,
        description="handlers that run at the same time; default: 1, or 100 for an async handler",
    )
    prefetch: int | None = Field(
        None,
        ge=1,
        le=LARGEST_PREFETCH,
        description="maximum unacknowledged messages; default: 4 x MQ_CONCURRENCY, or with"
        " batches 2 x MQ_CONCURRENCY x MQ_BATCH; less if MQ_HANDLER_TIMEOUT is over 5 minutes",
    )
    prefetch_bytes: int = Field(
        64 * 1024 * 1024,
        ge=1,
        description="take fewer messages if their bodies would exceed this many bytes; the"
        " worker's queues get equal shares",
    )
    single_active_consumer: bool = Field(
        False,
        description="the queue has x-single-active-consumer, so keep the order: take one message"
        " or batch at a time, and ignore MQ_CONCURRENCY and MQ_PREFETCH outside MQ_QUEUES",
    )
    pool: Literal["threads", "processes"] = Field(
        "threads",
        description="threads, or processes for CPU-bound handlers",
    )
    max_messages_per_process: int | None = Field(
        None,
        ge=1,
        description="with MQ_POOL=processes, replace a process after this many messages; default:"
        " never",
    )
    batch: int | None = Field(
        None,
        ge=1,
        description="maximum batch size; default: 50, or half of MQ_PREFETCH if that is less",
    )
    batch_wait: Seconds = Field(0.1, description="how long to wait for a full batch")
    handler_timeout: Seconds | None = Field(
        None,
        description="interrupt a handler and fail its message after this long; default: no limit",
    )
    idle_exit: Seconds | None = Field(
        None,
        description="exit once all queues have been idle this long; default: never",
    )
    retries: int = Field(
        10, ge=-1, description="retries before a message is dead-lettered; -1: no limit"
    )
    backoff: Annotated[tuple[float, ...], BeforeValidator(parse_backoff)] = Field(
        (5, 5, 60, 60, 60, 600),
        description="seconds before each retry, with commas between them; the last repeats",
    )
    dead_letter_exchange: str | None = Field(
        None,
        max_length=255,
        description="exchange for dead letters; default: none, so they go to the queue QUEUE.dead",
    )
    dead_letter_routing_key: str | None = Field(
        None,
        max_length=255,
        description="routing key for dead letters; without an exchange, a queue's name",
    )
    throttle_rate: float = Field(
        20.0,
        ge=0,
        allow_inf_nan=False,
        description="attempts per second after ten failures in a row; 0: no limit",
    )
    shutdown_timeout: Seconds = Field(25.0, description="time to drain after SIGTERM")
    refusal_grace: Seconds = Field(
        30.0, description="how long to retry a refused login or permission"
    )
    connect_timeout: Seconds = Field(
        10.0,
        description="time to connect and find the queue before trying the next host",
    )
    reconnect_wait: Seconds = Field(
        30.0,
        description="maximum backoff before retrying all hosts; starts below 0.5 and doubles",
    )
    heartbeat: int = Field(10, ge=1, le=65535, description="heartbeat timeout")
    health_host: str = Field("", description="IPv4 address of the health port; default: all")
    health_port: int | None = Field(
        None,
        ge=0,
        le=65535,
        description="port of /livez, /readyz and /metrics; 0: any free one; default: 8080, or any"
        " free one if that is taken",
    )
    log_level: Literal["debug", "info", "warning", "error"] = Field(
        "info", description="debug, info, warning or error"
    )
    log_format: Literal["json", "human"] = Field("json", description="json or human")
    app_id: str = Field(APP_ID, max_length=255, description="the app_id of each message")
    trace: bool = Field(
        False,
        description="add a W3C trace context to messages and logs, and create OpenTelemetry spans",
    )
    audit: bool = Field(False, description="log which message ids were confirmed and handled")

    @field_validator("url")
    @classmethod
    def _url_is_an_address(cls, url: SecretStr) -> SecretStr:
        parse_address(url.get_secret_value())
        return url

    @property
    def broker(self) -> Address:
        """The broker's address with the effective login."""
        parsed = parse_address(self.url.get_secret_value())
        password = self.password.get_secret_value() if self.password else parsed.password
        return replace(parsed, username=self.username or parsed.username, password=password)

    @property
    def tls_files(self) -> TlsFiles:
        """The TLS files for an amqps:// URL."""
        return TlsFiles(self.tls_ca, self.tls_cert, self.tls_key)


SECRETS = {"MQ_URL", "MQ_PASSWORD"}
SECRETS_DIR = "MQ_SECRETS_DIR"
GROUPS = {
    "url": "the broker",
    "tls_ca": "TLS, for amqps:// URLs",
    "queue": "the queue",
    "rate": "workers produce",
    "handler": "workers run",
    "retries": "workers run, when a handler fails",
    "shutdown_timeout": "every command",
}
"""Headings in the help, by the first field of each group."""
QUEUE_ALIAS = "MQ_CH"
FOR_EACH_QUEUE = (
    "concurrency",
    "prefetch",
    "single_active_consumer",
    "pool",
    "max_messages_per_process",
    "batch",
    "batch_wait",
    "handler_timeout",
    "retries",
    "backoff",
    "dead_letter_exchange",
    "dead_letter_routing_key",
    "throttle_rate",
)
"""The fields that MQ_QUEUES can set."""
FOR_EACH_HANDLER = ("handler_timeout", "retries", "backoff")
"""Those of them in which the handlers of one queue can differ."""
SECRET_FILE_FIELDS = ("url", "username", "password")
REQUIRED = " (required)"
NO_QUEUE = ""
"""The queue name of a publisher that is not tied to one queue."""


def load_settings(
    environ: Mapping[str, str] = os.environ, queue: str | None = None, needs_queue: bool = True
) -> Settings:
    """Read variables and secret files. `queue` overrides MQ_QUEUE. Raises ConfigError."""
    problems = [*_find_unknown_variables(environ), *_find_second_broker(environ)]
    if queue is not None:
        return validate_settings({**_read_all(environ), "queue": queue}, problems)

    name, alias = environ.get("MQ_QUEUE"), environ.get(QUEUE_ALIAS)
    if name and alias and name != alias:
        problems.append(f"{QUEUE_ALIAS}={alias}: it contradicts MQ_QUEUE={name}; set only MQ_QUEUE")

    fallback = {} if needs_queue else {"queue": NO_QUEUE}
    return validate_settings(fallback | _read_all(environ), problems)


def for_queue(settings: Settings, queue: str, options: Mapping[str, Any]) -> Settings:
    """Return one queue's settings. Raises ConfigError.

    The more specific setting wins: a built-in default, a worker-wide variable, an option of the
    queue's decorator, and last the queue's entry in MQ_QUEUES.
    """
    fields = {_variable(field): field for field in FOR_EACH_QUEUE}
    entry = settings.queues.get(queue, {})
    if unknown := sorted(entry.keys() - fields.keys()):
        raise ConfigError(
            f"MQ_QUEUES: {unknown[0]} can't be set for the queue {queue!r}; choose from"
            f" {', '.join(fields)}"
        )

    worker_wide = settings.model_dump(exclude_unset=True)
    per_queue = dict(options) | {fields[name]: value for name, value in entry.items()}
    if per_queue.get("single_active_consumer", settings.single_active_consumer):
        # Values that were meant for the worker's other queues would reorder this one's messages.
        worker_wide.pop("concurrency", None)
        worker_wide.pop("prefetch", None)

    try:
        return validate_settings(worker_wide | per_queue | {"queue": queue})
    except ConfigError as error:
        lines = [f"queue {queue!r}: {line}" for line in str(error).splitlines()]
        raise ConfigError("\n".join(lines)) from None


def for_handler(settings: Settings, options: Mapping[str, Any]) -> Settings:
    """Return a queue's settings with one handler's valid options. MQ_QUEUES still wins."""
    entry = settings.queues.get(settings.queue, {})
    own = {field: option for field, option in options.items() if _variable(field) not in entry}
    return settings.model_copy(update=own)


def find_overridden(settings: Settings, queue: str, options: Mapping[str, Any]) -> Iterator[str]:
    """Describe each worker-wide variable that an option of the queue's decorator overrides."""
    entry = settings.queues.get(queue, {})
    for field, option in options.items():
        worker_wide = getattr(settings, field)
        default = Settings.model_fields[field].default
        if worker_wide not in (default, option) and _variable(field) not in entry:
            variable = f"{_variable(field)}={_as_text(worker_wide)}"
            yield f"{variable} doesn't apply, since the decorator sets {_as_text(option)}"


def invalid_fields(given: Mapping[str, Any]) -> dict[str, str]:
    """Return what is wrong with each of these settings, by field. Types must match exactly."""
    try:
        Settings.model_validate(given, strict=True)
    except ValidationError as error:
        invalid = [details for details in error.errors() if details["type"] != "missing"]
        return {str(details["loc"][0]): _explain(details) for details in invalid}
    return {}


def publisher_settings(url: str | None) -> Settings:
    """Read the settings for `publish`, ignoring unknown MQ_ variables.

    `url` overrides MQ_URL, and its login overrides any other. Raises ConfigError.
    """
    if url is None:
        return validate_settings({**_read_all(os.environ), "queue": NO_QUEUE})

    try:
        login = parse_address(url)
    except ValueError as error:
        raise ConfigError(f"url: {error}") from None

    given: dict[str, Any] = {"url": url, "queue": NO_QUEUE, "secrets_dir": None}
    if login.username:
        given |= {"username": login.username, "password": login.password}
    return validate_settings({**_read_variables(os.environ), **given})


def publisher_app_id() -> str:
    """Return MQ_APP_ID, which `publish` needs before it connects."""
    return os.environ.get(_variable("app_id")) or APP_ID


def validate_settings(given: Mapping[str, Any], earlier_problems: Iterable[str] = ()) -> Settings:
    """Validate settings given by field name. Raises ConfigError with every error."""
    problems = list(earlier_problems)
    try:
        settings = Settings.model_validate(given)
    except ValidationError as error:
        problems += [_format_error(details) for details in error.errors()]
    else:
        problems += _find_conflicts(settings)

    if problems:
        raise ConfigError("\n".join(problems))
    return settings


def reload_secrets(settings: Settings) -> Settings:
    """Reread MQ_SECRETS_DIR, but not the variables, which user code may change.

    Raises ConfigError.
    """
    if not settings.secrets_dir:
        return settings
    given = settings.model_dump(exclude_unset=True)
    return validate_settings({**given, **_read_secrets(str(settings.secrets_dir))})


def _read_all(environ: Mapping[str, str]) -> dict[str, str]:
    """Return the raw settings by field. Files override variables."""
    return _read_variables(environ) | _read_secrets(environ.get(SECRETS_DIR))


def _read_variables(environ: Mapping[str, str]) -> dict[str, str]:
    """Return the variables by field. An empty one counts as unset."""
    given = {field: environ.get(_variable(field)) for field in Settings.model_fields}
    given["queue"] = given["queue"] or environ.get(QUEUE_ALIAS)
    return {field: text for field, text in given.items() if text}


def _read_secrets(folder: str | None) -> dict[str, str]:
    """Read the files in MQ_SECRETS_DIR by field, skipping missing and empty ones.

    A trailing newline is part of a password, as it is for the broker.
    """
    if not folder:
        return {}

    found = {}
    for field in SECRET_FILE_FIELDS:
        file = Path(folder) / _variable(field)
        try:
            found[field] = file.read_bytes().decode()
        except FileNotFoundError:
            continue
        except UnicodeDecodeError:
            raise ConfigError(f"{file}: it is not UTF-8") from None
        except OSError as error:
            raise ConfigError(f"{file}: {error.strerror}") from None

    if not Path(folder).is_dir():  # Last, because it raises OSError for an unreadable path.
        raise ConfigError(f"{SECRETS_DIR}={folder}: there is no such folder")
    return {field: text for field, text in found.items() if text}


def variable_groups() -> dict[str, dict[str, str]]:
    """Return each variable's help and default, by group."""
    groups: dict[str, dict[str, str]] = {}
    title = ""
    for field, info in Settings.model_fields.items():
        title = GROUPS.get(field, title)
        groups.setdefault(title, {})[_variable(field)] = _describe_field(info)
    return groups


def _describe_field(info: FieldInfo) -> str:
    if info.is_required():
        return f"{info.description}{REQUIRED}"
    if isinstance(info.default, bool):
        return f"{info.description} (default {str(info.default).lower()})"
    if isinstance(info.default, str | float | int | tuple):
        return f"{info.description} (default {_as_text(info.default)})"
    return str(info.description)


def _as_text(value: object) -> str:
    """Format a value as its variable takes it."""
    if isinstance(value, tuple):
        return ",".join(f"{seconds:.10g}" for seconds in value)
    return str(value)


def variables() -> dict[str, str]:
    """Return what each variable means, in the order of Settings."""
    return {name: text for group in variable_groups().values() for name, text in group.items()}


def _variable(field: object) -> str:
    """Return the name of a field's variable."""
    return f"{PREFIX}{field}".upper()


def _find_second_broker(environ: Mapping[str, str]) -> Iterator[str]:
    """Find an MQ_URL that its file would silently override. Logins may differ: they rotate."""
    variable = environ.get("MQ_URL")
    file = _read_secrets(environ.get(SECRETS_DIR)).get("url")
    if not variable or not file:
        return

    named, mounted = _describe_broker(variable), _describe_broker(file)
    if named != mounted:
        yield (
            f"MQ_URL: the variable names {named}, but the file in {SECRETS_DIR} names {mounted};"
            " remove one. In the chart, name your Secret in the worker's existingSecret to use"
            ' its URL, or set env.MQ_URL to "" to ignore it'
        )


def _describe_broker(url: str) -> str:
    """Return a URL's hosts and virtual host, without its login."""
    try:
        address = parse_address(url)
    except ValueError:
        return "an invalid address"
    return ",".join(sorted(map(address.at, address.hosts)))


def _find_unknown_variables(environ: Mapping[str, str]) -> Iterator[str]:
    """Find misspelled variables, but not those that Kubernetes sets for a Service called mq-*."""
    known = variables()
    services = tuple(
        name.removesuffix("SERVICE_HOST") for name in environ if name.endswith("_SERVICE_HOST")
    )

    for name in sorted(environ.keys() - known.keys() - {QUEUE_ALIAS}):
        if not name.startswith(PREFIX) or name.startswith(services) or not environ[name]:
            continue

        nearest = difflib.get_close_matches(name, known, n=1)
        hint = f"did you mean {nearest[0]}?" if nearest else f"choose from {', '.join(known)}"
        yield f"{name}: there is no such variable; {hint}"


def _format_error(details: ErrorDetails) -> str:
    """Format one of pydantic's errors."""
    name = _variable(details["loc"][0])
    if details["type"] == "missing":
        return f"{name} is not set; expected {variables()[name].removesuffix(REQUIRED)}"
    found = "" if name in SECRETS else f"={details['input']}"
    return f"{name}{found}: {_explain(details)}"


def _explain(details: ErrorDetails) -> str:
    return details["msg"].removeprefix("Value error, ").replace("Input should", "it should")


def _find_conflicts(settings: Settings) -> Iterator[str]:
    """Yield errors that involve several fields."""
    broker = settings.broker
    if not broker.username:
        yield f"MQ_URL: it has no username; expected {SHAPE}, or MQ_USERNAME"
    if not broker.password:
        yield f"MQ_URL: it has no password; expected {SHAPE}, or MQ_PASSWORD"

    given = [name for name in settings.model_fields_set if name.startswith("tls_")]
    if broker.tls:
        for name, reason in settings.tls_files.find_problems():
            yield f"{_variable(f'tls_{name}')}={getattr(settings.tls_files, name)}: {reason}"
    elif given:
        names = " and ".join(map(_variable, sorted(given)))
        yield f"{names}: unused, since MQ_URL has no TLS; expected one that begins with amqps://"

    if settings.pool == "processes" and not hasattr(os, "fork"):
        yield "MQ_POOL=processes: not supported on Windows; expected threads"
    if settings.batch and settings.prefetch and settings.batch > settings.prefetch:
        yield (
            f"MQ_BATCH={settings.batch}: larger than MQ_PREFETCH={settings.prefetch}, so a batch"
            " could never fill; lower it or raise MQ_PREFETCH"
        )

    if settings.dead_letter_routing_key == settings.queue and not settings.dead_letter_exchange:
        yield (
            f"MQ_DEAD_LETTER_ROUTING_KEY={settings.queue}: it is the same queue as MQ_QUEUE;"
            " expected the dead-letter queue"
        )
