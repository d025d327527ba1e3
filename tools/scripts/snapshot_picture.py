"""Draws the picture of a failed snapshot test, from a run on the docs' sample chart."""

import os
import pty
import shutil
import subprocess
import sys
from contextlib import suppress
from io import StringIO
from pathlib import Path
from tempfile import TemporaryDirectory

from rich.console import Console
from rich.text import Text

from chartproof.shell import run

ROOT = Path(__file__).parents[2]
PICTURE = ROOT / "docs/images/snapshot-test.svg"
SAMPLE = ROOT / "tests/docs/samples/wiki"
COLUMNS = 62
"""More columns would be too small on a phone."""

_TEMPLATE = """\
<svg xmlns="http://www.w3.org/2000/svg" width="560" viewBox="0 0 {width} {height}">
<style>
text {{ font: {char_height}px Menlo, Consolas, "DejaVu Sans Mono", monospace }}
{styles}
</style>
<rect width="100%" height="100%" rx="10" fill="#0c0c0c"/>
<defs>{lines}</defs>
<g transform="translate({terminal_x} 24)">{matrix}</g>
</svg>
"""
"""Rich's own template would load a font from the network."""


def main() -> None:
    """Write the picture."""
    PICTURE.write_text(picture(), "utf-8")


def picture() -> str:
    """Return the SVG of a terminal that shows the failure."""
    console = Console(record=True, width=COLUMNS, file=StringIO())
    console.print(Text.from_ansi(f"$ chartproof test chart\n{failure()}".strip()))
    return console.export_svg(code_format=_TEMPLATE, unique_id="t")


def failure() -> str:
    """Take the sample's snapshots, change its port, and return what the test then prints."""
    test = [str(Path(sys.executable).with_name("chartproof")), "test", "chart"]

    with TemporaryDirectory() as folder:
        project = shutil.copytree(SAMPLE, Path(folder) / "wiki")
        run([*test, "--update"], cwd=project)

        values = project / "chart/values.yaml"
        values.write_text(values.read_text().replace("port: 80", "port: 8080"))
        return _run_in_terminal(test, project)


def _run_in_terminal(command: list[str], folder: Path) -> str:
    """Return a command's output with its colors, which it prints only to a terminal."""
    reader, terminal = pty.openpty()
    output = b""

    with subprocess.Popen(command, cwd=folder, stdout=terminal, env={}):
        os.close(terminal)
        with suppress(OSError):  # Linux ends a terminal's output with an error.
            while chunk := os.read(reader, 4096):
                output += chunk

    os.close(reader)
    return output.decode().replace("\r\n", "\n")


if __name__ == "__main__":
    main()
