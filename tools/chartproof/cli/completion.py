"""Tab completion for the user's shell."""

import os
from pathlib import Path

from argcomplete.shell_integration import shellcode

from chartproof.errors import InputError

_STARTUP_FILES = {"bash": ".bashrc", "zsh": ".zshrc", "fish": ".config/fish/config.fish"}


def script() -> str:
    """Return the script that turns on completion. Raises InputError for an unknown shell."""
    setup = "autoload -Uz compinit && compinit\n" if _shell() == "zsh" else ""
    return setup + shellcode(["chartproof"], shell=_shell())


def install() -> Path:
    """Save the script, and return the shell's startup file, which now reads the script."""
    startup = Path.home() / _STARTUP_FILES[_shell()]
    saved = f".chartproof-completion.{_shell()}"
    (Path.home() / saved).write_text(script())

    line = f"\nsource ~/{saved}\n".encode()
    startup.parent.mkdir(parents=True, exist_ok=True)
    with startup.open("ab") as file:
        if line not in startup.read_bytes():
            file.write(line)
    return startup


def _shell() -> str:
    shell = Path(os.environ.get("SHELL", "")).name
    if shell not in _STARTUP_FILES:
        raise InputError(f"no completion for the shell {shell!r}. Set SHELL to bash, zsh or fish")
    return shell
