from fastapi import FastAPI

from accounts import delete_user

api = FastAPI()


@api.delete("/plain/{name}")
def leave(name: str):
    delete_user.send(name)


@api.delete("/async/{name}")
async def leave_async(name: str):
    await delete_user.using(timeout=2).send_async(name)


@api.delete("/blocking/{name}")
async def leave_blocking(name: str):
    delete_user.send(name)
