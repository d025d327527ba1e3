"""Libraries find a writable home folder and a name for a container's user."""

import getpass
import os
from pathlib import Path

import pytest

from rabbitmq_workers.cli.process import complete_user_variables
from tests.support import program

UID_WITHOUT_ACCOUNT = 1_234_567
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


@pytest.mark.parametrize(
    ("uid", "variables", "expected"),
    [
        (UID_WITHOUT_ACCOUNT, {"HOME": "/"}, "worker"),
        (UID_WITHOUT_ACCOUNT, {"HOME": "/home/shop"}, "worker"),
        (UID_WITHOUT_ACCOUNT, {"USER": "shop"}, "shop"),
        (0, {}, "root"),
    ],
)
def test_user_gets_a_name_only_if_it_has_none(
    monkeypatch: pytest.MonkeyPatch, uid: int, variables: dict[str, str], expected: str
) -> None:
    with monkeypatch.context() as patch:
        patch.setattr(os, "getuid", lambda: uid)
        patch.setattr(os, "environ", dict(variables))

        complete_user_variables()

        assert getpass.getuser() == expected


def test_user_without_an_account_gets_a_name(monkeypatch: pytest.MonkeyPatch) -> None:
    def find_no_user() -> str:
        raise OSError

    with monkeypatch.context() as patch:
        patch.setattr(getpass, "getuser", find_no_user)
        patch.setattr(os, "environ", {})

        complete_user_variables()

        assert os.environ["USER"] == "worker"
