"""Settings from MQ_ variables. Errors are one line each and never show a password."""

import difflib
import json
import os
from collections.abc import Iterable, Iterator, Mapping
from contextlib import contextmanager
from dataclasses import replace
from pathlib import Path
from typing import Annotated, Any, ClassVar, Literal

from pydantic import (
    AfterValidator,
    BaseModel,
    ConfigDict,
    Field,
    PlainValidator,
    SecretStr,
    ValidationError,
    field_validator,
)
from pydantic_core import ErrorDetails

from rabbitmq_workers.address import SHAPE, Address, TlsFiles, parse_address
from rabbitmq_workers.errors import ConfigError
from rabbitmq_workers.message import MAX_BODY_BYTES
from rabbitmq_workers.options import QueueOptions, Seconds, explain, parse_options

PREFIX = "MQ_"
HINT_PREFIX = "MQ_HINT_"
"""A newer chart may set such variables unasked, so an unknown one is ignored."""
APP_ID = "workers"
QUEUE_ALIAS = "MQ_CH"
SECRETS_DIR = "MQ_SECRETS_DIR"
SECRETS = {"MQ_URL", "MQ_PASSWORD"}
SECRET_FILE_FIELDS = ("url", "username", "password")
QUEUES_EXAMPLE = '{"orders": {"MQ_RETRIES": 5}, "mails": {}}'

File = Annotated[Path, AfterValidator(Path.absolute)]
"""A path that is made absolute, since a handler's module may change the working directory."""


class ConnectionSettings(BaseModel):
    """How to reach the broker. Times are in seconds."""

    model_config = ConfigDict(frozen=True, extra="forbid")

    url: SecretStr = Field(
        description=f"The broker's URL, as in {SHAPE}. For a cluster, you can list several hosts"
        " with commas between them."
    )
    username: str | None = Field(
        default=None, description="The RabbitMQ user. Overrides the user in the URL."
    )
    password: SecretStr | None = Field(
        default=None, description="The user's password. Overrides the password in the URL."
    )
    secrets_dir: File | None = Field(
        default=None,
        description="A folder with files named MQ_URL, MQ_USERNAME or MQ_PASSWORD, such as a"
        " mounted Secret. The files override the variables, and are reread for each connection.",
    )
    tls_ca: File | None = Field(
        default=None,
        description="A PEM file with the CA certificates that verify the broker. Default: the"
        " system's certificates.",
    )
    tls_cert: File | None = Field(
        default=None, description="A PEM file with the client's certificate and its chain."
    )
    tls_key: File | None = Field(
        default=None, description="A PEM file with the private key of the client's certificate."
    )
    tls_server_name: str | None = Field(
        default=None,
        description="The name to expect in the broker's certificate. Default: the URL's host.",
    )
    connect_timeout: Seconds = Field(
        default=10.0,
        description="Seconds to connect and find the queue, before the next host is tried.",
    )
    confirm_timeout: Seconds = Field(
        default=30.0, description="Seconds to wait for the broker to confirm a message."
    )
    reconnect_wait: Seconds = Field(
        default=30.0,
        description="The longest wait between attempts to connect, in seconds. The wait starts"
        " below half a second, and doubles.",
    )
    refusal_grace: Seconds = Field(
        default=30.0,
        description="Seconds to keep trying if the broker refuses the credentials or a permission.",
    )
    heartbeat: int = Field(
        default=10, ge=1, le=65535, description="The connection's heartbeat timeout, in seconds."
    )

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


class ProcessSettings(BaseModel):
    """What every command reads. Times are in seconds."""

    model_config = ConfigDict(frozen=True, extra="forbid")

    queue: str | None = Field(
        default=None,
        max_length=255,
        description="The queue to consume. MQ_CH is another name for this variable. Default: all"
        " of the app's queues.",
    )
    count: int = Field(
        default=0,
        ge=0,
        description="Exit after this many messages in total. 0 means no limit.",
    )
    shutdown_timeout: Seconds = Field(
        default=25.0, description="Seconds to finish the current messages after SIGTERM."
    )
    health_host: str = Field(
        default="",
        description="The IPv4 address on which the health port listens. Default: every address.",
    )
    health_port: int | None = Field(
        default=None,
        ge=0,
        le=65535,
        description="The port that serves /livez, /readyz and /metrics. 0 means any free port."
        " Default: 8080, or any free port if 8080 is taken.",
    )
    log_level: Literal["debug", "info", "warning", "error"] = Field(
        default="info", description="The lowest level to log: debug, info, warning or error."
    )
    log_format: Literal["json", "human"] = Field(
        default="json", description="The format of the log: json or human."
    )
    app_id: str = Field(
        default=APP_ID, max_length=255, description="The app_id property of published messages."
    )
    trace: bool = Field(
        default=False,
        description="If true, add a W3C trace context to messages and logs, and create"
        " OpenTelemetry spans.",
    )
    audit: bool = Field(
        default=False, description="If true, log which message ids were confirmed or handled."
    )


class ProducerSettings(ProcessSettings):
    """What `workers produce` reads."""

    queue: str = Field(max_length=255, description="The queue to publish to.")
    rate: float = Field(
        default=1.0,
        ge=0,
        allow_inf_nan=False,
        description="How many messages to publish per second. 0 means no limit.",
    )
    source: str = Field(
        default="sample_workers.producer:greetings",
        min_length=1,
        description="The generator function that yields the messages, as module:function.",
    )
    max_body: int = Field(
        default=MAX_BODY_BYTES,
        ge=1,
        description="The largest body to publish, in bytes. Keep it within the broker's"
        " max_message_size.",
    )
    max_unconfirmed: int = Field(
        default=500,
        ge=1,
        description="How many messages may wait for the broker's confirm at once.",
    )
    hint_kind: str = ""
    """The kind of the chart's workload, if that is a Deployment."""

    @property
    def is_deployment(self) -> bool:
        """True if Kubernetes restarts the process whenever it exits, and stops it in rollouts."""
        return self.hint_kind == "Deployment"


class ConsumerSettings(ProcessSettings):
    """What `workers run` reads."""

    is_dev: ClassVar[bool] = False

    handler: str = Field(
        default="sample_workers.consumer:handle",
        description="The app or function to run, unless the command line names one.",
    )
    prefetch_bytes: int = Field(
        default=64 * 1024 * 1024,
        ge=1,
        description="The worker prefetches fewer messages if their bodies would exceed this many"
        " bytes. Each of its queues gets an equal share.",
    )
    idle_exit: Seconds | None = Field(
        default=None,
        description="Exit once all queues have been idle for this many seconds. Default: never.",
    )
    queues: dict[str, Annotated[QueueOptions, PlainValidator(parse_options)]] = Field(
        default={},
        description="Several queues to consume instead of MQ_QUEUE, as JSON. Each queue can have"
        f" its own options, which override its decorators, as in {QUEUES_EXAMPLE}.",
    )
    options: Annotated[QueueOptions, PlainValidator(parse_options)] = Field(
        default_factory=QueueOptions
    )
    """The worker-wide options that are set. Each has a variable of its own."""

    @field_validator("queues", mode="before")
    @classmethod
    def _parse_queues(cls, text: str) -> dict[str, dict[str, Any]]:
        advice = f"Write it like {QUEUES_EXAMPLE}."
        try:
            entries = json.loads(text)
        except ValueError as error:
            raise ValueError(f"MQ_QUEUES is not valid JSON ({error}). {advice}") from None
        if not (isinstance(entries, dict) and all(isinstance(it, dict) for it in entries.values())):
            raise ValueError(f"MQ_QUEUES must map each queue's name to its options. {advice}")

        return {queue: _read_entry(queue, entry) for queue, entry in entries.items()}


class DevSettings(ConsumerSettings):
    """What `workers dev` reads. Its log shows successes, and hides repeated failures."""

    is_dev = True


def variable(field: object) -> str:
    """Return the variable of a setting or an option."""
    return f"{PREFIX}{field}".upper()


def variables() -> list[str]:
    """Return the names of all variables that users can set, which leaves out the chart's hints."""
    models = (ConnectionSettings, ProducerSettings, ConsumerSettings)
    fields = [field for model in models for field in model.model_fields if field != "options"]
    names = dict.fromkeys(map(variable, [*fields, *QueueOptions.__annotations__]))
    return [name for name in names if not name.startswith(HINT_PREFIX)]


def as_text(value: object) -> str:
    """Format a value as its variable takes it."""
    if isinstance(value, list | tuple):
        return ",".join(f"{seconds:.10g}" for seconds in value)
    if isinstance(value, bool):
        return str(value).lower()
    return str(value)


def load_settings[Model: BaseModel](
    model: type[Model], environ: Mapping[str, str] = os.environ
) -> tuple[ConnectionSettings, Model]:
    """Read the connection's settings and a command's. Raises ConfigError with every problem."""
    problems = [*_find_unknown_variables(environ), *_find_second_broker(environ)]

    queue, alias = environ.get("MQ_QUEUE"), environ.get(QUEUE_ALIAS, "")
    if queue and alias and queue != alias:
        problems.append(f"{QUEUE_ALIAS}={alias} contradicts MQ_QUEUE={queue}. Set only MQ_QUEUE.")

    given = _read_variables(model.model_fields, {**environ, "MQ_QUEUE": queue or alias})
    if issubclass(model, ConsumerSettings):
        given["options"] = _read_variables(QueueOptions.__annotations__, environ)

    with _collect(problems):
        connection = load_connection(environ=environ)
    with _collect(problems):
        settings = _validate(model, given)

    if problems:
        raise ConfigError("\n".join(problems))
    return connection, settings


def load_connection(
    url: str | None = None, environ: Mapping[str, str] = os.environ
) -> ConnectionSettings:
    """Read the connection's settings from the variables, and from secret files that override them.

    `url` overrides MQ_URL and the files, and its login overrides any other. Raises ConfigError.
    """
    given = _read_variables(ConnectionSettings.model_fields, environ)
    if url is None:
        return _validate_connection(given | _read_secrets(environ.get(SECRETS_DIR)))

    url_name = "The broker's URL"
    try:
        login = parse_address(url, url_name)
    except ValueError as error:
        raise ConfigError(str(error)) from None

    given |= {"url": url, "secrets_dir": None}
    if login.username:
        given |= {"username": login.username, "password": login.password}
    return _validate_connection(given, url_name)


def publisher_app_id() -> str:
    """Return MQ_APP_ID, which `publish` needs before it connects."""
    return os.environ.get("MQ_APP_ID") or APP_ID


def publisher_traces() -> bool:
    """Return MQ_TRACE, as pydantic reads it."""
    return os.environ.get("MQ_TRACE", "").lower() in ("true", "t", "yes", "y", "on", "1")


def reload_secrets(settings: ConnectionSettings) -> ConnectionSettings:
    """Reread MQ_SECRETS_DIR, but not the variables, which user code may change.

    Raises ConfigError.
    """
    if not settings.secrets_dir:
        return settings
    given = settings.model_dump(exclude_unset=True)
    return _validate_connection({**given, **_read_secrets(str(settings.secrets_dir))})


def _read_variables(fields: Iterable[str], environ: Mapping[str, str]) -> dict[str, Any]:
    """Return the variables by field. An empty one counts as unset."""
    return {field: text for field in fields if (text := environ.get(variable(field)))}


def _read_entry(queue: str, entry: Mapping[str, Any]) -> dict[str, Any]:
    """Convert the keys of an entry in MQ_QUEUES from variables to options. Raises ValueError."""
    options = {variable(option): option for option in QueueOptions.__annotations__}
    for name in sorted(entry.keys() - options.keys()):
        if not name.startswith(HINT_PREFIX):
            known = [each for each in options if not each.startswith(HINT_PREFIX)]
            advice = _did_you_mean(name, known) or f"Choose from {', '.join(known)}."
            raise ValueError(f"MQ_QUEUES can't set {name} for the queue {queue!r}. {advice}")

    return {options[name]: value for name, value in entry.items() if name in options}


def _read_secrets(folder: str | None) -> dict[str, str]:
    """Read the files in MQ_SECRETS_DIR by field, skipping missing and empty ones.

    A trailing newline is part of a password, as it is for the broker.
    """
    if not folder:
        return {}

    found = {}
    for field in SECRET_FILE_FIELDS:
        file = Path(folder) / variable(field)
        try:
            found[field] = file.read_bytes().decode()
        except FileNotFoundError:
            continue
        except UnicodeDecodeError:
            raise ConfigError(f"{file} is not UTF-8 text. Save the file as UTF-8.") from None
        except OSError as error:
            raise ConfigError(
                f"{file} can't be read ({error.strerror}). Check {SECRETS_DIR} and the file's"
                " permissions."
            ) from None

    if not Path(folder).is_dir():  # Last, because it is also False for an unreadable path.
        raise ConfigError(f"{SECRETS_DIR}={folder} is not a folder. Correct the path.")
    return {field: text for field, text in found.items() if text}


@contextmanager
def _collect(problems: list[str]) -> Iterator[None]:
    try:
        yield
    except ConfigError as error:
        problems.append(str(error))


def _validate[Model: BaseModel](model: type[Model], given: Mapping[str, Any]) -> Model:
    try:
        return model.model_validate(given)
    except ValidationError as error:
        problems = [_describe_error(details) for details in error.errors()]
        raise ConfigError("\n".join(problems)) from None


def _describe_error(details: ErrorDetails) -> str:
    *parents, field = map(str, details["loc"])
    name = variable(field)
    if details["type"] == "missing":
        return _describe_missing(name)
    if details["type"] == "value_error" and field in ("url", "queues"):
        return str(details["ctx"]["error"])  # Their validators name the variable.

    place = f" for the queue {parents[1]!r}" if "queues" in parents else ""
    found = "" if name in SECRETS else f"={details['input']}"
    return f"{name}{found} is invalid{place}. {explain(details)}"


def _describe_missing(name: str) -> str:
    if name == "MQ_QUEUE":
        return (
            "MQ_QUEUE is not set. Set it to the name of the queue to publish to, or name the queue"
            " after the source, as in `workers produce shop:rows orders`."
        )

    error = "MQ_URL is not set. Set it to the broker's URL, such as amqp://guest:guest@localhost."
    if Path(".env").is_file():
        return (
            f"{error} Your .env file is not read automatically. If MQ_URL is in that file, run"
            ' `pip install "python-dotenv[cli]"`, and then put `dotenv run --` before your command.'
        )
    return f"{error} If you have no broker yet, `workers dev` starts one and prints its URL."


def _validate_connection(given: Mapping[str, Any], url_name: str = "MQ_URL") -> ConnectionSettings:
    settings = _validate(ConnectionSettings, given)
    if conflicts := list(_find_conflicts(settings, url_name)):
        raise ConfigError("\n".join(conflicts))
    return settings


def _find_conflicts(settings: ConnectionSettings, url_name: str) -> Iterator[str]:
    """Yield errors that involve several fields."""
    broker = settings.broker
    if not broker.username:
        yield f"{url_name} has no username. Write it as {SHAPE}, or set MQ_USERNAME."
    if not broker.password:
        yield f"{url_name} has no password. Write it as {SHAPE}, or set MQ_PASSWORD."

    given = [name for name in settings.model_fields_set if name.startswith("tls_")]
    if broker.tls:
        for name, reason in settings.tls_files.find_problems():
            yield f"{variable(f'tls_{name}')}={getattr(settings.tls_files, name)} {reason}"
    elif given:
        names = " and ".join(map(variable, sorted(given)))
        yield (
            f"{names} would be ignored, because the broker's URL doesn't use TLS. Start the URL"
            " with amqps://, and use the broker's TLS port, which is usually 5671."
        )


def _find_second_broker(environ: Mapping[str, str]) -> Iterator[str]:
    """Yield an error if MQ_URL and its file in MQ_SECRETS_DIR name different brokers.

    The file would silently win. The logins may differ, since passwords rotate.
    """
    url = environ.get("MQ_URL")
    file = _read_secrets(environ.get(SECRETS_DIR)).get("url")
    if not url or not file:
        return

    named, mounted = _describe_broker(url), _describe_broker(file)
    if named != mounted:
        yield (
            f"MQ_URL names {named}, but the file MQ_URL in {SECRETS_DIR} names {mounted}. Remove"
            " the one that is wrong. In the chart, the variable usually comes from a Secret of"
            " yours. To use that URL, name the Secret in the worker's existingSecret. To ignore"
            ' that URL, set the worker\'s env.MQ_URL to "".'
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
    ignored = (HINT_PREFIX, *services)

    for name in sorted(environ.keys() - set(known) - {QUEUE_ALIAS}):
        if not name.startswith(PREFIX) or name.startswith(ignored) or not environ[name]:
            continue

        advice = _did_you_mean(name, known) or (
            f"Unset or rename it, because the prefix {PREFIX} is reserved for the variables in"
            " `workers run --help` and `workers produce --help`."
        )
        yield f"{name} is not a known variable. {advice}"


def _did_you_mean(name: str, known: Iterable[str]) -> str:
    """Return a question that names the closest known variable, or "" if none is close."""
    # Compare without the prefix, which makes any two short names look alike.
    names = [each.removeprefix(PREFIX) for each in known]
    nearest = difflib.get_close_matches(name.upper().removeprefix(PREFIX), names, n=1, cutoff=0.65)
    return f"Did you mean {PREFIX}{nearest[0]}?" if nearest else ""
