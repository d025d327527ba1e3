"""What the broker's container does before it becomes the broker."""

from __future__ import annotations

import json
import os
import subprocess
from collections.abc import Callable
from functools import partial
from pathlib import Path
from typing import Any

import pytest
from hypothesis import HealthCheck, given, settings
from hypothesis import strategies as st

from chartproof.release import Release
from tests.chart.running import mounted

Render = Callable[..., Release]
Files = dict[str, str]

ANY_TEXT = st.text(st.characters(codec="utf-8", categories=["L", "N", "P", "S", "Z"]))


def start(script: str, home: Path, files: Files, serves: bool = True) -> dict[str, Any]:
    """Run the broker's start script over a Secret's files up to the broker itself.

    Returns the definitions by file name. A broker that `serves` has imported them.
    """
    mount, commands = home / "secrets", home / "commands"
    for path, content in files.items():
        file = mount / path
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_bytes(content.encode())
    commands.mkdir(exist_ok=True)
    (commands / "rabbitmq-server").unlink(missing_ok=True)
    (commands / "rabbitmq-server").symlink_to("/bin/true")
    subprocess.run(
        ["bash", "-c", script.replace("/run/secrets/rabbitmq", str(mount))],
        env={"HOME": str(home), "PATH": f"{commands}:{os.environ['PATH']}", "AMQP_PORTS": "0"},
        check=True,
    )
    if serves:
        (home / "starting").unlink()
    return {
        file.name: json.loads(file.read_bytes())
        for file in sorted((home / "definitions").iterdir())
    }


@pytest.fixture
def script(release: Release) -> str:
    text: str = release.get("ConfigMap", "broker").body["data"]["start.sh"]
    return text


@pytest.fixture
def files(release: Release) -> Files:
    return mounted(release)


def test_each_start_writes_users_before_the_topology_and_a_cookie_for_its_owner_alone(
    script: str, files: Files, tmp_path: Path
) -> None:
    for _ in range(2):
        definitions = start(script, tmp_path, files)
        cookie = tmp_path / ".erlang.cookie"
        assert cookie.read_text() == files["erlang-cookie"]
        assert cookie.stat().st_mode & 0o777 == 0o400
        # What a mount with fsGroup does to it.
        cookie.chmod(0o660)
    worker, administrator, topology, policies, faults = definitions.values()
    assert worker["permissions"][0]["configure"] == "^$"
    assert worker["users"][0]["tags"] == []
    assert administrator["users"][0]["tags"] == ["administrator"]
    assert "queues" in topology
    assert policies.keys() == {"policies"}
    assert faults["global_parameters"] == [{"name": "chart_faults", "value": []}]


def test_a_start_after_one_that_came_to_nothing_has_the_administrator_alone(
    script: str, files: Files, tmp_path: Path
) -> None:
    start(script, tmp_path, files, serves=False)
    assert start(script, tmp_path, files).keys() == {"20-administrator.json", "40-faults.json"}
    assert "30-topology.json" in start(script, tmp_path, files)


def test_a_broker_does_not_begin_anew_beside_the_messages_of_another_node(
    script: str, tmp_path: Path
) -> None:
    old = "rabbit@demo-broker-0.demo-broker-nodes.shop.svc.cluster.local"
    (tmp_path / "mnesia" / old).mkdir(parents=True)
    run = partial(subprocess.run, ["bash", "-c", script], capture_output=True, text=True)
    refused = run(env={"HOME": str(tmp_path), "RABBITMQ_NODENAME": "rabbit@other"})
    assert refused.returncode == 1
    assert f"set broker.env.RABBITMQ_NODENAME to {old}" in refused.stderr
    assert f"hostnames: [{old.removeprefix('rabbit@')}]" in refused.stderr
    taken_up = run(env={"HOME": str(tmp_path), "RABBITMQ_NODENAME": old})
    assert "messages" not in taken_up.stderr


@given(name=ANY_TEXT, password=ANY_TEXT)
@settings(
    max_examples=10, deadline=None, suppress_health_check=[HealthCheck.function_scoped_fixture]
)
def test_any_name_and_password_survive_the_definitions(
    script: str, files: Files, tmp_path: Path, name: str, password: str
) -> None:
    name, password = f"{name}&@password@", f'{password}\n\t\\"@username@"'
    given = {
        "users/administrator/username": name,
        "users/administrator/password": password,
    }
    definitions = start(script, tmp_path, {**files, **given})["20-administrator.json"]
    (administrator,) = definitions["users"]
    assert (administrator["name"], administrator["password"]) == (name, password)
    assert definitions["permissions"][0]["user"] == name


def test_an_application_is_a_user_with_what_its_secret_says(
    render: Render, script: str, tmp_path: Path
) -> None:
    release = render(
        {
            "vhosts": ["shop"],
            "users": {
                "billing": {
                    "existingSecret": "theirs",
                    "secretKeys": {"username": "login"},
                    "tags": ["monitoring"],
                    "permissions": {"shop": {"read": "^invoices$"}},
                }
            },
        }
    )
    secret = {"theirs": {"login": "bill", "password": "pay"}}
    definitions = start(script, tmp_path, mounted(release, secret))["10-billing.json"]
    assert definitions["users"] == [{"name": "bill", "password": "pay", "tags": ["monitoring"]}]
    assert {"name": "shop"} in definitions["vhosts"]
    assert definitions["permissions"] == [
        {
            "user": "bill",
            "vhost": "shop",
            "configure": "^$",
            "write": "^$",
            "read": "^invoices$",
        }
    ]


def test_a_user_whose_secret_is_missing_is_left_out_and_told_of(
    render: Render, script: str, tmp_path: Path
) -> None:
    files = mounted(render({"users": {"crm": {"existingSecret": "crm-login"}}}))
    definitions = start(script, tmp_path, files)
    assert "10-crm.json" not in definitions
    (told,) = definitions["40-faults.json"]["global_parameters"][0]["value"]
    assert told == "skipped user crm: its existingSecret or the password key is missing"


def test_a_secret_without_a_name_takes_that_of_the_values(
    render: Render, script: str, tmp_path: Path
) -> None:
    auth = {"existingSecret": "mine", "username": 'sh"op'}
    files = mounted(
        render({"broker": {"auth": auth}}), {"mine": {"password": "word", "erlang-cookie": "c"}}
    )
    (administrator,) = start(script, tmp_path, files)["20-administrator.json"]["users"]
    assert (administrator["name"], administrator["password"]) == ('sh"op', "word")
