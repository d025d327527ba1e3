"""Settings. Each error is one line that names the variable and shows no password."""

import os
from pathlib import Path

import pytest
from pydantic import SecretStr

from rabbitmq_workers.address import Host
from rabbitmq_workers.errors import ConfigError
from rabbitmq_workers.settings import (
    PREFIX,
    ConnectionSettings,
    ConsumerSettings,
    ProducerSettings,
    load_connection,
    load_settings,
    reload_secrets,
)
from tests.support.certificates import Authority

PASSWORD = "s3cret"
URL = f"amqp://anna:{PASSWORD}@broker:5672/shop"
SHAPE = "amqp://user:password@host:5672/vhost"
NO_URL = "MQ_URL is not set. Set it to the broker's URL, such as amqp://guest:guest@localhost."


@pytest.fixture(autouse=True)
def plain_environment(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    monkeypatch.chdir(tmp_path)  # The clone may have a .env file.
    for name in [name for name in os.environ if name.startswith(PREFIX)]:
        monkeypatch.delenv(name)
    monkeypatch.setenv("MQ_URL", URL)
    monkeypatch.setenv("MQ_QUEUE", "test")


def load() -> ConnectionSettings:
    """Read the variables as a producer does, and as a consumer does."""
    load_settings(ProducerSettings)
    connection, _ = load_settings(ConsumerSettings)
    return connection


INVALID_VALUES = [
    ("MQ_RATE", "fast", "It should be a valid number."),
    ("MQ_RATE", "-1", "It should be greater than or equal to 0."),
    ("MQ_RATE", "nan", "It should be a finite number."),
    ("MQ_PREFETCH", "0", "It should be greater than or equal to 1."),
    ("MQ_HEALTH_PORT", "80800", "It should be less than or equal to 65535."),
    ("MQ_AUDIT", "maybe", "It should be a valid boolean."),
    ("MQ_POOL", "fork", "It should be 'threads' or 'processes'."),
    ("MQ_BATCH", "0", "It should be greater than or equal to 1."),
    ("MQ_BATCH_WAIT", "0", "It should be greater than 0."),
    ("MQ_TIMEOUT", "0", "It should be greater than 0."),
    ("MQ_CONNECT_TIMEOUT", "0", "It should be greater than 0."),
    ("MQ_HEARTBEAT", "0", "It should be greater than or equal to 1."),
    ("MQ_RECONNECT_WAIT", "inf", "It should be a finite number."),
    ("MQ_RETRIES", "-2", "It should be greater than or equal to -1."),
    (
        "MQ_BACKOFF",
        "5 60",
        "Give the delays in seconds, with commas between them, such as 5,5,60.",
    ),
    ("MQ_LOG_LEVEL", "inof", "It should be 'debug', 'info', 'warning' or 'error'."),
]
ESCAPE = "If the password contains /, ?, # or @, write these as %2F, %3F, %23 and %40."
NO_SCHEME = f"MQ_URL must start with amqp:// or amqps://, as in {SHAPE}."
MALFORMED = f"MQ_URL is not a valid URL ({{}}). Write it as {SHAPE}. {ESCAPE}"
INVALID_URLS = [
    ("broker", NO_SCHEME),
    (f"anna:{PASSWORD}@broker", NO_SCHEME),
    (f"http://anna:{PASSWORD}@broker", NO_SCHEME),
    ("amqp:///shop", f"MQ_URL has no host. Write it as {SHAPE}."),
    (f"amqp://anna:{PASSWORD}#1@broker", MALFORMED.format("invalid port number")),
    (f"amqp://anna:{PASSWORD}/1@broker", MALFORMED.format("invalid port number")),
    (f"amqp://anna:{PASSWORD}@broker:56720000", MALFORMED.format("invalid port number")),
    (f"amqp://anna:{PASSWORD}@a,,c", MALFORMED.format("empty host")),
    (f"amqp://anna:{PASSWORD}@a b", MALFORMED.format("invalid domain character")),
    (f"amqp://anna:{PASSWORD}@a,[b]:5672", MALFORMED.format("invalid IPv6 address")),
    (
        "amqp://anna:1?1@broker",
        "MQ_URL can't have options after a ? or #. Remove them, and set variables such as"
        f" MQ_HEARTBEAT instead. {ESCAPE}",
    ),
    (
        f"amqp://anna:{PASSWORD}@a,anna:{PASSWORD}@b",
        "MQ_URL has credentials after its first host. Give them only once, as in"
        " amqp://user:password@first,second/vhost.",
    ),
    (
        f"amqp://anna:{PASSWORD}@broker/a/b",
        "MQ_URL has a slash in its virtual host. Write that slash as %2F.",
    ),
    (
        f"amqp://:{PASSWORD}@broker",
        f"MQ_URL has no username. Write it as {SHAPE}, or set MQ_USERNAME.",
    ),
    (
        "amqp://anna@broker",
        f"MQ_URL has no password. Write it as {SHAPE}, or set MQ_PASSWORD.",
    ),
]
INVALID_NAMES = [
    ("MQ_CH", "other", "MQ_CH=other contradicts MQ_QUEUE=test. Set only MQ_QUEUE."),
    (
        "MQ_QUEUE",
        "",
        "MQ_QUEUE is not set. Set it to the name of the queue to publish to, or name the queue"
        " after the source, as in `workers produce shop:rows orders`.",
    ),
    (
        "MQ_URL",
        "",
        f"{NO_URL} If you have no broker yet, `workers dev` starts one and prints its URL.",
    ),
    ("MQ_RETRY", "5", "MQ_RETRY is not a known variable. Did you mean MQ_RETRIES?"),
    ("MQ_PREFECH", "5", "MQ_PREFECH is not a known variable. Did you mean MQ_PREFETCH?"),
]
LINES = [
    *((name, value, f"{name}={value} is invalid. {why}") for name, value, why in INVALID_VALUES),
    *(("MQ_URL", url, line) for url, line in INVALID_URLS),
    *INVALID_NAMES,
]


@pytest.mark.parametrize(("name", "value", "line"), LINES)
def test_invalid_variable_gives_exact_error_message(
    monkeypatch: pytest.MonkeyPatch, name: str, value: str, line: str
) -> None:
    monkeypatch.setenv(name, value)
    with pytest.raises(ConfigError) as caught:
        load()
    assert str(caught.value) == line
    assert PASSWORD not in line


def test_missing_url_beside_an_env_file_says_how_to_load_that_file() -> None:
    Path(".env").write_text(f"MQ_URL={URL}")

    with pytest.raises(ConfigError, match=r"^MQ_URL is not set.*\.env.*`dotenv run --`") as caught:
        load_settings(ConsumerSettings, {})

    assert PASSWORD not in str(caught.value)


def test_all_config_errors_are_reported_together(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("MQ_MAX_UNCONFIRMED", "0")
    monkeypatch.setenv("MQ_SHUTDOWN_TIMEOUT", "soon")
    monkeypatch.setenv("MQ_TREADS", "4")
    with pytest.raises(ConfigError) as caught:
        load()
    names = [line.split("=")[0].split()[0] for line in str(caught.value).splitlines()]
    assert sorted(names) == ["MQ_MAX_UNCONFIRMED", "MQ_SHUTDOWN_TIMEOUT", "MQ_TREADS"]


def test_unknown_variable_without_close_match_points_to_the_valid_names(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setenv("MQ_ZZZ", "1")
    with pytest.raises(ConfigError, match=r"MQ_ZZZ is not a known .*rename.*`workers run --help`"):
        load()


def test_kubernetes_service_link_variables_are_ignored(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setenv("MQ_BROKER_SERVICE_HOST", "10.96.0.7")
    monkeypatch.setenv("MQ_BROKER_PORT", "tcp://10.96.0.7:5672")
    monkeypatch.setenv("MQ_BROKER_PORT_5672_TCP_ADDR", "10.96.0.7")
    assert load_settings(ProducerSettings)[1].queue == "test"


def test_mq_ch_still_names_the_queue() -> None:
    assert load_settings(ProducerSettings, {"MQ_URL": URL, "MQ_CH": "orders"})[1].queue == "orders"


def test_settings_repr_hides_password() -> None:
    settings = load()
    assert PASSWORD not in repr(settings)
    assert PASSWORD not in repr(settings.broker)


def test_url_sets_host_vhost_and_credentials() -> None:
    broker = load().broker
    assert (broker.hosts, broker.vhost) == ((Host("broker", 5672),), "shop")
    assert (broker.username, broker.password, broker.tls) == ("anna", PASSWORD, False)


@pytest.mark.parametrize(
    ("url", "vhost", "port", "password"),
    [
        ("amqp://u:p@h", "/", 5672, "p"),
        ("amqp://u:p@h/", "/", 5672, "p"),
        ("amqp://u:p@h/%2F", "/", 5672, "p"),
        ("amqp://u:p@h/a%2Fb", "a/b", 5672, "p"),
        ("amqps://u:p@h", "/", 5671, "p"),
        ("amqp://u:%23%2F%3F%40@h:1", "/", 1, "#/?@"),
        ("amqp://u:1,2@h", "/", 5672, "1,2"),
    ],
)
def test_percent_encoding_and_defaults_of_the_url(
    monkeypatch: pytest.MonkeyPatch, url: str, vhost: str, port: int, password: str
) -> None:
    monkeypatch.setenv("MQ_URL", url)
    broker = load().broker
    assert (broker.vhost, broker.password) == (vhost, password)
    assert broker.hosts == (Host("h", port),)


def test_multi_host_url_shares_credentials_with_per_host_ports(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setenv("MQ_URL", f"amqps://anna:{PASSWORD}@A,b:1,[::1]:2,[FE80::2]/shop")
    broker = load().broker
    assert [(host.name, host.port) for host in broker.hosts] == [
        ("a", 5671),
        ("b", 1),
        ("::1", 2),
        ("fe80::2", 5671),
    ]
    assert (broker.username, broker.password, broker.vhost) == ("anna", PASSWORD, "shop")
    assert broker.at(broker.hosts[2]) == "[::1]:2/shop"


def test_trailing_newline_in_url_is_stripped(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setenv("MQ_URL", f"{URL}\n")
    assert load().broker.vhost == "shop"


def test_username_and_password_variables_need_no_url_encoding(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setenv("MQ_URL", "amqp://broker")
    monkeypatch.setenv("MQ_USERNAME", "an/na")
    monkeypatch.setenv("MQ_PASSWORD", "a#b/c")
    broker = load().broker
    assert (broker.username, broker.password) == ("an/na", "a#b/c")


def test_secrets_dir_files_override_environment_variables(
    monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    monkeypatch.setenv("MQ_SECRETS_DIR", str(tmp_path))
    monkeypatch.setenv("MQ_USERNAME", "kept")
    (tmp_path / "MQ_URL").write_text("amqps://broker:5672/shop")
    (tmp_path / "MQ_PASSWORD").write_text("with a line break\n")
    (tmp_path / "MQ_USERNAME").write_text("")
    broker = load().broker
    assert (broker.tls, broker.username, broker.password) == (
        True,
        "kept",
        "with a line break\n",
    )


@pytest.mark.parametrize(
    "url", ["amqp://u:p@other/shop", "amqp://u:p@broker:5673/shop", "amqp://u:p@broker/"]
)
def test_url_variable_and_file_with_different_brokers_is_config_error(
    monkeypatch: pytest.MonkeyPatch, tmp_path: Path, url: str
) -> None:
    monkeypatch.setenv("MQ_SECRETS_DIR", str(tmp_path))
    (tmp_path / "MQ_URL").write_text(url)
    with pytest.raises(ConfigError, match=r"MQ_URL .*broker:5672/shop.*existingSecret") as caught:
        load()
    assert PASSWORD not in str(caught.value)

    monkeypatch.setenv("MQ_URL", "")
    assert load().url.get_secret_value() == url


def test_invalid_url_variable_beside_a_file_is_config_error(
    monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    monkeypatch.setenv("MQ_SECRETS_DIR", str(tmp_path))
    monkeypatch.setenv("MQ_URL", f"{URL}?heartbeat=5")
    (tmp_path / "MQ_URL").write_text("amqp://u:p@other")
    with pytest.raises(ConfigError, match=r"names an invalid address.*existingSecret"):
        load()


def test_settings_reload_rereads_only_secret_files(
    monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    plain = load()
    assert reload_secrets(plain) is plain
    monkeypatch.setenv("MQ_SECRETS_DIR", str(tmp_path))
    file = tmp_path / "MQ_PASSWORD"
    file.write_text("first")
    settings = load()
    file.write_text("second")
    monkeypatch.delenv("MQ_URL")  # as a handler's module may
    assert settings.broker.password == "first"
    assert reload_secrets(settings) == settings.model_copy(update={"password": SecretStr("second")})


@pytest.mark.parametrize(
    ("content", "problem"),
    [
        (b"amqp://anna:s3cret@broker/a/b", "MQ_URL has a slash in its virtual host"),
        (b"amqp://\xff", "MQ_URL is not UTF-8"),
    ],
)
def test_invalid_secret_file_is_config_error_without_its_content(
    monkeypatch: pytest.MonkeyPatch, tmp_path: Path, content: bytes, problem: str
) -> None:
    monkeypatch.setenv("MQ_SECRETS_DIR", str(tmp_path))
    (tmp_path / "MQ_URL").write_bytes(content)
    with pytest.raises(ConfigError) as caught:
        load()
    assert problem in str(caught.value)
    assert PASSWORD not in str(caught.value)


def test_an_unreadable_secrets_folder_is_a_config_error(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("MQ_SECRETS_DIR", "/" + "x" * 300)  # Permissions wouldn't stop root.
    with pytest.raises(ConfigError, match="File name too long"):
        load()


def test_missing_secrets_dir_is_config_error(
    monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    monkeypatch.setenv("MQ_SECRETS_DIR", str(tmp_path / "none"))
    with pytest.raises(ConfigError, match=r"MQ_SECRETS_DIR=.*/none is not a folder"):
        load()


@pytest.fixture
def authority(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> Authority:
    """Provide a CA, and set MQ_URL to an amqps:// URL."""
    monkeypatch.setenv("MQ_URL", URL.replace("amqp:", "amqps:"))
    return Authority(tmp_path)


def tls_errors(monkeypatch: pytest.MonkeyPatch, **files: Path) -> list[str]:
    """Set MQ_TLS_ variables to these files, and return the configuration errors."""
    for name, path in files.items():
        monkeypatch.setenv(f"MQ_TLS_{name.upper()}", str(path))
    with pytest.raises(ConfigError) as caught:
        load()
    return str(caught.value).splitlines()


def test_matching_tls_files_are_accepted(
    monkeypatch: pytest.MonkeyPatch, authority: Authority
) -> None:
    certificate, key = authority.issue("worker")
    monkeypatch.setenv("MQ_TLS_CA", str(authority.ca))
    monkeypatch.setenv("MQ_TLS_CERT", str(certificate))
    monkeypatch.setenv("MQ_TLS_KEY", str(key))
    assert load().tls_files.context().get_ca_certs()


def test_invalid_tls_files_are_named_in_config_error(
    monkeypatch: pytest.MonkeyPatch, authority: Authority
) -> None:
    gone = authority.folder / "gone"
    certificate, key = authority.issue("worker")
    other = authority.issue("other")[1]
    assert tls_errors(monkeypatch, ca=gone) == [
        f"MQ_TLS_CA={gone} can't be read (No such file or directory). Check the path and its"
        " permissions."
    ]
    assert tls_errors(monkeypatch, ca=key) == [
        f"MQ_TLS_CA={key} is not a PEM certificate. Use a file with -----BEGIN CERTIFICATE-----."
    ]
    assert tls_errors(monkeypatch, ca=authority.ca, key=key) == [
        f"MQ_TLS_KEY={key} has no certificate. Set MQ_TLS_CERT to the key's certificate file."
    ]
    assert tls_errors(monkeypatch, cert=certificate, key=other) == [
        f"MQ_TLS_CERT={certificate} is not a certificate with a matching private key. Use a PEM"
        " certificate, and set MQ_TLS_KEY to that certificate's key."
    ]


def test_tls_settings_with_plaintext_url_are_config_error(
    monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    assert tls_errors(monkeypatch, ca=tmp_path, server_name=Path("broker")) == [
        "MQ_TLS_CA and MQ_TLS_SERVER_NAME would be ignored, because the broker's URL doesn't use"
        " TLS. Start the URL with amqps://, and use the broker's TLS port, which is usually 5671."
    ]


def test_url_in_a_file_with_a_byte_order_mark_is_refused_with_that_cause(tmp_path: Path) -> None:
    (tmp_path / "MQ_URL").write_text("amqp://u:s3cret@h", "utf-8-sig")

    with pytest.raises(ConfigError, match="byte order mark"):
        load_connection(environ={"MQ_SECRETS_DIR": str(tmp_path)})
