from flask import Blueprint

from accounts import delete_user

users = Blueprint("users", __name__)


@users.delete("/plain/<name>")
def leave(name):
    delete_user.send(name)
    return ""


@users.delete("/async/<name>")
async def leave_async(name):
    await delete_user.send_async(name)
    return ""
