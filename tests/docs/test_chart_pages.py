"""The guides to the chart that need no cluster. tests/cluster follows the rest."""

import runpy
from pathlib import Path

import pytest

from rabbitmq_workers import Publishing
from rabbitmq_workers.testing import MemoryBroker
from tests.docs.conftest import REPOSITORY
from tests.support.guide import follow, read_files, read_page, section
from tests.support.helm import homes
from tests.support.tools import HELM4


@pytest.mark.needs("helm4")
def test_parent_chart_renders_the_names_and_the_worker_on_the_page(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    for name, text in homes(tmp_path / "helm").items():
        monkeypatch.setenv(name, text)
    (tmp_path / "chart").symlink_to(REPOSITORY / "chart")
    (tmp_path / "orders.py").write_text(read_files("../README.md")["shop.py"])
    guide = read_page("guides/chart/subchart.md")
    page = section(guide, "Add the dependency") + section(guide, "Add Python workers")
    page += "```console\n$ helm template demo shop -f mq-orders.yaml\n```\n"
    *steps, template = follow(page, tmp_path, str(HELM4.path().parent))
    assert [step.printed for step in (*steps, template) if step.code] == []
    for name in ("broker", "broker-user-shop", "reconciler", "consumer"):
        assert f'name: "demo-mq-{name}"' in template.printed
    assert "connection_string" in template.printed
    assert 'name: "MQ_HANDLER" value: "orders:app"' in " ".join(template.printed.split())


def test_app_with_renamed_queues_handles_the_old_and_the_new_ones(
    tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    file = tmp_path / "renamed.py"
    file.write_text(read_files("guides/chart/queues.md")["renamed.py"])
    module = runpy.run_path(str(file))

    with MemoryBroker(module["app"]) as broker:
        broker.deliver("test", [Publishing({"item": "cup"})])
        broker.deliver("orders", [Publishing({"item": "teapot"})])
        broker.deliver("mail", [Publishing({"user": 1}, type="welcome")])
        module["welcome"].send(2)

    printed = capsys.readouterr().out.splitlines()
    assert printed == ["booked a cup", "booked a teapot", "welcome, 1", "welcome, 2"]
