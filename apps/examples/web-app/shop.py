import sqlite3
from contextlib import closing

from flask import Flask, request

from rabbitmq_workers import App, PublishError

app = Flask(__name__)
worker = App()


def connect() -> sqlite3.Connection:
    shop = sqlite3.connect("shop.db")
    shop.execute("create table if not exists orders (number integer primary key, items text)")
    return shop


@worker.task("checkout")
def ship(number: int) -> None:
    with closing(connect()) as shop:
        [items] = shop.execute("select items from orders where number = ?", [number]).fetchone()
    print(f"shipping order {number}: {items}")


@app.put("/orders/<int:number>")
def order(number: int) -> tuple[str, int]:
    with closing(connect()) as shop:
        shop.execute("replace into orders values (?, ?)", [number, request.get_data(as_text=True)])
        shop.commit()

    try:
        ship.send(number)  # After the commit, or the task might not find its row.
    except PublishError:
        app.logger.exception("order %d was not confirmed", number)
        return "try again later\n", 503
    return "accepted\n", 202
