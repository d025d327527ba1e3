"""broker.advancedConfig goes into ConfigMaps, so it must hold no password."""

import pytest

from tests.chart.support.refusals import refusals
from tests.chart.support.rendering import Render


def with_setting(term: str) -> dict[str, dict[str, str]]:
    return {"broker": {"advancedConfig": f"[{{app, [\n{term}\n]}}]."}}


@pytest.mark.parametrize(
    ("term", "cure"),
    [
        ('{dn_lookup_bind, {"cn=a,dc=b", "hunter2"}}', "auth_ldap.dn_lookup_bind.password ="),
        ('{other_bind,\n {<<"cn=a">>,\n <<"hunter2">>}}', "auth_ldap.other_bind.password ="),
        ('{uris, ["amqps://me:hunter2%21@far/%2f"]}', "broker.definitions.existingSecret"),
    ],
)
def test_password_with_a_safer_place_is_refused(render: Render, term: str, cure: str) -> None:
    (refusal,) = refusals(render, with_setting(term))

    assert refusal.startswith("broker.advancedConfig has ")
    assert cure in refusal
    assert "hunter2" not in refusal


@pytest.mark.parametrize("term", ['{password, "hunter2"}', '{oauth_client_secret, <<"hunter2">>}'])
def test_other_password_gets_a_warning(render: Render, term: str) -> None:
    notes = render(with_setting(term)).notes

    assert "WARNING: broker.advancedConfig has " in notes
    assert "hunter2" not in notes


@pytest.mark.parametrize(
    "term",
    [
        "{dn_lookup_bind, as_user}",
        '{other_bind, {"cn=a", {encrypted, <<"abc">>}}}',
        '{uris, ["amqp://", "amqps://far:5671", "amqp://me@/"]}',
        '{passphrase, {file, "/mounted/passphrase"}}',
        '%% {uris, ["amqp://user:example@host"]}, {password, "example"}',
    ],
)
def test_setting_without_a_password_passes_quietly(render: Render, term: str) -> None:
    assert "advancedConfig" not in render(with_setting(term)).notes
