from django.http import HttpResponse
from django.urls import path

from store.emails import cancel
from store.native import add_async


def plain(_request, number):
    cancel.send(number)
    return HttpResponse()


async def awaited(_request, number):
    await cancel.send_async(number)
    return HttpResponse()


async def native(_request, number):
    await add_async.aenqueue(number)
    return HttpResponse()


views = (plain, awaited, native)
urlpatterns = [path(f"{view.__name__}/<int:number>", view) for view in views]
