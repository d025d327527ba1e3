"""Secrets are hidden wherever they appear, and everything else is shown."""

from typing import Any

import pytest

from chartproof.comparison import MISSING, FieldChange
from chartproof.kubernetes.redaction import HIDDEN, HIDDEN_CHANGED, Secrets, redacted
from chartproof.paths import Item

Path = tuple[str, ...]


def sides(kind: str, path: Path, old: Any, new: Any) -> tuple[Any, Any]:
    change = redacted(kind, FieldChange(path, old, new), Secrets())
    return change.old, change.new


@pytest.mark.parametrize("field", ["data", "stringData"])
def test_secret_data_is_hidden_and_its_keys_are_shown(field: str) -> None:
    assert sides("Secret", (field, "user"), "bob", "eve") == (HIDDEN, HIDDEN_CHANGED)
    assert sides("Secret", (field,), MISSING, {"user": "bob", "n": "1"}) == (
        MISSING,
        {"user": HIDDEN, "n": HIDDEN},
    )
    assert sides("Secret", ("metadata", "labels", "user"), "bob", "eve") == ("bob", "eve")


@pytest.mark.parametrize(
    ("path", "text"),
    [
        (("spec", "containers", Item("web"), "env", Item("DB_PASSWORD"), "value"), "swordfish"),
        (("auth", "password"), "swordfish"),
        (("auth", "apiKey"), "swordfish"),
        (("url",), "amqp://bob:swordfish@broker:5672"),
        (("args", Item("0")), "--password=swordfish"),
        (("data", "app.conf"), "user = bob\npassword = swordfish"),
    ],
)
def test_value_with_a_password_name_is_hidden(path: Path, text: str) -> None:
    old, new = sides("Deployment", path, text, text.replace("swordfish", "goldfish"))
    assert "fish" not in f"{old} {new}"
    assert old != new


@pytest.mark.parametrize("name", ["password", "secret"])
def test_password_that_is_a_name_uncovers_no_other_password(name: str) -> None:
    change = FieldChange(("data", "a"), f"a = 1\nown_{name} = swordfish", MISSING)

    assert "fish" not in redacted("ConfigMap", change, Secrets.of([name])).old


def test_password_nested_in_an_added_field_is_hidden() -> None:
    body = {
        "auth": {"user": "bob", "password": "swordfish"},
        "env": [{"name": "API_TOKEN", "value": "s3cret-1"}],
    }
    _, new = sides("", ("broker",), MISSING, body)
    assert new["auth"] == {"user": "bob", "password": HIDDEN}
    assert new["env"] == [{"name": "API_TOKEN", "value": HIDDEN}]


@pytest.mark.parametrize(
    ("path", "old", "new"),
    [
        (("metadata", "annotations", "checksum/secret"), "0123", "4567"),
        (("auth", "existingSecret"), "", None),
        (("auth", "passwordKey"), "password", "pass"),
        (("replicas",), 1, 2),
        (("tls", "secret"), MISSING, True),
    ],
)
def test_ordinary_value_is_shown(path: Path, old: Any, new: Any) -> None:
    assert sides("", path, old, new) == (old, new)


@pytest.mark.parametrize(
    ("key", "secret"),
    [
        ("password", "Xy(1111"),
        ("password", 11112222),
        ("apiKey", ["1111abc", "1111def"]),
        ("secretKey", "1111abc"),
        ("privateKey", "first\n1111\n"),
        ("tls.key", "-----BEGIN EC PRIVATE KEY-----\n1111\n-----END EC PRIVATE KEY-----"),
        ("app.conf", "user = bob\npassword = Xy(1111"),
        ("url", "amqp://bob:1111@broker"),
    ],
)
def test_secret_of_any_shape_is_hidden(key: str, secret: object) -> None:
    assert "1111" not in str(sides("", (key,), secret, MISSING))
