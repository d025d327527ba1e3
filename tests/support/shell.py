"""Runs a whole page in one shell, so that `cd` and `export` affect the later commands."""

import os
import shlex
import subprocess
import sys
from pathlib import Path

from tests.support.guide import Command, File, Outcome, steps

END = "the command has ended with "


class Shell:
    """A bash in `folder` without the tests' virtual environment, as a new user would have it."""

    def __init__(self, folder: Path) -> None:
        path = [place for place in os.get_exec_path() if place != str(Path(sys.executable).parent)]
        inherited = {
            name: text
            for name, text in os.environ.items()
            if not name.startswith(("PYTEST_", "PYTHONPATH"))
        }
        self._process = subprocess.Popen(
            ["bash", "-o", "pipefail"],
            cwd=folder,
            env=inherited | {"PATH": os.pathsep.join(path)},
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
        )

    def run_page(self, page: str) -> str:
        """Write a page's files and run its commands. Return their combined output."""
        printed = ""
        for step in steps(page):
            if isinstance(step, File):
                step.write(Path(self.run("pwd").strip()))
            else:
                printed += self._run_and_check(step)
        return printed

    def run(self, command: str) -> str:
        """Run one command, assert that it succeeds, and return its output."""
        return self._run_and_check(Command(command, ()))

    def close(self) -> None:
        """End the shell."""
        with self._process as process:
            process.kill()

    def _run_and_check(self, command: Command) -> str:
        """Assert that a command succeeds, and prints what its page shows."""
        assert self._process.stdin
        assert self._process.stdout
        script = f"eval {shlex.quote(command.words)} </dev/null; echo {END}$?"
        print(script, file=self._process.stdin, flush=True)

        output = ""
        for line in self._process.stdout:
            output += line
            if END in line:
                break

        printed, _, code = output.partition(END)
        outcome = Outcome(command, printed, int(code))
        assert (outcome.code, outcome.missing) == (0, []), f"$ {command.words}\n{printed}"
        return printed
