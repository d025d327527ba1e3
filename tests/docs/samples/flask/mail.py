from jobs import app


def deliver(name: str) -> None:
    raise AssertionError(f"a real mail to {name}")


@app.task("mail")
def say_goodbye(name: str) -> None:
    deliver(name)
