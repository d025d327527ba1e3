"""Build the site without moving the pages, so the same links work on GitHub."""

import re
from pathlib import Path

from mkdocs.structure.files import File

ROOT = Path(__file__).resolve().parents[2]
LINK = re.compile(r"\[([^][]*)\]\(([^\s()#:]+)(?:[# ][^)]*)?\)")
TABLE = re.compile(r"<table>.*?</table>", re.S)
DOT_IN_CODE = re.compile(r"(?<=\w)\.(?=[A-Za-z][^<>]*</code>)")


def on_config(config):
    """Take the menu from docs/README.md."""
    config.nav = [{"Home": "README.md"}, {"All pages": "docs/README.md"}]
    for line in (ROOT / "docs/README.md").read_text("utf-8").splitlines():
        mark, _, text = line.partition(" ")
        if mark == "##":
            shelf = group = []
            config.nav.append({text: shelf})
        elif mark == "###":
            group = []
            shelf.append({text: group})
        elif mark == "-" and (link := LINK.match(text)):
            group.append({link[1]: str((ROOT / "docs" / link[2]).resolve().relative_to(ROOT))})


def on_files(files, config):
    """Add every linked file. MkDocs reports the missing ones."""
    todo = [ROOT / "README.md"]
    while todo:
        path = todo.pop().resolve()
        if not path.is_file() or (name := str(path.relative_to(ROOT))) in files.src_uris:
            continue
        file = File(name, str(ROOT), config.site_dir, config.use_directory_urls)
        if path.suffix == ".md":
            todo += [path.parent / link[2] for link in LINK.finditer(path.read_text("utf-8"))]
        elif path.suffix not in (".svg", ".png"):
            file.dest_uri += ".txt"  # browsers show it instead of downloading it
        files.append(file)


def on_page_markdown(markdown, page, **_):
    """Unlink folders, which a static site cannot list."""
    folder = Path(page.file.abs_src_path).parent
    return LINK.sub(lambda link: link[1] if (folder / link[2]).is_dir() else link[0], markdown)


def on_page_content(html, **_):
    """Let a long key in a table wrap after its dots. assets/tables.css allows no other break."""
    return TABLE.sub(lambda table: DOT_IN_CODE.sub(".<wbr>", table[0]), html)
