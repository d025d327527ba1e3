"""Tasks that know only Django's API. A second run of one fails on its primary key."""

from django.tasks import task
from django.utils import timezone

from store.models import Booking


@task
def add(number):
    Booking.objects.create(id=number, item=timezone.now().timestamp())


@task(queue_name="mail")
async def add_async(number):
    await Booking.objects.acreate(id=number)


@task(takes_context=True)
def describe(context, number):
    booking = Booking.objects.get(id=number)
    booking.item = f"attempt {context.attempt} on {context.task_result.task.queue_name}"
    booking.save()
