"""Remembers written passwords, for hashes that the reconciler doesn't compute.

One such hash is PBKDF2, an option of RabbitMQ 4.4. It takes 600,000 rounds, which is too slow to
repeat for every user in every pass.
"""

from dataclasses import replace

from admin.common.definitions import Definitions, Key, of_kind
from admin.topology.actual import Actual
from admin.topology.plan import HAS_WRITTEN_PASSWORD, Change


class WrittenPasswords:
    """The passwords that this process has written. A new process writes each of them once more."""

    def __init__(self) -> None:
        self._passwords: dict[Key, str] = {}
        self._hashes: dict[Key, object] = {}

    def record(self, change: Change) -> None:
        """Note a change that the broker has accepted."""
        if change.key.kind != "user":
            return

        self._hashes.pop(change.key, None)
        self._passwords.pop(change.key, None)
        if change.action in ("create", "update"):
            self._passwords[change.key] = change.new["password"]

    def mark_users(self, desired: Definitions, actual: Actual) -> Actual:
        """Mark each user that got its desired password, and still has the same hash."""
        objects = dict(actual.objects)
        for key, user in of_kind(desired, "user"):
            if key in objects and self._passwords.get(key) == user["password"]:
                # The broker chooses the salt, so only the first read after a write shows the hash.
                found = objects[key].get("password_hash")
                is_unchanged = self._hashes.setdefault(key, found) == found
                objects[key] = {**objects[key], HAS_WRITTEN_PASSWORD: is_unchanged}
        return replace(actual, objects=objects)
