"""An app with one type on each of its queues, and one on both."""

from rabbitmq_workers import App

app = App()


@app.consumer("mails", type=["mail", "ping"])
def mail() -> None:
    print("mailed")


@app.consumer("exports", type=["export", "ping"])
def export() -> None:
    print("exported")
