"""Build the site without moving the pages, so the same links work on GitHub."""

import re
from pathlib import Path

from mkdocs.structure.files import File

ROOT = Path(__file__).resolve().parents[2]
INDEX = ROOT / "docs/README.md"
LINK = re.compile(r"\[([^][]*)\]\(([^\s()#:]+)(?:[# ][^)]*)?\)")
TABLE = re.compile(r"<table>.*?</table>", re.S)
BREAK_IN_CODE = re.compile(r"(?<=\w)[._/](?=[A-Za-z][^<>]*</code>)")


def on_config(config):
    """Build the menu from the headings and links of docs/README.md."""
    config.nav = [{"Home": "README.md"}, {"Contents": "docs/README.md"}]
    group, pages = [], []

    for line in INDEX.read_text("utf-8").splitlines():
        marker, _, title = line.partition(" ")
        if marker == "##":
            group = pages = []
            config.nav.append({title: group})
        elif marker == "###":
            pages = []
            group.append({title: pages})
        elif link := LINK.search(line):
            page = (INDEX.parent / link[2]).resolve()
            pages.append({link[1]: str(page.relative_to(ROOT))})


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
    """Let code in a table wrap after . _ or /. assets/site.css allows no other break."""
    return TABLE.sub(lambda table: BREAK_IN_CODE.sub(r"\g<0><wbr>", table[0]), html)
