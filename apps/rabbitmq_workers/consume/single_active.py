"""The consumer of a queue with a single active consumer, whose order it must keep."""

from rabbitmq_workers.amqp.session import Session
from rabbitmq_workers.consume.consumer import FREE_NACKS_SINCE, Consumer, may_be_poison
from rabbitmq_workers.consume.delivery import Delivery


class SingleActiveConsumer(Consumer):
    """Keeps one subscription, with its whole prefetch, until its connection closes.

    After a cancel the broker would activate another worker at once, and its messages would overtake
    those that this worker still holds.
    """

    def begin(self, session: Session) -> None:
        """Subscribe, and keep pika from cancelling the subscription when the session closes."""
        session.closes_abruptly = True
        self._unwanted: list[Delivery] = []
        """Messages to give back by closing the connection. A nack would redeliver them here."""
        super().begin(session)

    def _subscribe(self, session: Session) -> None:
        self._subscription.start(session, self._options["prefetch"])

    @property
    def _is_held_up(self) -> bool:
        return self.scheduler.lacks_copies  # A retry that keeps its place is what the user chose.

    def _isolate(self, delivery: Delivery) -> None:
        self._accept(delivery)  # Isolating it would need a cancel, which gives up the order.

    def _dispatch(self) -> None:
        if not self._splits:  # Later messages would overtake the rest of a failed batch.
            super()._dispatch()

    def _requeue(self, deliveries: list[Delivery]) -> None:
        if self._subscription.is_active:
            self._unwanted += deliveries
        else:
            super()._requeue(deliveries)

    def _close(self, session: Session) -> None:
        """Close the connection, which requeues messages in order but counts a failed delivery.

        If a message is near the delivery limit, cancel and nack first. That may reorder messages,
        but keeps the broker from dead-lettering that message.
        """
        is_near_limit = any(may_be_poison(delivery.as_received()) for delivery in self._unwanted)
        if not is_near_limit or session.version < FREE_NACKS_SINCE:
            session.close()
            return

        self._subscription.cancel(session)
        self._acks.requeue(sorted(self._unwanted, key=lambda delivery: delivery.tag))
        self._unwanted.clear()
