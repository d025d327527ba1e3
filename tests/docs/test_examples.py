"""Each example runs as its README.md says."""

import os
import re
import shutil
import sys
from contextlib import ExitStack
from pathlib import Path

import pytest

from devcluster.host.forward import free_ports
from tests.docs.conftest import REPOSITORY
from tests.support.broker import Broker
from tests.support.guide import check_page
from tests.support.servers import running
from tests.support.tools import installed

EXAMPLES = REPOSITORY / "apps/examples"
SERVER = re.compile(r"^\$ (.*) &\n", re.M)
LEFTOVERS = shutil.ignore_patterns("*.db", "__pycache__")
# The README of plain-pika needs a cluster. tests/clients/test_plain_pika.py runs its programs.
NAMES = sorted({readme.parent.name for readme in EXAMPLES.glob("*/README.md")} - {"plain-pika"})


@pytest.mark.slow
@pytest.mark.needs("broker")
@pytest.mark.timeout(120)  # A consumer whose handler is broken would wait forever.
@pytest.mark.parametrize("name", NAMES)
def test_example_prints_what_its_readme_shows(
    name: str, broker: Broker, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    folder = shutil.copytree(EXAMPLES, tmp_path / "examples", ignore=LEFTOVERS) / name
    (port,) = free_ports(1)
    page = (folder / "README.md").read_text("utf-8").replace("8000", str(port))
    installed("curl", "curl")
    for key, text in re.findall(r" (MQ_\w+)=(\S+)", (EXAMPLES / "README.md").read_text("utf-8")):
        monkeypatch.setenv(key, text)
    monkeypatch.setenv("MQ_URL", broker.url(vhost=name))
    monkeypatch.setenv("IMPORT_URL", broker.import_url(name))
    monkeypatch.setenv("PATH", str(Path(sys.executable).parent), prepend=os.pathsep)
    monkeypatch.syspath_prepend(folder)
    monkeypatch.chdir(folder)
    with ExitStack() as stack:
        broker.add_vhost(name)
        stack.callback(broker.delete_vhost, name)
        for server in SERVER.findall(page):
            stack.enter_context(running(server.split(), port, tmp_path / "server.log"))
        assert set(check_page(SERVER.sub("", page), folder)) == {0}
