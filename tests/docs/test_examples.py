"""Each example runs as its README.md says."""

from __future__ import annotations

import os
import re
import shutil
import sys
from contextlib import ExitStack
from pathlib import Path

import pytest

from tests.docs.conftest import REPOSITORY
from tests.docs.guide import follow
from tests.support.broker import Broker, free_ports
from tests.support.servers import running
from tests.support.tools import installed

EXAMPLES = REPOSITORY / "apps/examples"
SERVER = re.compile(r"^\$ (.*) &\n", re.M)
LEFTOVERS = shutil.ignore_patterns("*.db", "__pycache__")


def exit_codes(page: str, folder: Path) -> list[int]:
    """Type the commands of a page, and check that each prints what the page shows."""
    codes = []
    for outcome in follow(page, folder, ""):
        assert not outcome.missing, f"$ {outcome.command.words}\n{outcome.printed}"
        codes.append(outcome.code)
    return codes


@pytest.mark.slow
@pytest.mark.needs("broker")
@pytest.mark.timeout(120)  # a consumer whose handler is broken waits for ever
@pytest.mark.parametrize("name", sorted(it.parent.name for it in EXAMPLES.glob("*/README.md")))
def test_a_worker_example(
    name: str, broker: Broker, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    folder = shutil.copytree(EXAMPLES, tmp_path / "examples", ignore=LEFTOVERS) / name
    (port,) = free_ports(1)
    page = (folder / "README.md").read_text("utf-8").replace("8000", str(port))
    if "$ curl" in page:
        installed("curl", "curl")
    for key, text in re.findall(r" (MQ_\w+)=(\S+)", (EXAMPLES / "README.md").read_text("utf-8")):
        monkeypatch.setenv(key, text)
    monkeypatch.setenv("MQ_URL", broker.url(vhost=name))
    monkeypatch.setenv("PATH", str(Path(sys.executable).parent), prepend=os.pathsep)
    monkeypatch.syspath_prepend(folder)
    monkeypatch.chdir(folder)
    with ExitStack() as stack:
        broker.add_vhost(name)
        stack.callback(broker.delete_vhost, name)
        for server in SERVER.findall(page):
            stack.enter_context(running(server.split(), port, tmp_path / "server.log"))
        assert set(exit_codes(SERVER.sub("", page), folder)) == {0}


def test_snapshots_are_added_to_an_existing_chart(tmp_path: Path) -> None:
    folder = shutil.copytree(REPOSITORY / "docs/chartproof/existing-chart", tmp_path / "wiki")
    assert exit_codes((folder / "README.md").read_text("utf-8"), folder) == [0, 0, 0, 1]
