"""The commands of docs/chartproof/snapshots.md work in a project that is set up as it says."""

from __future__ import annotations

import re
from pathlib import Path

from chartproof.cli.scaffold import create
from tests.docs.commands import ROOT, commands
from tests.docs.guide import follow

PAGE = ROOT / "docs/chartproof/snapshots.md"
COMMANDS = sorted({it.text for it in commands([PAGE])})


def test_its_commands_find_all_as_approved(tmp_path: Path) -> None:
    folder = tmp_path / "shop"
    create(folder)
    (folder / "pytest.ini").unlink()
    (settings,) = re.findall(r"^```toml\n(.*?)^```$", PAGE.read_text("utf-8"), re.M | re.S)
    (folder / "pyproject.toml").write_text(settings)
    paths = [it.split()[1] for it in COMMANDS if re.fullmatch(r"pytest \S+", it)]
    others = [it for it in COMMANDS if it.split()[1] not in paths]
    assert (len(paths), len(others)) == (3, 4)
    # One pytest for all that only name a path.
    typed = [f"pytest {' '.join(paths)}".replace("<case>", "default"), *others]
    page = "".join(f"```console\n$ {it}\n```\n" for it in typed)
    for outcome in follow(page, folder, ""):
        assert outcome.code == 0, outcome.printed
        assert re.search(r"\d+ passed|snapshots unchanged", outcome.printed), outcome.printed
