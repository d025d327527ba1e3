import shutil
import sqlite3
from concurrent.futures import ThreadPoolExecutor
from unittest.mock import patch

import pytest
from fastapi.testclient import TestClient

from web import api


@pytest.mark.parametrize("view", ["plain", "async", "blocking"])
def test_two_users_who_leave_at_once_are_deleted_and_mailed(view, tmp_path):
    database = shutil.copy("real.db", tmp_path)
    with (
        patch("accounts.DATABASE", database),
        patch("mail.deliver") as deliver,
        TestClient(api) as client,
        ThreadPoolExecutor() as pool,
    ):
        pool.map(client.delete, [f"/{view}/ada", f"/{view}/bob"])

    assert deliver.call_count == 2
    assert sqlite3.connect(database).execute("select * from users").fetchall() == []
