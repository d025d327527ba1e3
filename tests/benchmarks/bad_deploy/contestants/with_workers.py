"""rabbitmq-workers with its default settings."""

from contestants.job import handle, send_all

from rabbitmq_workers import App, publish

app = App()
app.consumer("jobs")(handle)

if __name__ == "__main__":
    send_all(lambda job: publish(job, "jobs"))
