"""The chart refuses an entry of `policies` that would defeat its protection of a queue."""

import re
from typing import Any

import pytest

from tests.chart.support.refusals import refusals
from tests.chart.support.rendering import Render

TTL = {"message-ttl": 60000}
ROUTE = {"dead-letter-exchange": "test.dead"}
TO_FAILED = {
    "test": {"deadLetter": {"queue": "failed"}},
    "failed": {"deliveryLimit": -1, "deadLetter": {"enabled": False}},
}


def policy(pattern: str, definition: dict[str, Any], priority: int = 1, **more: str) -> Any:
    entry = {"pattern": pattern, "priority": priority, "definition": definition, **more}
    return {"policies": {"mine": entry}}


@pytest.mark.parametrize(
    ("values", "error"),
    [
        (policy(".*", TTL), "the queue test and has no dead-letter-exchange"),
        (policy(r"^(?!amq\.).*", TTL), "the queue test and has no dead-letter-exchange"),
        (policy("^test(?!x)", TTL), "the queue test and has no dead-letter-exchange"),
        (
            policy(".*", TTL, applyTo="classic_queues") | {"queues": {"rest": {"type": "classic"}}},
            "the queue rest and has no dead-letter-exchange",
        ),
        (
            policy("^test$", {"dead-letter-exchange": ""}) | {"queues": TO_FAILED},
            "the queue test and has no dead-letter-routing-key",
        ),
        (
            policy("dead$", {"delivery-limit": 3}),
            "delivery limit for the dead letters in test.dead",
        ),
        (policy("^test", ROUTE | {"delivery-limit": 0}), "dead letters in test.dead"),
        (policy("^failed$", TTL) | {"queues": TO_FAILED}, "dead letters in failed"),
        (policy("dead$", {"max-length": 9}), "limits the queue test.dead without `overflow`"),
        (policy("dead$", {"expires": 9000}), "has `expires` and matches test.dead"),
        (policy("5s$", {"expires": 9000}, 0), "has `expires` and matches test.delay.5s"),
        (policy(".*", {"overflow": "drop-head"}, 0), "drop-head and matches test.delay.5s"),
        (policy("6h$", {"overflow": "drop-head"}, -5), "drop-head and matches test.delay.6h"),
        (
            policy("delay", {"overflow": "drop-head"}, 0, applyTo="quorum_queues")
            | {"queueDefaults": {"type": "classic"}},
            "drop-head and matches test.delay.5s",
        ),
        (
            policy(r"dead\.delay", {"overflow": "drop-head"}, 0)
            | {"consumer": {"queues": ["test", "test.dead"]}},
            "drop-head and matches test.dead.delay.5s",
        ),
    ],
    ids=lambda value: value if isinstance(value, str) else "",
)
def test_policy_that_would_lose_messages_is_refused(
    render: Render, values: Any, error: str
) -> None:
    (refusal,) = refusals(render, values)

    assert refusal.startswith("policies.mine ")
    assert error in refusal


@pytest.mark.parametrize(
    "values",
    [
        policy(".*", TTL, 0),
        policy("^test$", TTL | ROUTE),
        policy("^mails", TTL),
        policy("^(?!test).*", TTL),
        policy(r"^legacy\.(?!x)", TTL),
        policy(r"^(?!.*\.(dead$|delay\.))", ROUTE | {"delivery-limit": 9, "overflow": "drop-head"}),
        policy(".*", TTL, applyTo="exchanges"),
        policy(".*", TTL, vhost="other") | {"vhosts": ["other"]},
        policy("^test$", TTL) | {"queueDefaults": {"deadLetter": {"enabled": False}}},
        policy("^test$", TTL)
        | {"queues": {"test": {"arguments": {"x-dead-letter-exchange": "test.dead"}}}},
        policy("^jobs$", TTL) | {"queues": {"jobs": {"type": "classic", "adopt": False}}},
        policy(".*", {"delivery-limit": 3}, 0),
        policy("dead$", {"delivery-limit": -1}),
        policy("dead$", TTL),
        policy("^failed$", TTL | {"delivery-limit": -1}) | {"queues": TO_FAILED},
        policy("^test$", ROUTE | {"delivery-limit": 9, "overflow": "drop-head"}),
        policy(".*", {"overflow": "reject-publish"}, 0),
        policy(".*", {"overflow": "drop-head"}, 0, applyTo="classic_queues"),
        policy(".*", {"overflow": "drop-head"}, 0) | {"consumer": {"enabled": False}},
    ],
    ids=lambda values: str(values["policies"]["mine"]),
)
def test_policy_that_loses_no_message_is_accepted(render: Render, values: Any) -> None:
    assert render(values).manifests


def test_harmful_policy_is_accepted_where_a_safe_one_outranks_it(render: Render) -> None:
    values = policy(".*", TTL)
    values["policies"]["safe"] = {"pattern": "^test$", "priority": 2, "definition": ROUTE}
    assert render(values).manifests

    values["policies"]["safe"]["priority"] = 1
    assert refusals(render, values)


@pytest.mark.parametrize(
    "pattern",
    [
        r"^test(?!\.)",
        r"^test(?!\.delay)",
        r"^t.*(?!\.dead)",
        r"^(?!amq\.)(?!.*\.dead$).*",
        r"^(?!amq\.)(?!.*\.delay\.).*",
        r"^(?!.*\.(dead|delay\..*)$)",
        r"^(?!test)(a|.*)",
        r"^(?!test)a|dead",
        r"^(x(?!y)|test)",
        r"^(?=legacy)",
        r"^(?=test)",
        r"^test.*(?<!\.dead)$",
        r"(?<=\.)dead",
        r"(?<=_)dead",
        r"(?i)^TEST(?!X)\.DEAD",
    ],
)
def test_pattern_with_a_lookaround_is_refused_only_if_it_matches_the_dead_letter_queue(
    render: Render, pattern: str
) -> None:
    values = policy(pattern, ROUTE | {"delivery-limit": 9})

    if re.search(pattern, "test.dead"):
        assert "dead letters in test.dead" in refusals(render, values)[0]
    else:
        assert render(values).manifests
