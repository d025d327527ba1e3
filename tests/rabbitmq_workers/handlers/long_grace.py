"""The scripted handler, with a grace period of the throttle that even a busy machine can meet."""

from scripted import handle

from rabbitmq_workers.consume import backlog

__all__ = ["handle"]

backlog.GRACE_SECONDS = 3600
