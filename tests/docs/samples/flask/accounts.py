import sqlite3

from flask import current_app

from jobs import app
from mail import say_goodbye


@app.task("accounts")
def delete_user(name: str) -> None:
    with sqlite3.connect(current_app.config["DATABASE"]) as database:
        database.execute("delete from users where name = ?", [name])
    say_goodbye.send(name)
