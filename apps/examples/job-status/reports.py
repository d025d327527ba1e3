import jobs
from sales import count_sales

from rabbitmq_workers import App, Message

app = App()


@app.task("reports", prefetch=1, timeout=3600, retries=2, backoff=[60, 600])
def build_report(message: Message, year: int) -> None:
    if not jobs.read(message.id or ""):
        raise LookupError("The job has no row. Send the task with using(id=jobs.create()).")

    sales: list[int] = []
    for month in range(1, 13):
        percent = 100 * len(sales) // 12
        if not jobs.update(message.id, status="running", percent=percent, error=None):
            return  # The job was cancelled, or it is done and its message has arrived twice.
        sales.append(count_sales(year, month))

    jobs.update(message.id, status="done", percent=100, result=sum(sales), error=None)


@app.consumer("reports.failures", exchange="reports.dead", retries=-1)
def mark_as_failed(letter: Message) -> None:
    # If RabbitMQ itself gave up on the message, there is no exception.
    error = letter.headers.get("x-exception-type", "unknown")
    jobs.update(letter.id, status="failed", error=error)
