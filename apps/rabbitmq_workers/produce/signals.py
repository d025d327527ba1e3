"""Keeps SIGTERM and SIGINT for the producer, although the source has the main thread."""

import os
import signal
import socket
from contextlib import suppress
from threading import Thread
from typing import Any

from rabbitmq_workers.runtime.shutdown import SIGNALS, Drain, guard_forks


class ReservedSignals:
    """Ignores each handler that user code sets for the two signals. Create it before the import.

    Such a handler would hide a shutdown. Scrapy's, for example, makes a crawl return as if it were
    complete. Python has no hook for this, so this class replaces two functions of `signal`. Other
    signals, and forks, work as usual.
    """

    def __init__(self) -> None:
        self._process_id = os.getpid()
        self._users_descriptor = -1
        """Where an event loop wants to get the numbers of signals."""
        self._set_handler = signal.signal
        self._set_wakeup_fd = signal.set_wakeup_fd
        vars(signal).update(signal=self._set_users_handler, set_wakeup_fd=self._set_users_wakeup_fd)

    def listen(self, drain: Drain) -> None:
        """Like `Drain.listen`, but also while the main thread is in C code and runs no handler."""
        receiver, sender = socket.socketpair()
        sender.setblocking(False)
        self._set_wakeup_fd(sender.detach())
        Thread(target=self._watch, args=(receiver, drain), name="signals", daemon=True).start()

        # The thread alone could be too late for a source that ends because of the signal.
        for number in SIGNALS:
            self._set_handler(number, lambda *_: drain.note_signal())

        if os.name == "posix":
            # The source's C code, such as a database driver, may fail if a signal interrupts it.
            for number in SIGNALS:
                signal.siginterrupt(number, False)
            os.register_at_fork(after_in_child=lambda: self._set_wakeup_fd(-1))
        guard_forks()

    def _watch(self, receiver: socket.socket, drain: Drain) -> None:
        receiver.settimeout(None)  # The source's module may have set a default timeout.
        while number := receiver.recv(1):
            if ord(number) in SIGNALS:
                drain.on_signal()
            else:
                with suppress(OSError):  # No event loop is listening.
                    os.write(self._users_descriptor, number)

    def _set_users_handler(self, number: int, handler: Any) -> Any:
        if number in SIGNALS and os.getpid() == self._process_id:
            return signal.getsignal(number)
        return self._set_handler(number, handler)

    def _set_users_wakeup_fd(self, descriptor: int, **options: bool) -> int:
        if os.getpid() != self._process_id:
            return self._set_wakeup_fd(descriptor, **options)

        previous, self._users_descriptor = self._users_descriptor, descriptor
        return previous
