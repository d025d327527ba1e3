"""`make screenshot`: runs the service of README.md and draws both terminals as an SVG."""

import html
import io
import re
import signal
from pathlib import Path
from tempfile import TemporaryDirectory

from rich.console import Console
from rich.text import Text

from tests.docs.commands import ROOT
from tests.docs.guide import File, follow, steps
from tests.rabbitmq_workers.cli.dev.test_dev import dev

PICTURE = ROOT / "docs/images/workers-dev.svg"
DEV = "workers dev shop:app"
SECOND_TERMINAL = "# In a second terminal"
COLORS = {
    r"(?m)^\$ .*": "bold #ffffff",
    r"(?m)^# .*|\bid=\w+|(?m:^\d\d:\d\d:\d\d)": "#8a8a8a",
    r"(?m)^booked .*": "bold #5fd75f",
    r"\bfailed(?=  )|retry=\d of \d": "bold #ffd75f",
    r"dead_lettered|\d+ dead letters?": "bold #ff8787",
}


def record(folder: Path, url: str | None = None) -> str:
    """Run the service in `folder`, send it a good and a bad order, and return both terminals.

    Without `url`, `workers dev` starts its own broker.
    """
    readme = (ROOT / "README.md").read_text("utf-8")
    (module,) = (step for step in steps(readme) if isinstance(step, File))
    (folder / module.name).write_text(module.text)
    options = ["--url", url] if url else []
    with dev(folder, *options) as terminal:
        url = url or terminal.expect(r"export MQ_URL=(\S+)")[1]
        terminal.expect("connected")
        second = _type(folder, url, """workers publish orders '{"item": "teapot"}'""")
        terminal.expect("booked")
        second += _type(folder, url, """workers publish orders '{"item": "spoon"}'""")
        terminal.expect("dead_lettered.*\n")
        first = terminal.text.replace(f"{folder}/", "")
        second += _type(folder, url, "workers dead list orders")
        terminal.end(signal.SIGINT, whole_group=True)
    return f"$ {DEV}\n{first}\n{SECOND_TERMINAL}\n{second}"


def _type(folder: Path, url: str, command: str) -> str:
    (outcome,) = follow(f"```console\n$ MQ_URL={url} {command}\n```\n", folder, "")
    assert outcome.code == 0, outcome.printed
    return f"$ {command}\n{outcome.printed}"


def draw(output: str) -> str:
    """Return a terminal window as an SVG."""
    text = Text(output.strip())
    for pattern, style in COLORS.items():
        text.highlight_regex(pattern, style)
    console = Console(record=True, width=88, file=io.StringIO())
    console.print(text)
    # Rich's fonts would come from a third party's server.
    return re.sub(r"@font-face \{.*?\}\s*", "", console.export_svg(title=""), flags=re.S)


def text_of(picture: str) -> str:
    """Return the words of a picture that `draw` made, with single spaces between them."""
    pieces = re.findall(r"<text [^>]*>([^<]*)</text>", picture)
    return " ".join(html.unescape("".join(pieces)).split())


if __name__ == "__main__":
    with TemporaryDirectory() as temporary:
        PICTURE.write_text(draw(record(Path(temporary))), "utf-8")
