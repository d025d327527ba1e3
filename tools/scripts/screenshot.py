"""Runs the service of README.md and draws both terminals as an SVG, for `make screenshot`."""

import io
import os
import re
import shlex
import signal
import subprocess
import sys
import time
from pathlib import Path
from tempfile import TemporaryDirectory

from rich.console import Console
from rich.text import Text

from devcluster import REPOSITORY

PICTURE = REPOSITORY / "docs/images/workers-dev.svg"
DEV = "workers dev shop:app"
TIMEOUT_SECONDS = 120
COLORS = {
    r"(?m)^\$ .*": "bold #ffffff",
    r"(?m)^# .*|\bid=\w+|(?m:^\d\d:\d\d:\d\d)": "#8a8a8a",
    r"(?m)^booked .*": "bold #5fd75f",
    r"\bfailed(?=  )|retry=\d of \d": "bold #ffd75f",
    r"dead_lettered|\d+ dead letters?": "bold #ff8787",
}


def record(folder: Path) -> str:
    """Run the service in `folder`, send it a good and a bad order, and return both terminals."""
    readme = (REPOSITORY / "README.md").read_text("utf-8")
    (module,) = re.findall(r"^`shop\.py`:\n\n```python\n(.*?)^```$", readme, re.M | re.S)
    (folder / "shop.py").write_text(module)

    command = shlex.split(DEV)
    log = folder / "terminal.log"
    with log.open("w") as output:
        dev = subprocess.Popen(
            command, cwd=folder, env=_environment(), stdout=output, stderr=output, process_group=0
        )

    try:
        url = _wait_for(log, r"export MQ_URL=(\S+)")[1]
        _wait_for(log, "connected")

        second = _run(folder, url, """workers publish orders '{"item": "teapot"}'""")
        _wait_for(log, "booked")

        second += _run(folder, url, """workers publish orders '{"item": "spoon"}'""")
        _wait_for(log, "dead_lettered.*\n")

        first = log.read_text().replace(f"{folder}/", "")
        second += _run(folder, url, "workers dead list orders")
    finally:
        os.killpg(dev.pid, signal.SIGINT)
        dev.wait(TIMEOUT_SECONDS)

    return f"$ {DEV}\n{first}\n# In a second terminal\n{second}"


def draw(output: str) -> str:
    """Return a terminal window as an SVG."""
    text = Text(output.strip())
    for pattern, style in COLORS.items():
        text.highlight_regex(pattern, style)

    console = Console(record=True, width=88, file=io.StringIO())
    console.print(text)

    # Rich's fonts would come from a third party's server.
    return re.sub(r"@font-face \{.*?\}\s*", "", console.export_svg(title=""), flags=re.S)


def _environment() -> dict[str, str]:
    path = os.pathsep.join([str(Path(sys.executable).parent), os.environ["PATH"]])
    return {**os.environ, "PATH": path, "NO_COLOR": "1"}


def _run(folder: Path, url: str, command: str) -> str:
    """Run a command, and return it with its output as a terminal shows them."""
    output = subprocess.check_output(
        shlex.split(command),
        cwd=folder,
        env={**_environment(), "MQ_URL": url},
        stderr=subprocess.STDOUT,
        text=True,
    )
    return f"$ {command}\n{output}"


def _wait_for(log: Path, pattern: str) -> re.Match[str]:
    deadline = time.monotonic() + TIMEOUT_SECONDS
    while time.monotonic() < deadline:
        match = re.search(pattern, log.read_text())
        if match:
            return match
        time.sleep(0.05)
    raise TimeoutError(f"`{DEV}` never printed {pattern!r}:\n{log.read_text()}")


if __name__ == "__main__":
    with TemporaryDirectory() as temporary:
        PICTURE.write_text(draw(record(Path(temporary))), "utf-8")
