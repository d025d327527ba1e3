import shutil
import sqlite3
from unittest.mock import patch

import pytest

from web import create_app


@pytest.mark.parametrize("view", ["plain", "async"])
def test_user_who_leaves_is_deleted_and_mailed(view, tmp_path):
    database = shutil.copy("real.db", tmp_path)
    with patch("mail.deliver") as deliver:
        create_app(database).test_client().delete(f"/{view}/ada")

    deliver.assert_called_once_with("ada")
    assert sqlite3.connect(database).execute("select * from users").fetchall() == [("bob",)]
