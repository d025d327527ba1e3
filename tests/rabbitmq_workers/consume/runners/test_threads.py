"""A runner's threads and its bookkeeping, without a broker."""

from contextlib import closing
from threading import Barrier, Event

from rabbitmq_workers import Message
from rabbitmq_workers.consume.runners import create_runner
from rabbitmq_workers.consume.runners.base import Runner
from rabbitmq_workers.consume.runners.event_loop import EventLoop
from rabbitmq_workers.settings import ConsumerSettings
from tests.rabbitmq_workers.conftest import consumer_of
from tests.rabbitmq_workers.consume.conftest import delivery
from tests.support.waiting import wait_until


def plain(_message: Message) -> None: ...


def test_concurrency_runs_handlers_in_parallel_threads() -> None:
    together = Barrier(4)
    settings = ConsumerSettings(options={"concurrency": 3})
    consumer = consumer_of("queue", lambda _: together.wait(60))

    with closing(create_runner(settings, consumer.resolve(settings), EventLoop())) as runner:
        runner.start(lambda: None)
        for _ in range(3):
            runner.submit([delivery()])
        together.wait(60)


def test_runner_takes_back_only_jobs_that_have_not_started() -> None:
    begun, go_on = Event(), Event()

    def handler(_message: Message) -> None:
        begun.set()
        go_on.wait(60)

    first, *others = [delivery() for _ in range(4)]
    with closing(
        create_runner(ConsumerSettings(), consumer_of("queue", handler).resolve(), EventLoop())
    ) as runner:
        runner.start(lambda: None)
        for each in (first, *others):
            runner.submit([each])
        assert begun.wait(60)
        assert (runner.remove_unstarted(), runner.in_flight) == (others, 1)
        go_on.set()
        [[outcome]] = wait_until(runner.collect)
        assert outcome.delivery == first


def find_problem(runner: Runner) -> str | None:
    runner.tick()
    return runner.problem


def test_runner_reports_a_thread_that_has_ended() -> None:
    with closing(
        create_runner(ConsumerSettings(), consumer_of("queue", plain).resolve(), EventLoop())
    ) as runner:
        assert find_problem(runner) is None
        runner._waiting.put([])  # Ends the thread, as a bug of ours would.
        assert (
            wait_until(lambda: find_problem(runner))
            == "A thread that runs handlers has ended, so the worker restarts."
        )
