"""Every page is in the index, and the site has no dead link."""

from __future__ import annotations

import re
import runpy
import subprocess
import sys
from pathlib import Path

import pytest

from tests.docs.conftest import REPOSITORY
from tests.support.guide import DOCS, read_page


def test_index_lists_every_page() -> None:
    listed = set(re.findall(r"\]\((.+?)\)", read_page("README.md")))
    pages = {str(page.relative_to(DOCS)) for page in DOCS.rglob("*.md")}

    assert pages - listed == {"README.md"}


def test_key_in_a_table_can_wrap_after_its_dots_and_keeps_its_anchor() -> None:
    hook = runpy.run_path(str(DOCS / "site/hooks.py"))["on_page_content"]
    cell = '<table><td><a id="values.a.b"></a><code>{}</code> in a.b <code>4.3</code></td></table>'
    assert hook(cell.format("a.b")) == cell.format("a.<wbr>b")
    assert hook("<pre><code>a.b</code></pre>") == "<pre><code>a.b</code></pre>"


@pytest.mark.slow
def test_the_site_builds_without_dead_links(tmp_path: Path) -> None:
    (command,) = re.findall(r"/(mkdocs build .*)", (REPOSITORY / "Makefile").read_text("utf-8"))
    words = [sys.executable, "-m", *command.split(), "--site-dir", str(tmp_path)]
    done = subprocess.run(words, cwd=REPOSITORY, capture_output=True, text=True)
    assert done.returncode == 0, done.stderr
    assert "chart/index.html#values" in (tmp_path / "search/search_index.json").read_text("utf-8")
    values_page = (tmp_path / "docs/reference/values.html").read_text("utf-8")
    assert 'href="../../site.css"' in values_page
    assert "<code>broker.<wbr>replicas</code>" in values_page
