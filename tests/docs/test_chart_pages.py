"""The guides to the chart that need no cluster. tests/cluster follows the rest."""

from __future__ import annotations

from pathlib import Path

import pytest

from tests.docs.conftest import REPOSITORY
from tests.docs.guide import follow, read_page, section
from tests.support.helm import homes
from tests.support.tools import HELM4


@pytest.mark.needs("helm4")
def test_parent_chart_renders_the_names_on_the_page(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    for name, text in homes(tmp_path / "helm").items():
        monkeypatch.setenv(name, text)
    (tmp_path / "chart").symlink_to(REPOSITORY / "chart")
    page = section(read_page("guides/chart/subchart.md"), "Add the dependency")
    page += "```console\n$ helm template demo shop\n```\n"
    update, template = follow(page, tmp_path, str(HELM4.path().parent))
    assert (update.code, template.code) == (0, 0), update.printed + template.printed
    for name in ("broker", "broker-user-shop", "reconciler"):
        assert f'name: "demo-mq-{name}"' in template.printed
    assert "connection_string" in template.printed
