"""What the broker's container does before it becomes the broker."""

from __future__ import annotations

import os
import subprocess
from functools import partial
from pathlib import Path

import pytest

from chartproof.release import Release


@pytest.fixture
def script(release: Release) -> str:
    text: str = release.get("ConfigMap", "broker").body["data"]["start.sh"]
    return text


def test_each_start_writes_a_cookie_for_its_owner_alone(script: str, tmp_path: Path) -> None:
    (tmp_path / "rabbitmq-server").symlink_to("/bin/true")
    cookie = tmp_path / ".erlang.cookie"
    for text in ("first", "second"):
        (tmp_path / "erlang-cookie").write_text(text)
        subprocess.run(
            ["bash", "-c", script.replace("/run/secrets/rabbitmq", str(tmp_path))],
            env={"HOME": str(tmp_path), "PATH": f"{tmp_path}:{os.environ['PATH']}"},
            check=True,
        )
        assert (cookie.read_text(), cookie.stat().st_mode & 0o777) == (text, 0o400)
        cookie.chmod(0o660)  # What a mount with fsGroup does to it.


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
