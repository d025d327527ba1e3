"""The rows of the workers' library and of the `workers` command, with bare pika as the peer."""

import sys
from collections.abc import Callable, Mapping
from functools import partial
from pathlib import Path

from chartproof.errors import ChartproofError
from tests.benchmarks.interfaces.rows import OURS, Contestants, Row
from tests.benchmarks.measure import Command, Cost, cost
from tests.benchmarks.peers import AS_INSTALLED
from tests.benchmarks.workers.broker import QUEUE
from tests.benchmarks.workers.contestants import HERE as CLIENTS
from tests.benchmarks.workers.timing import DEFAULT_PREFETCH, PREFETCH
from tests.support.broker import Broker
from tests.support.files import write
from tests.support.waiting import wait_until

WORKERS = Path(sys.executable).with_name("workers")
DEAD, NEXT = f"{QUEUE}.dead", f"{QUEUE}.next"
WINDOW = 500
"""How many messages pika leaves unconfirmed where our caller doesn't wait for each one."""
MODULE = """\
from shop import app

@app.task("queue-{number}")
def task_{number}(user: int, note: str = "") -> None:
    print(user, note)
"""


def rows(broker: Broker) -> list[Row]:
    """Return the rows, which share this broker."""
    bench = Bench(broker)
    send, produce, handle, dead = bench.send, bench.produce, bench.handle, bench.dead
    wide = {"prefetch": PREFETCH}
    messages: list[tuple[str, int, Callable[[Path, int], Contestants]]] = [
        ("`publish` in a loop", 1000, partial(send, "publish", 1)),
        ("`publish_async` in a loop", 1000, partial(send, "publish_async", 1)),
        ("`task.send` in a loop", 1000, partial(send, "send", 1)),
        ("`publish_async` in one `gather`", 5000, partial(send, "gather", WINDOW)),
        ("`publish_many`", 10_000, partial(send, "publish_many", WINDOW)),
        ("`publish_many_async`", 10_000, partial(send, "publish_many_async", WINDOW)),
        ("`task.message` in one `publish_many`", 10_000, partial(send, "message", WINDOW)),
        ("`publish_many` of 1 MB each", 20, bench.send_large),
        ("a source", 1000, partial(produce, "source", 1)),
        ("a source, in lists of 500", 10_000, partial(produce, "source_of_lists", WINDOW)),
        ("a regular handler", 3000, partial(handle, "handle", {})),
        ("a handler in 8 threads", 5000, partial(handle, "handle", wide | {"concurrency": 8})),
        ("an async handler", 5000, partial(handle, "handle_async", wide)),
        ("a handler of batches", 5000, partial(handle, "handle_batch", wide | {"batch": 100})),
        ("a handler in a process", 3000, partial(handle, "handle", {"pool": "processes"})),
        ("a handler that publishes", 1000, partial(handle, "relay", {})),
        ("`workers dead list`", 2000, partial(dead, ["list", QUEUE])),
        ("`workers dead show`", 2000, partial(dead, ["show", QUEUE])),
        ("`workers dead redrive`", 2000, partial(dead, ["redrive", QUEUE])),
        ("`workers dead purge`", 2000, partial(dead, ["purge", QUEUE, "--yes"])),
        ("`MemoryBroker`", 5000, bench.in_memory),
    ]
    return [
        *(Row(name, size, "messages", prepare) for name, size, prepare in messages),
        Row("`workers publish`", 10, "kB", bench.publish_command),
        Row("`workers values`", 50, "modules", partial(_inspect_app, "values")),
        Row("`workers definitions`", 50, "modules", partial(_inspect_app, "definitions")),
    ]


class Bench:
    """Prepares the rows that need a broker. Each run gets new quorum queues."""

    def __init__(self, broker: Broker) -> None:
        self._broker = broker

    def send(self, function: str, window: int, _folder: Path, count: int) -> Contestants:
        """Publish with a function of clients/interfaces.py."""
        ours = self._client("interfaces", function, count)
        pika = self._pika("publish", window, count)
        return {OURS: self._sending(ours, count), "pika": self._sending(pika, count)}

    def send_large(self, _folder: Path, count: int) -> Contestants:
        """Publish a list of large bodies."""
        ours = self._client("interfaces", "publish_large", count)
        pika = self._pika("publish_large", count, count)
        return {OURS: self._sending(ours, count), "pika": self._sending(pika, count)}

    def produce(self, source: str, window: int, _folder: Path, count: int) -> Contestants:
        """Run `workers produce`."""
        ours = self._command("produce", f"clients.interfaces:{source}", count=count, rate=0)
        pika = self._pika("publish", window, count)
        return {OURS: self._sending(ours, count), "pika": self._sending(pika, count)}

    def publish_command(self, _folder: Path, kilobytes: int) -> Contestants:
        """Run `workers publish`."""
        return {OURS: self._sending(self._command("publish", QUEUE, "x" * 1000 * kilobytes), 1)}

    def handle(
        self, handler: str, options: Mapping[str, object], _folder: Path, count: int
    ) -> Contestants:
        """Run `workers run` until it has emptied the queue."""
        ours = self._command("run", f"clients.interfaces:{handler}", count=count, **options)
        function = "relay" if handler == "relay" else "consume"
        pika = self._pika(function, 0, count, options.get("prefetch", DEFAULT_PREFETCH))

        def run(command: Command) -> Cost:
            self._fill(count)
            return cost(command)

        return {OURS: partial(run, ours), "pika": partial(run, pika)}

    def dead(self, words: list[str], _folder: Path, count: int) -> Contestants:
        """Run `workers dead` on dead letters that a worker has written."""

        def run() -> Cost:
            self._fill(count)
            cost(self._command("run", "clients.interfaces:reject", idle_exit=1, prefetch=PREFETCH))
            self._check_depth(DEAD, count)
            return cost(self._command("dead", *words))

        return {OURS: run}

    def in_memory(self, _folder: Path, count: int) -> Contestants:
        """Publish and handle messages in a MemoryBroker."""
        return {OURS: partial(cost, self._client("interfaces", "in_memory", count))}

    def _sending(self, command: Command, count: int) -> Callable[[], Cost]:
        def run() -> Cost:
            self._renew_queues()
            measured = cost(command)
            self._check_depth(QUEUE, count)
            return measured

        return run

    def _fill(self, count: int) -> None:
        self._sending(self._client("interfaces", "publish_many", count), count)()

    def _renew_queues(self) -> None:
        for queue in (QUEUE, DEAD, NEXT):
            self._broker.delete(queue)
            self._broker.declare(queue, x_queue_type="quorum")

    def _check_depth(self, queue: str, count: int) -> None:
        try:
            wait_until(lambda: self._broker.depth(queue) >= count)
        except AssertionError:
            raise ChartproofError(f"{queue} has fewer than {count} messages") from None

    def _client(self, module: str, function: str, argument: int, **variables: str) -> Command:
        words = [sys.executable, "-m", "clients.run", module, function, str(argument)]
        return Command(words, CLIENTS, env=self._variables() | variables)

    def _pika(self, function: str, argument: int, count: int, prefetch: object = 0) -> Command:
        """Return a client of pika that ends after `count` messages."""
        return self._client(
            "with_pika",
            function,
            argument,
            BENCH_WAITING=str(count),
            BENCH_PREFETCH=str(prefetch),
            BENCH_WARM_UP="0",
            BENCH_SECONDS="inf",
        )

    def _command(self, *words: str, **settings: object) -> Command:
        variables = {f"MQ_{name.upper()}": str(value) for name, value in settings.items()}
        variables |= {"MQ_QUEUE": QUEUE, "MQ_HEALTH_PORT": "0"}
        return Command([WORKERS, *words], CLIENTS, env=self._variables() | variables)

    def _variables(self) -> dict[str, str]:
        url = self._broker.url()
        return {"MQ_URL": url, "BENCH_URL": url, "BENCH_QUEUE": QUEUE, **AS_INSTALLED}


def _inspect_app(command: str, folder: Path, modules: int) -> Contestants:
    """Run a command on an app whose modules have one task and one queue each."""
    files = {f"tasks_{number}.py": MODULE.format(number=number) for number in range(modules)}
    files["shop.py"] = "from rabbitmq_workers import App\n\napp = App()\n"
    files["worker.py"] = "from shop import app\n" + "".join(
        f"import tasks_{number}\n" for number in range(modules)
    )
    write(folder, files)

    words: list[str | Path] = [WORKERS, command, "worker:app"]
    return {OURS: partial(cost, Command(words, folder, f"queue-{modules - 1}", AS_INSTALLED))}
