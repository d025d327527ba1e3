"""docs/chartproof/publishing.md works as written; its last section in tests/cluster."""

from __future__ import annotations

import os
import subprocess
from contextlib import ExitStack
from pathlib import Path

import pytest

from tests.docs.guide import check_page
from tests.support.servers import registry, web_server, with_password
from tests.support.tools import HELM4

pytestmark = pytest.mark.needs("helm4", "gnupg", "web", "registry")

REPOSITORY = Path(__file__).parents[2]
PAGE = (REPOSITORY / "docs/chartproof/publishing.md").read_text("utf-8")
INSTALL = "Install and upgrade"
WEB, REGISTRY = "127.0.0.1:8080", "127.0.0.1:5000"


def test_signed_chart_is_published_to_a_folder_a_branch_and_a_registry(
    clone: Path, tmp_path: Path
) -> None:
    (clone / "site").mkdir()
    registry_folder = tmp_path / "registry"
    with ExitStack() as stack:
        url = stack.enter_context(web_server(clone / "site"))
        host = stack.enter_context(registry(registry_folder, with_password(registry_folder)))
        page = (
            PAGE.partition(f"## {INSTALL}\n")[0]
            .replace(f"http://{WEB}", url)
            .replace(REGISTRY, host)
        )
        assert set(check_page(page, clone, str(HELM4.path().parent))) == {0}

    archive = (clone / "site/rabbitmq-workers-1.0.0.tgz").read_bytes()
    assert (clone / "rabbitmq-workers-1.0.0.tgz").read_bytes() == archive
    show_blob = ["git", "cat-file", "blob", "gh-pages:rabbitmq-workers-1.0.0.tgz"]
    pushed = subprocess.check_output(show_blob, cwd=tmp_path / "origin.git", env=os.environ)
    assert pushed == archive
