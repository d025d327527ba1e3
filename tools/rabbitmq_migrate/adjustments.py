"""Changes that depend on several values, which a table of names can't express."""

from __future__ import annotations

import math
from contextlib import suppress
from typing import Any

from rabbitmq_migrate.draft import Draft
from rabbitmq_migrate.forms import parse_size

RELAXED_CHECKS = "quorum_queue.property_equivalence.relaxed_checks_on_redeclaration"
_ADMINISTRATOR = "chart-admin"


def adjust(draft: Draft, defaults: dict[str, Any]) -> None:
    """Make renamed values fit together. `defaults` are the chart's values under `broker`."""
    _keep_login(draft, defaults["auth"])
    _drop_unused(draft)
    # The chart reports malformed values better than we could.
    with suppress(AttributeError, ValueError, TypeError):
        _make_replicas_odd(draft)
        _fit_resources(draft, defaults)
        _fit_volume(draft, defaults)

    lines = draft.get("broker.extraConfig") or []
    if not any(line.startswith(RELAXED_CHECKS) for line in lines):
        # Clients still declare converted queues as classic ones.
        lines.append(f"{RELAXED_CHECKS} = true")
    draft.set("broker.extraConfig", "\n".join(lines) + "\n")

    # The demo workers would publish to the migrated broker.
    draft.set("producer.enabled", False)
    draft.set("consumer.enabled", False)


def _keep_login(draft: Draft, defaults: dict[str, Any]) -> None:
    """Keep the old password working: the chart overwrites imported users named like its own."""
    username = draft.get("broker.auth.username")
    if username == "guest":
        draft.set("broker.extraConfig", ["loopback_users.guest = false"])
        draft.caveats.append("guest can log in from other hosts; see broker.extraConfig")

    if draft.get("broker.auth.existingSecret"):
        for key in ("password", "erlangCookie"):
            draft.drop(f"broker.auth.{key}", "set a credential; broker.auth.existingSecret has it")
        # The old Secret has one login, so the workers use it too.
        keys = defaults["secretKeys"] | (draft.get("broker.auth.secretKeys") or {})
        for key in ("username", "workerUsername"):
            draft.set(f"broker.auth.{key}", username or _ADMINISTRATOR)
        draft.set("broker.auth.secretKeys.workerUsername", keys["username"])
        draft.set("broker.auth.secretKeys.workerPassword", keys["password"])
        return

    draft.drop("broker.auth.secretKeys", "named a Secret's key; needs broker.auth.existingSecret")
    if not (username and draft.get("broker.auth.password")):
        why = "the old login isn't in this file, and comes with the definitions"
        draft.change("broker.auth.username", _ADMINISTRATOR, why)
    if username == defaults["workerUsername"]:
        draft.set("broker.auth.workerUsername", "chart-worker")


def _drop_unused(draft: Draft) -> None:
    service = draft.get("broker.service.type") or "ClusterIP"
    unused = "had no effect on this type of Service; see broker.service.type"
    if service == "ClusterIP":
        draft.drop("broker.service.externalTrafficPolicy", unused)
    if service != "LoadBalancer":
        draft.drop("broker.service.loadBalancerClass", unused)
        draft.drop("broker.service.loadBalancerSourceRanges", unused)

    if draft.get("broker.serviceAccount.create") is not False:
        why = "named an account that the old release owns; this chart creates its own"
        draft.drop("broker.serviceAccount.name", why)


def _make_replicas_odd(draft: Draft) -> None:
    replicas = draft.get("broker.replicas")
    if replicas is not None and replicas % 2 == 0:
        draft.change("broker.replicas", replicas + 1, "a quorum needs an odd number of brokers")


def _fit_resources(draft: Draft, defaults: dict[str, Any]) -> None:
    """Keep requests within limits once Helm merges in our defaults."""
    for resource in ("cpu", "memory"):
        limit = draft.get(f"broker.resources.limits.{resource}")
        if limit and not draft.get(f"broker.resources.requests.{resource}"):
            draft.set(f"broker.resources.requests.{resource}", limit)  # as Kubernetes did

    if not draft.get("broker.resources.limits.memory"):
        request = draft.get("broker.resources.requests.memory") or 0
        limit = max(defaults["resources"]["limits"]["memory"], request, key=parse_size)
        draft.change("broker.resources.limits.memory", limit, "the file sets no memory limit")


def _fit_volume(draft: Draft, defaults: dict[str, Any]) -> None:
    volume = draft.get("broker.persistence.size")
    space = parse_size(defaults["persistence"]["size"] if volume is None else volume)
    if space == 0:
        draft.drop("broker.persistence.size", "meant no volume; see broker.persistence.enabled")
        draft.set("broker.persistence.enabled", False)

    watermark = draft.get("broker.memoryWatermark") or defaults["memoryWatermark"]
    if watermark.endswith("%"):
        memory = parse_size(draft.get("broker.resources.limits.memory"))
        watermark = memory * int(watermark[:-1]) / 100
    needed = 1.5 * min(parse_size(watermark), parse_size("2Gi"))
    if space < needed and draft.get("broker.persistence.enabled") is not False:
        why = "the volume must hold 1.5 times the free disk limit"
        gibibytes = math.ceil(needed / parse_size("1Gi"))
        draft.change("broker.persistence.size", f"{gibibytes}Gi", why)
