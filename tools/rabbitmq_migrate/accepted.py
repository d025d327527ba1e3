"""The arguments, policies and patterns that RabbitMQ imports, by the rules in accepted.yaml.

The chart leaves these to the broker. The converter has no broker to ask, and one invalid entry
aborts the import of the whole file. Each function yields one line per problem.
"""

from __future__ import annotations

import json
import re
from collections.abc import Iterator, Sequence
from importlib.resources import files
from typing import Any

from chartproof import yamlio
from rabbitmq_migrate.export import Entry

_RULES = yamlio.load((files("rabbitmq_migrate") / "accepted.yaml").read_text("utf-8"))
_STANDARD_EXCHANGES = ("direct", "fanout", "topic", "headers")
# These are not in the rules, but the broker accepts them, and clients still send them.
_TOLERATED = (
    ("x-queue-leader-locator", "least-leaders"),
    ("x-queue-leader-locator", "random"),
    ("x-overflow", "reject-publish-dlx"),
)


def queue_errors(queue: Entry) -> Iterator[str]:
    """Check a queue's arguments. RabbitMQ ignores those that no queue type knows."""
    arguments = queue["arguments"]
    kind = arguments["x-queue-type"]
    if kind not in _RULES["arguments"]:
        yield f"its type is {kind}: expected classic, quorum or stream"
        return

    for key, value in arguments.items():
        kinds = [name for name, formats in _RULES["arguments"].items() if key in formats]
        if not kinds or (key, value) in _TOLERATED:
            continue
        if kind in kinds:
            yield from _format_errors(f"arguments.{key}", value, _RULES["arguments"][kind][key])
        else:
            yield f"arguments.{key} is set, but it is for {' and '.join(kinds)} queues"

    if "x-dead-letter-routing-key" in arguments and "x-dead-letter-exchange" not in arguments:
        yield "arguments.x-dead-letter-routing-key needs x-dead-letter-exchange"


def exchange_errors(exchange: Entry, plugins: Sequence[str]) -> Iterator[str]:
    """Check an exchange's type. With unknown plugins, any type may exist."""
    kind = exchange.get("type", "direct")
    known = [*_STANDARD_EXCHANGES, *_RULES["builtIn"], *_RULES["exchanges"]]
    plugin = _RULES["exchanges"].get(kind)

    if plugin and plugin not in plugins:
        yield f"type {kind} needs the plugin {plugin}: add it to broker.plugins"
    elif kind not in known and _are_official(plugins):
        yield f"type is {kind}: expected one of {', '.join(sorted(known))}"
    elif kind == "x-delayed-message" and "x-delayed-type" not in exchange.get("arguments", {}):
        yield "arguments has no x-delayed-type: set it to an exchange type, such as direct"


def policy_errors(policy: Entry, plugins: Sequence[str]) -> Iterator[str]:
    """Check a policy's keys and values. With unknown plugins, any key may exist."""
    definition = policy["definition"]
    formats = dict(_RULES["policies"])
    missing_plugins: dict[str, str] = {}
    for plugin, keys in _RULES["pluginPolicies"].items():
        if any(plugin in name for name in plugins):
            formats |= keys
        else:
            missing_plugins |= dict.fromkeys(keys, f"rabbitmq_{plugin}")

    for key, value in definition.items():
        path = f"definition.{key}"
        if key in formats:
            yield from _format_errors(path, value, formats[key])
        elif key in missing_plugins:
            yield f"{path} needs the plugin {missing_plugins[key]}: add it to broker.plugins"
        elif _are_official(plugins):
            yield f"{path} is not a policy key: use one of {', '.join(sorted(formats))}"

    is_delayed = definition.get("delayed-retry-type") in ("all", "failed", "returned")
    if is_delayed and "delayed-retry-min" not in definition:
        yield "definition.delayed-retry-type needs delayed-retry-min"


def pattern_errors(entry: Entry) -> Iterator[str]:
    """Check the regular expressions of a policy or permission."""
    for key in ("pattern", "configure", "write", "read"):
        pattern = str(entry.get(key, ""))
        # RabbitMQ uses PCRE. Python can't judge its extensions, escapes and POSIX classes.
        if re.search(r"\(\?|\(\*|\[:|\\[^\WdDsSwWbB]", pattern):
            continue
        try:
            re.compile(pattern)
        except re.error as error:
            yield f"{key} is {json.dumps(pattern)}, not a valid regular expression: {error}"


def _format_errors(path: str, value: Any, rule: Any) -> Iterator[str]:
    expected = _find_unmet_expectation(value, rule)
    if expected:
        yield f"{path} is {json.dumps(value)}: expected {expected}"


def _find_unmet_expectation(value: Any, rule: Any) -> str | None:
    """Return what the rule expects, or None if the value fits."""
    if isinstance(rule, list):
        fits = value in rule
        expected = " or ".join(rule)
    elif rule == "text":
        fits = isinstance(value, str)
        expected = "a string"
    elif rule == "boolean":
        fits = isinstance(value, bool)
        expected = "true or false"
    elif rule == "age":
        fits = bool(re.fullmatch(r"\d+[YMDhms]", str(value)))
        expected = "a number followed by Y, M, D, h, m or s, such as 7D"
    else:
        return _find_unmet_bound(value, rule)
    return None if fits else expected


def _find_unmet_bound(value: Any, rule: Any) -> str | None:
    if type(value) is not int:
        return "a whole number, without quotes"
    if rule == "integer":
        return None

    bounds = rule if isinstance(rule, dict) else {}
    least = bounds.get("least", 0)
    if least <= value <= bounds.get("most", value):
        return None
    if "most" in bounds:
        return f"at least {least} and at most {bounds['most']}"
    return f"at least {least}"


def _are_official(plugins: Sequence[str]) -> bool:
    return set(plugins) <= set(_RULES["plugins"])
