"""Every page is in the index, and the site has no dead link."""

import re
from pathlib import Path

import pytest

from scripts.docs_site import build, let_code_wrap
from tests.docs.conftest import REPOSITORY
from tests.support.guide import DOCS, read_page


def test_index_lists_every_page() -> None:
    listed = set(re.findall(r"\]\((.+?)\)", read_page("README.md")))
    pages = {str(page.relative_to(DOCS)) for page in DOCS.rglob("*.md")}

    assert pages - listed == {"README.md"}


def test_key_in_a_table_can_wrap_after_its_dots_and_keeps_its_anchor() -> None:
    cell = '<table><td><a id="values.a.b"></a><code>{}</code> in a.b <code>4.3</code></td></table>'
    assert let_code_wrap(cell.format("a.b")) == cell.format("a.<wbr>b")
    assert let_code_wrap("<pre><code>a.b</code></pre>") == "<pre><code>a.b</code></pre>"


@pytest.mark.slow
def test_the_site_builds_with_every_page_and_without_dead_links(tmp_path: Path) -> None:
    build(REPOSITORY, tmp_path)

    assert len(list(tmp_path.glob("docs/**/*.html"))) == len(list(DOCS.rglob("*.md")))
    assert "docs/reference/values.html#" in (tmp_path / "search.json").read_text("utf-8")
    api_page = (tmp_path / "docs/reference/api.html").read_text("utf-8")
    api_text = re.sub("<[^>]*>", "", api_page)
    assert "retries (int = 10)" in api_text
    assert "Annotated[" not in api_text
    values_page = (tmp_path / "docs/reference/values.html").read_text("utf-8")
    assert 'href="../../site.css"' in values_page
    assert "<code>broker.<wbr>replicas</code>" in values_page
    runbooks = (tmp_path / "docs/operations/runbooks.html").read_text("utf-8")
    assert 'class="admonition warning"' in runbooks
    assert "[!WARNING]" not in runbooks


@pytest.mark.slow
@pytest.mark.parametrize("target", ["gone.md", "gone.py", "gone.svg", "../README.md#gone"])
@pytest.mark.extended
def test_dead_link_fails_the_build_and_is_named(
    tmp_path: Path, capfd: pytest.CaptureFixture[str], target: str
) -> None:
    (tmp_path / "docs").mkdir()
    (tmp_path / "README.md").write_text("# Home\n")
    (tmp_path / "docs/README.md").write_text(f"# Contents\n\nSee [this]({target}).\n")

    with pytest.raises(SystemExit) as failure:
        build(tmp_path, tmp_path / "site")

    without_colors = re.sub(r"\x1b\[[\d;]*m", "", capfd.readouterr().err)
    assert target in f"{failure.value} {without_colors}"
    assert not (tmp_path / "site").exists()
