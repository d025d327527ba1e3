"""Finding the queues and exchanges that an app's source publishes to."""

import ast

import pytest

from rabbitmq_workers.cli.inspection import Destination, find_destinations


@pytest.mark.parametrize(
    ("statement", "function"),
    [
        ("from rabbitmq_workers import publish", "publish"),
        ("from rabbitmq_workers import publish_many as send", "send"),
        ("from rabbitmq_workers import *", "publish_async"),
        ("from rabbitmq_workers import publishing", "publishing.publish"),
        ("from rabbitmq_workers.publishing import publish", "publish"),
        ("import rabbitmq_workers", "rabbitmq_workers.publish"),
        ("import rabbitmq_workers as workers", "workers.publish"),
        ("import rabbitmq_workers.testing", "rabbitmq_workers.publish"),
        ("import rabbitmq_workers.publishing", "rabbitmq_workers.publishing.publish"),
        ("import rabbitmq_workers.publishing as mq", "mq.publish"),
    ],
)
def test_publish_is_found_however_it_is_imported(statement: str, function: str) -> None:
    tree = ast.parse(f"{statement}\n{function}(body, 'mail')")

    assert list(find_destinations(tree)) == [Destination("queue", "mail", 2)]


@pytest.mark.parametrize(
    "source",
    [
        "from events import publish\npublish(body, 'mail')",
        "from .rabbitmq_workers import publish\npublish(body, 'mail')",
        "import workers\nworkers.publish(body, 'mail')",
        "import rabbitmq_workers\nredis.publish(body, 'mail')",
    ],
)
def test_publish_of_another_library_is_ignored(source: str) -> None:
    assert list(find_destinations(ast.parse(source))) == []
