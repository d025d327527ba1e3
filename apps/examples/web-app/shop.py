from flask import Flask, request

import rabbitmq_workers

app = Flask(__name__)
worker = rabbitmq_workers.App()


@app.put("/orders/<int:number>")
def order(number: int) -> tuple[str, int]:
    try:
        # A client that retries sends the same id, so the handler can spot the duplicate.
        rabbitmq_workers.publish(request.get_data(), "checkout", id=f"order-{number}")
    except rabbitmq_workers.PublishError:
        app.logger.exception("order %d was not confirmed", number)
        return "try again later\n", 503
    return "accepted\n", 202


@worker.consumer("checkout")
def ship(message: rabbitmq_workers.Message) -> None:
    print(f"shipping {message.id}: {message.body.decode()}")
