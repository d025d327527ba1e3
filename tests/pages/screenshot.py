"""`make screenshot`: draws the output of `make up`, read from stdin, as an SVG."""

import io
import re
import sys
from pathlib import Path

from rich.console import Console
from rich.text import Text

PICTURE = Path(__file__).parents[2] / "docs/images/make-up.svg"


def draw(output: str) -> str:
    """Return a terminal window."""
    text = Text(f"$ make up\n{output.strip()}")
    text.highlight_regex("✓|0 lost", "#5fd75f")
    console = Console(record=True, width=80, file=io.StringIO())
    console.print(text)
    # Rich's fonts would come from a third party's server.
    return re.sub(r"@font-face \{.*?\}\s*", "", console.export_svg(title=""), flags=re.S)


if __name__ == "__main__":
    PICTURE.write_text(draw(sys.stdin.read()), "utf-8")
