"""Build the site without moving the pages, so the same links work on GitHub."""

import re
from pathlib import Path

from mkdocs.structure.files import File

ROOT = Path(__file__).resolve().parents[2]
SECTIONS = {"Workers": "workers", "The chart": "chart", "chartproof": "chartproof"}
PROJECT_PAGES = [
    {"Changelog": "CHANGELOG.md"},
    {"Security": "SECURITY.md"},
    {"Contributing": "CONTRIBUTING.md"},
    {"Tests": "tests/README.md"},
    {"The local cluster": "tools/devcluster/README.md"},
]
LINK = re.compile(r"\[([^][]*)\]\(([^\s()#:]+)(?:[# ][^)]*)?\)")
TABLE = re.compile(r"<table>.*?</table>", re.S)
DOT_IN_CODE = re.compile(r"(?<=\w)\.(?=[A-Za-z][^<>]*</code>)")


def on_config(config):
    """Build the menu from the list under "Next" in each folder's README.md."""
    config.nav = [{"Home": "README.md"}]
    for title, name in SECTIONS.items():
        folder = ROOT / "docs" / name
        links = (folder / "README.md").read_text("utf-8").partition("\n## Next\n")[2]

        pages = [{"Start": f"docs/{name}/README.md"}]
        for text, target in LINK.findall(links):
            pages.append({text: str((folder / target).resolve().relative_to(ROOT))})
        config.nav.append({title: pages})

    config.nav.append({"Project": PROJECT_PAGES})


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
