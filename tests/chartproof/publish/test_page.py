"""index.html lists the charts, has a search, and works without JavaScript."""

import html
import re
import subprocess
from pathlib import Path
from typing import Any

import pytest

from chartproof.publish.repository.index import Index
from chartproof.publish.repository.page import build
from tests.support.servers import web_server
from tests.support.tools import installed

URL = "https://charts.example.com"


def entry(version: str, **fields: object) -> dict[str, object]:
    """Make an entry of the index."""
    return {
        "name": "shop",
        "version": version,
        "created": "2026-11-30T10:00:00Z",
        "digest": "ab" * 32,
        "urls": [f"shop-{version}.tgz"],
        **fields,
    }


def page(url: str | None = URL, **charts: list[dict[str, object]]) -> str:
    """Write the page of charts."""
    return build(Index(charts, {"apiVersion": "v1"}), url, {"shop-1.1.0.tgz"})


SHOP = [
    entry("2.0.0-rc.1"),
    entry(
        "1.1.0",
        description="Sells <b>things</b> & more",
        appVersion="7",
        keywords=["retail"],
        home="https://shop.example.com",
    ),
    *[entry(f"1.0.{number}") for number in reversed(range(6))],
]
MAIL = [entry("0.1.0", description="Sends letters", deprecated=True)]
BASE = [entry("3.0.0", description="For others", type="library")]


def test_page_is_readable_without_javascript() -> None:
    markup = page(shop=SHOP, mail=MAIL, base=BASE)
    assert markup == page(base=BASE, mail=MAIL, shop=SHOP)
    text = html.unescape(re.sub(r"<(style|script)>.*?</\1>|<[^>]*>", "", markup, flags=re.S))
    for expected in (
        "Sells <b>things</b> & more",
        f"helm install my-shop shop --repo {URL} --version 1.1.0",
        f"helm pull shop --repo {URL} --version 1.1.0 --verify --keyring keys.gpg",
        "2.0.0-rc.1",
        "1.0.0",
        "2026-11-30",
        "0.1.0 · deprecated",
        "version: 3.0.0\n    repository: https://charts.example.com",
    ):
        assert expected in text, expected
    assert "my-base" not in text, "a library is not installed but depended on"
    assert "--version 2.0.0-rc.1" not in text, "a stable version goes before a newer pre-release"
    assert "--version 2.0.0-rc.1" in page(shop=[entry("2.0.0-rc.1")])


def test_page_loads_no_resources_and_escapes_chart_text() -> None:
    evil = "\"'><script>alert(1)</script>"
    fields = {"description": evil, "home": "javascript:alert(1)", "keywords": [evil]}
    charts: dict[str, Any] = {
        evil: [entry("1.0.0", **fields)],
        "odd": [entry("1", home="http://[")],
    }
    markup = page(**charts)
    assert markup.count("<script>") == 1
    assert 'href="javascript' not in markup
    assert "default-src 'none'" in markup


def test_chart_name_with_shell_syntax_is_quoted_in_the_command() -> None:
    charts: dict[str, Any] = {"a;reboot": [entry("1.0.0")]}
    assert "helm install my-a-reboot 'a;reboot' --repo" in html.unescape(page(**charts))


def dom(address: str, folder: Path) -> str:
    """Open a page in headless Chromium and return what became of it."""
    done = subprocess.run(
        [
            *(installed("chromium", "chromium"), "--headless", "--no-sandbox", "--disable-gpu"),
            *("--dump-dom", "--window-size=1400,1000", "--allow-file-access-from-files"),
            *(f"--user-data-dir={folder / 'profile'}", address),
        ],
        capture_output=True,
        text=True,
        check=True,
        timeout=120,
    )
    return done.stdout


@pytest.mark.needs("chromium", "web")
def test_page_script_runs_under_its_csp_and_fills_in_the_url(tmp_path: Path) -> None:
    (tmp_path / "index.html").write_text(page(None, shop=SHOP))
    assert "--repo <span" in (tmp_path / "index.html").read_text()
    with web_server(tmp_path) as url:
        markup = dom(f"{url}/index.html", tmp_path)
    assert f'shop --repo <span class="here">{url}/</span>' in markup
    assert "<label>" in markup, "the script has shown the search"


@pytest.mark.needs("chromium")
def test_page_searches_fits_a_phone_and_hides_search_without_javascript(
    tmp_path: Path,
) -> None:
    opened = tmp_path / "index.html"
    opened.write_text(page(shop=SHOP, mail=MAIL, base=BASE))
    frame = tmp_path / "frame.html"
    # Headless windows are no narrower than 500 pixels, frames are; one in a sandbox runs no script.
    frame.write_text(
        f"<iframe src='{opened.as_uri()}' style='width:320px;height:9000px;border:0'></iframe>"
        f"<iframe src='{opened.as_uri()}' sandbox='allow-same-origin'></iframe><script>"
        """onload = () => {
          const [it, still] = [frames[0].document, frames[1].document];
          const input = it.querySelector("input");
          const seen = ["LETTERS", "retail", "for others", "nothing of that", ""].map((words) => {
            input.value = words;
            input.dispatchEvent(new Event("input"));
            const shown = [...it.querySelectorAll("article")].filter((one) => one.offsetHeight);
            return shown.map((one) => one.id).join() + it.querySelector("output").textContent;
          });
          seen.push(it.documentElement.scrollWidth);
          seen.push(still.querySelector("label").offsetHeight);
          document.title = seen.join("|");
        }</script>"""
    )
    (title,) = re.findall(r"<title>(.*)</title>", dom(frame.as_uri(), tmp_path))
    *found, width, search = title.split("|")
    one = "1 of 3 charts"
    assert found == [f"mail{one}", f"shop{one}", f"base{one}", "0 of 3 charts", "base,mail,shop"]
    assert (width, search) == ("320", "0")


def test_page_has_enough_contrast_in_light_and_dark_mode() -> None:
    def luminance(colour: str) -> float:
        parts = [int(colour[at : at + 2], 16) / 255 for at in (0, 2, 4)]
        linear = [it / 12.92 if it <= 0.03928 else ((it + 0.055) / 1.055) ** 2.4 for it in parts]
        return 0.2126 * linear[0] + 0.7152 * linear[1] + 0.0722 * linear[2]

    rules = re.findall(r":root \{(.*?)\}", page(), flags=re.S)
    assert len(rules) == 2
    for rule in rules:
        colours = {name: luminance(it) for name, it in re.findall(r"--(\w+): #(\w{6})", rule)}
        for text in ("text", "small", "link"):
            for ground in ("page", "card"):
                dark, light = sorted((colours[text], colours[ground]))
                assert (light + 0.05) / (dark + 0.05) >= 4.5, "WCAG 2.2, level AA"
