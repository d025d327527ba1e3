"""Sources that block or take over signals. Each prints `waiting` when it is time to stop it."""

import asyncio
import atexit
import ctypes
import multiprocessing
import os
import signal
import socket
import subprocess
import sys
import time
from signal import signal as install
from threading import Event, Thread

from rabbitmq_workers import is_shutting_down

atexit.register(print, '{"event": "atexit"}')


def announce():
    print('{"event": "waiting"}', flush=True)


def block_in_c():
    """Wait for a mutex forever. No signal makes this call return to Python."""
    mutex = ctypes.create_string_buffer(64)
    lock = ctypes.CDLL(None).pthread_mutex_lock
    lock(mutex)
    announce()
    lock(mutex)


def sleeps():
    yield "one"
    announce()
    time.sleep(3600)


def reads_a_socket():
    yield "one"
    ours, _theirs = socket.socketpair()
    announce()
    ours.recv(1)


def runs_c_code():
    yield "one"
    block_in_c()


async def awaits():
    yield "one"
    announce()
    await asyncio.Event().wait()


def ends_in_its_handler():
    """Shut down gracefully, as Scrapy and Twisted do."""
    stopped = Event()
    signal.signal(signal.SIGTERM, lambda *_: stopped.set())
    install(signal.SIGINT, lambda *_: os._exit(0))
    yield "one"
    announce()
    stopped.wait()


async def ends_in_its_loops_handler():
    stopped = asyncio.Event()
    for number in (signal.SIGTERM, signal.SIGINT):
        asyncio.get_running_loop().add_signal_handler(number, stopped.set)
    yield "one"
    announce()
    await stopped.wait()


async def hear_a_hangup():
    heard = asyncio.Event()
    asyncio.get_running_loop().add_signal_handler(signal.SIGTERM, print)
    asyncio.get_running_loop().add_signal_handler(signal.SIGHUP, heard.set)
    os.kill(os.getpid(), signal.SIGHUP)
    await heard.wait()


def runs_c_code_after_a_loop():
    """A loop that closes resets its signal handlers and the wakeup descriptor."""
    asyncio.run(hear_a_hangup())
    yield from runs_c_code()


def records_in_c():
    """Return to Python so long after the signal that it could pass for a second signal."""
    yield ["one"]
    signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGTERM])
    announce()
    ctypes.CDLL(None).sleep(2)
    assert is_shutting_down()
    yield []


def records_in_c_forever():
    yield ["one"]
    block_in_c()


def exit_at_sigterm(ready):
    signal.signal(signal.SIGTERM, lambda *_: os._exit(7))
    ready.set()
    while True:
        time.sleep(0.01)


def terminates_its_children():
    with subprocess.Popen(["sleep", "3600"]) as program:
        program.terminate()
    yield str(program.returncode)

    forks = multiprocessing.get_context("fork")
    ready = forks.Event()
    child = forks.Process(target=exit_at_sigterm, args=[ready])
    child.start()
    ready.wait()
    child.terminate()
    child.join()
    yield str(child.exitcode)


def records_with_the_gil():
    """Hold the GIL right after the signal, so that other threads learn of the signal late."""
    yield ["one"]
    announce()
    sys.setswitchinterval(1)
    while not is_shutting_down():
        pass
    ctypes.PyDLL(None).sleep(2)
    yield []


def records_with_a_driver():
    """Wait for an answer in C code that doesn't repeat an interrupted system call."""
    yield ["one"]
    reader, writer = os.pipe()

    def answer():
        while not is_shutting_down():
            time.sleep(0.01)
        os.write(writer, b"x")

    Thread(target=answer).start()
    announce()
    assert ctypes.CDLL(None).read(reader, ctypes.create_string_buffer(1), 1) == 1
    yield []
