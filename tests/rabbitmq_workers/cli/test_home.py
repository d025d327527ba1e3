"""Libraries can write their caches to the home folder of a container's user."""

from pathlib import Path

import pytest

from tests.support import program

APP = """\
import pathlib, rabbitmq_workers

pathlib.Path(__file__).with_name("home.txt").write_text(str(pathlib.Path.home()))
app = rabbitmq_workers.App()

@app.consumer("orders")
def book(order: str) -> None: ...
"""


@pytest.mark.parametrize(("home", "expected"), [("/", "/tmp"), ("/home/shop", "/home/shop")])  # noqa: S108
def test_home_is_replaced_before_the_apps_import_only_if_it_is_the_root_folder(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, home: str, expected: str
) -> None:
    (tmp_path / "shop.py").write_text(APP)
    monkeypatch.chdir(tmp_path)

    done = program.run("definitions", "shop:app", HOME=home)

    assert done.returncode == 0, done.stderr
    assert (tmp_path / "home.txt").read_text() == expected
