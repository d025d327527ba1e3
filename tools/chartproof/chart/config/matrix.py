"""Expanding a case's matrix into all its combinations."""

import re
from collections.abc import Iterator
from dataclasses import replace
from itertools import product

from chartproof.chart.config.cases import Case
from chartproof.chart.config.node import Node
from chartproof.chart.config.settings import SETTINGS

_AXES = tuple(name for name in SETTINGS if name != "masks")
_LABEL = re.compile(r"[A-Za-z0-9][A-Za-z0-9._-]*")
_UPGRADE_LABELS = {False: "install", True: "upgrade"}


def expand(case: Case, matrix: Node | None) -> Iterator[Case]:
    """Yield the case, or one for each combination, named `<case>-<label>-<label>`.

    An axis is a list of settings, or a mapping of labels to settings. Raises InputError.
    """
    if matrix is None:
        yield case
        return

    axes = matrix.fields(_AXES)
    for combination in product(*(list(_choices(axis)) for axis in axes.values())):
        variant = case
        for name, (label, setting) in zip(axes, combination, strict=True):
            variant = replace(SETTINGS[name](variant, setting), name=f"{variant.name}-{label}")
        yield variant


def _choices(axis: Node) -> Iterator[tuple[str, Node]]:
    """Yield (label, setting) for each choice on an axis."""
    if isinstance(axis.value, dict):
        choices = list(axis.entries().items())
    else:
        choices = [(_label(item), item) for item in axis.items()]

    for label, setting in choices:
        if not _LABEL.fullmatch(label):
            problem = (
                f"{label!r} is not a valid folder name; label it: {{label: {setting.value!r}}}"
            )
            raise setting.error(problem)
        yield label, setting
    if not choices:
        raise axis.error("an axis needs at least one choice")


def _label(setting: Node) -> str:
    """Derive a label from a choice. For a values file, `ci/ha-values.yaml` gives `ha`."""
    if isinstance(setting.value, bool):
        return _UPGRADE_LABELS[setting.value]
    name = str(setting.value).rpartition("/")[2]
    return re.sub(r"(-values)?\.ya?ml$", "", name)
