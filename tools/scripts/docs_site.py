"""Builds the documentation site with Zensical, for `make site`.

The pages are spread over the repository, so that their links work on GitHub. Zensical wants them in
one folder, so this script first copies the README, and every file that its links lead to.
"""

import re
import shutil
import subprocess
import sys
import tempfile
from functools import partial
from pathlib import Path
from typing import Any

import yaml

from devcluster import REPOSITORY

SETTINGS = REPOSITORY / "docs/site"
INDEX = "docs/README.md"
SHOWN_BY_BROWSERS = (".md", ".svg", ".png")
LINK = re.compile(r"\[(?P<text>[^][]*)\]\((?P<path>[^\s()#:]+)(?P<rest>(?:[# ][^)]*)?)\)")
CODE = re.compile(r"^```.*?^```$|`[^`\n]+`", re.M | re.S)
TABLE = re.compile(r"<table>.*?</table>", re.S)
BREAK_IN_CODE = re.compile(r"(?<=\w)[._/](?=[A-Za-z][^<>]*</code>)")


def build(root: Path, site: Path) -> None:
    """Build the pages of the repository `root` into the folder `site`, and replace what is there.

    Raises SystemExit if a link leads to a file or a heading that doesn't exist.
    """
    with tempfile.TemporaryDirectory() as folder:
        project = Path(folder)
        shutil.copytree(SETTINGS / "assets", project / "docs")
        for file in linked_files(root):
            copy_for_site(file, project / "docs" / file.relative_to(root))

        settings = (SETTINGS / "mkdocs.yml").read_text("utf-8")
        (project / "mkdocs.yml").write_text(settings + yaml.safe_dump({"nav": menu(root)}), "utf-8")
        if subprocess.call([sys.executable, "-m", "zensical", "build", "--strict"], cwd=project):
            sys.exit("the site was not built: fix what Zensical reports above")

        for page in (project / "site").rglob("*.html"):
            page.write_text(let_code_wrap(page.read_text("utf-8")), "utf-8")
        shutil.rmtree(site, ignore_errors=True)
        shutil.copytree(project / "site", site)


def linked_files(root: Path) -> set[Path]:
    """Return every file that a reader can reach from the README or the index."""
    found = set()
    todo = [root / "README.md", root / INDEX]
    while todo:
        file = todo.pop()
        if file in found or file.is_dir():
            continue
        found.add(file)
        if file.suffix == ".md":
            todo += link_targets(file)
    return found


def link_targets(page: Path) -> list[Path]:
    """Return what a page links to. Raises SystemExit for a missing file, of whatever type."""
    targets = []
    for link in LINK.finditer(CODE.sub("", page.read_text("utf-8"))):
        target = (page.parent / link["path"]).resolve()
        if not target.exists():
            sys.exit(f"{page} links to {link['path']}, which doesn't exist: correct the link")
        targets.append(target)
    return targets


def copy_for_site(file: Path, copy: Path) -> None:
    """Copy a file. Source code gets the suffix .txt, so that browsers don't download it."""
    copy.parent.mkdir(parents=True, exist_ok=True)
    if file.suffix == ".md":
        copy.write_text(LINK.sub(partial(link_for_site, file), file.read_text("utf-8")), "utf-8")
    elif file.suffix in SHOWN_BY_BROWSERS:
        shutil.copy(file, copy)
    else:
        shutil.copy(file, f"{copy}.txt")


def link_for_site(page: Path, link: re.Match[str]) -> str:
    """Point a link at its file's copy. Unlink a folder, which a static site can't list."""
    target = page.parent / link["path"]
    if target.is_dir():
        return link["text"]
    if target.is_file() and target.suffix not in SHOWN_BY_BROWSERS:
        return f"[{link['text']}]({link['path']}.txt{link['rest']})"
    return link[0]


def menu(root: Path) -> list[dict[str, Any]]:
    """Return the site's `nav`, from the headings and lists of docs/README.md."""
    nav: list[dict[str, Any]] = [{"Home": "README.md"}, {"Contents": INDEX}]
    group = pages = nav

    for line in (root / INDEX).read_text("utf-8").splitlines():
        marker, _, title = line.partition(" ")
        if marker == "##":
            group = pages = []
            nav.append({title: group})
        elif marker == "###":
            pages = []
            group.append({title: pages})
        elif marker == "-" and (link := LINK.search(line)):
            page = (root / "docs" / link["path"]).resolve()
            pages.append({link["text"]: str(page.relative_to(root))})
    return nav


def let_code_wrap(html: str) -> str:
    """Let code in a table wrap after . _ or /. docs/site/assets/site.css allows no other break."""
    return TABLE.sub(lambda table: BREAK_IN_CODE.sub(r"\g<0><wbr>", table[0]), html)


if __name__ == "__main__":
    build(REPOSITORY, REPOSITORY / "build/site")
