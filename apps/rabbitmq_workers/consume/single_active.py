"""The consumer of a queue with a single active consumer, whose order it must keep."""

from __future__ import annotations

from rabbitmq_workers.amqp.session import Session
from rabbitmq_workers.consume.consumer import FREE_NACKS_SINCE, Consumer, is_suspect
from rabbitmq_workers.consume.delivery import Delivery


class SingleActiveConsumer(Consumer):
    """Keeps one subscription, with its whole prefetch, until its connection closes.

    A cancel would activate the next worker at once, which would overtake what is held here.
    """

    keeps_order = True

    def begin(self, session: Session) -> None:
        """Also keep pika from cancelling before it closes."""
        session.closes_abruptly = True
        self._unwanted: list[Delivery] = []
        """What a drain gives back by closing the connection. After a nack it would return here."""
        super().begin(session)

    def _subscribe(self, session: Session) -> None:
        self._subscription.start(session, self._options["prefetch"])

    def _isolate(self, suspect: Delivery) -> None:
        self._accept(suspect)  # Only a cancel could stop the others.

    def _dispatch(self) -> None:
        if not self._splits:  # Later messages would overtake the rest of a failed batch.
            super()._dispatch()

    def _requeue(self, deliveries: list[Delivery]) -> None:
        if self._subscription.is_active:
            self._unwanted += deliveries
        else:
            self._acks.requeue(deliveries)

    def _give_back_running(self, deliveries: list[Delivery]) -> None:
        self._requeue(deliveries)

    def _close(self, session: Session) -> None:
        """Closing keeps the order, but counts as a failed delivery.

        Near the delivery limit, cancel and nack first: to be overtaken is better than to be dead.
        """
        is_near_limit = any(is_suspect(delivery.as_received()) for delivery in self._unwanted)
        if not is_near_limit or session.version < FREE_NACKS_SINCE:
            session.close()
            return

        self._subscription.cancel(session)
        self._acks.requeue(sorted(self._unwanted, key=lambda delivery: delivery.tag))
        self._unwanted.clear()
