"""Explaining why a selector matches no pod."""

from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from typing import Any

from chartproof.chart.findings import Severity
from chartproof.chart.release import Release
from chartproof.errors import nearest
from chartproof.kubernetes.operators import maker_of
from chartproof.kubernetes.pods import pods
from chartproof.kubernetes.rbac import may_make_pods
from chartproof.paths import fields


@dataclass(frozen=True)
class Miss:
    """Why a selector matches no pod, and how serious that is."""

    reason: str
    severity: Severity


def nearest_miss(release: Release, namespace: str, selector: Mapping[str, Any]) -> Miss:
    """Explain why the closest pod in `namespace` doesn't match a selector.

    This is an error, unless the release or an operator may create the pods at runtime and no label
    looks misspelled. Then it is a note.
    """
    wanted = fields(selector, "matchLabels")
    certainty = Severity.NOTE if may_make_pods(release) else Severity.ERROR
    candidates = [pod for pod in pods(release) if pod.owner.namespace == namespace]
    best = min(candidates, key=lambda pod: len(pod.lacks(wanted)), default=None)
    if not best:
        reason = f"there are no pods in namespace {namespace}"
        return _by_an_operator(release, wanted, wanted) or Miss(reason, certainty)
    who, missed = f"{best.owner.kind}/{best.owner.name}", best.lacks(wanted)
    if not missed:
        return Miss(f"the pods of {who} don't satisfy its matchExpressions", certainty)
    label = missed[0]
    if label in best.labels:
        values = {str(pod.labels[label]) for pod in candidates if label in pod.labels}
        carried, near = f"{label}={best.labels[label]}", nearest(str(wanted[label]), values)
    else:
        carried, near = f"no {label}", nearest(label, best.labels)
    reason = f"it requires {label}={wanted[label]}, but the pods of {who} have {carried}"
    miss = Miss(reason, Severity.ERROR if near and len(missed) == 1 else certainty)
    # A near miss is a typo, even if it starts with a custom resource's name.
    is_misspelt = near and label in best.labels
    return miss if is_misspelt else _by_an_operator(release, wanted, missed) or miss


def _by_an_operator(
    release: Release, wanted: Mapping[str, Any], missed: Iterable[str]
) -> Miss | None:
    """Return a note if an operator may create pods with the missing labels."""
    for label in missed:
        if maker := maker_of(release, str(wanted[label])):
            reason = f"its pods may be created by the operator of {maker.kind} {maker.name}"
            return Miss(reason, Severity.NOTE)
    return None
