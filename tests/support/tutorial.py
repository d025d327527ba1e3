"""The tutorial's pages, and the files that its reader writes."""

from tests.support.guide import File, read_page, section, steps

PAGE = read_page("getting-started/first-worker.md") + read_page("getting-started/production.md")


def files(heading: str) -> dict[str, str]:
    return {it.name: it.text for it in steps(section(PAGE, heading)) if isinstance(it, File)}


FIRST_SHOP = files("2. Write the service")["shop.py"]
