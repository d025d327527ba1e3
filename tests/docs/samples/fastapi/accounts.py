import sqlite3

from jobs import app
from mail import say_goodbye

DATABASE = "real.db"


@app.task("accounts")
def delete_user(name: str) -> None:
    with sqlite3.connect(DATABASE) as database:
        database.execute("delete from users where name = ?", [name])
    say_goodbye.send(name)
