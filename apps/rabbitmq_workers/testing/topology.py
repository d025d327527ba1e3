"""The queues, exchanges and bindings of a MemoryBroker, and RabbitMQ's rules for routing."""

from collections.abc import Iterable, Mapping

from rabbitmq_workers import delays
from rabbitmq_workers.amqp.publisher import Publication, describe_unroutable, explain_refusal
from rabbitmq_workers.app import BUILT_IN_EXCHANGES, App, Binding
from rabbitmq_workers.consume.definitions import app_definitions
from rabbitmq_workers.errors import ConfigError, PublishError, RefusedError, UnroutableError
from rabbitmq_workers.handlers.dispatch import key_matches
from rabbitmq_workers.message import MAX_BODY_BYTES

type OtherQueues = Iterable[str] | Mapping[str, Mapping[str, Iterable[str]]]
"""Other services' queues: a list of names, or `{queue: {exchange: [routing keys]}}`."""

IMPORT_FIRST = "Import each handler's module before you create the MemoryBroker, as a worker must."
HEADERS_EXCHANGES = ("amq.headers", "amq.match")
"""The built-in headers exchanges. An app can publish to them, but can't bind them."""


class Topology:
    """What `workers definitions` prints for an app, and other services' queues.

    Raises ConfigError.
    """

    def __init__(self, app: App, others: OtherQueues) -> None:
        other_bindings = _read_bindings(others)
        self._named = list(dict.fromkeys([*app.queues, *other_bindings]))
        self._queues: set[str] = set()
        self._bindings: list[Binding] = []
        self._exchanges: dict[str, str] = dict.fromkeys(HEADERS_EXCHANGES, "headers")
        self._exchanges |= BUILT_IN_EXCHANGES
        self._declare(app)

        for queue, bindings in other_bindings.items():
            self._queues.add(queue)
            self._queues.update(delays.delay_queues(queue))
            self._bindings += bindings
            for binding in bindings:
                self._exchanges.setdefault(binding.exchange, "topic")

    def route(self, publication: Publication) -> list[str]:
        """Return the queues that get a message. Raises PublishError as a publisher would."""
        exchange = publication.exchange
        if exchange and exchange not in self._exchanges:
            reply = f"NOT_FOUND - no exchange '{exchange}' in vhost '/'"
            raise self._add_hint(RefusedError(explain_refusal(reply)))

        size = len(publication.message.body)
        if size > MAX_BODY_BYTES:
            reply = f"message size {size} is larger than configured max size {MAX_BODY_BYTES}"
            raise RefusedError(explain_refusal(f"PRECONDITION_FAILED - {reply}"))

        keys = _read_keys(publication)
        queues = [queue for key in keys for queue in self.find_queues(exchange, key)]
        if publication.mandatory and not queues:
            reason = describe_unroutable(exchange, publication.routing_key)
            raise self._add_hint(UnroutableError(reason))
        return list(dict.fromkeys(queues))

    def find_queues(self, exchange: str, key: str) -> list[str]:
        """Return the queues to which an existing exchange routes a key."""
        if not exchange:
            return [key] if key in self._queues else []

        kind = self._exchanges[exchange]
        bindings = [binding for binding in self._bindings if binding.exchange == exchange]
        return [each.queue for each in bindings if key_matches(kind, each.routing_key, key)]

    def _declare(self, app: App) -> None:
        definitions = app_definitions(app, vhost="/", version=(4, 3))
        self._queues |= {queue["name"] for queue in definitions["queues"]}
        self._exchanges |= {each["name"]: each["type"] for each in definitions["exchanges"]}
        self._bindings += [
            Binding(each["source"], each["routing_key"], each["destination"])
            for each in definitions["bindings"]
        ]

    def _add_hint(self, error: PublishError) -> PublishError:
        error.add_note(
            f"MemoryBroker has the queues {', '.join(self._named)}. publish() takes the body first,"
            " and then the queue. If another service has the queue or the binding, pass"
            ' queues=["NAME"] or queues={"NAME": {"EXCHANGE": ["KEY"]}}.'
        )
        error.add_note(IMPORT_FIRST)
        return error


def _read_bindings(others: OtherQueues) -> dict[str, list[Binding]]:
    """Return the bindings of each queue. Raises ConfigError."""
    expected = 'Pass queues=["NAME"] or queues={"NAME": {"EXCHANGE": ["KEY"]}}.'
    error = ConfigError(f"MemoryBroker can't use queues={others!r}. {expected}")
    if isinstance(others, str):
        raise error
    if not isinstance(others, Mapping):
        return {queue: [] for queue in others}

    bindings: dict[str, list[Binding]] = {}
    for queue, keys_by_exchange in others.items():
        if not isinstance(keys_by_exchange, Mapping):
            raise error

        bindings[queue] = []
        for exchange, keys in keys_by_exchange.items():
            if isinstance(keys, str):
                raise error
            bindings[queue] += [Binding(exchange, key, queue) for key in keys]
    return bindings


def _read_keys(publication: Publication) -> list[str]:
    """Return the routing key, and those in the headers CC and BCC. Raises RefusedError."""
    keys = [publication.routing_key]
    headers = publication.message.properties.headers or {}
    for name in ("CC", "BCC"):
        more = headers.get(name, [])
        if not isinstance(more, list):
            reply = f"PRECONDITION_FAILED - invalid message: {name} is not a list"
            raise RefusedError(explain_refusal(reply))
        keys += [key for key in more if isinstance(key, str)]
    return keys
