"""Only the views import these tasks."""

from jobs import app
from store.models import Booking


def deliver(number):
    raise AssertionError(f"a real mail about {number}")


@app.task("orders")
def cancel(number: int):
    Booking.objects.get(id=number).delete()
    apologize.send(number)


@app.task("mail")
def apologize(number: int):
    deliver(number)
