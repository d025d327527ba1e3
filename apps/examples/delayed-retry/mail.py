import time

from rabbitmq_workers import App, Message

app = App()
first_seen: dict[str, float] = {}


def send(address: str) -> None:
    """Act like a mail server that defers a new address for half a second."""
    now = time.monotonic()
    if now - first_seen.setdefault(address, now) < 0.5:
        raise ConnectionError("451 try again later")


@app.consumer("mail", retries=5, backoff=[1, 10, 60])
def handle(message: Message) -> None:
    address = message.body.decode()
    send(address)  # no loop and no sleep: an exception triggers a retry
    print(f"sent to {address} on attempt {message.attempt}")
