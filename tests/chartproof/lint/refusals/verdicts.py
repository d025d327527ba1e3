"""Loads verdicts.yaml: a table of objects, and whether an API server accepts each one."""

import copy
from collections.abc import Iterator
from pathlib import Path
from typing import Any, NamedTuple

from chartproof import Chart, yamlio
from chartproof.paths import dig
from tests.support.inline import write_chart

HERE = Path(__file__).parent
WIDGETS = HERE / "widgets.yaml"
"""The CRD of the table's custom resources."""


class Row(NamedTuple):
    """An object to validate. `body` is a valid object with the fields in `change` replaced."""

    name: str
    change: dict[str, Any]
    body: dict[str, Any]
    is_refused: bool


def _rows() -> Iterator[Row]:
    for group in yamlio.load((HERE / "verdicts.yaml").read_text()):
        for verdict in ("accepted", "refused"):
            for number, change in enumerate(group[verdict], 1):
                name = f"{group['name']}-{verdict}-{number}"
                body = {"metadata": {"name": name}, **copy.deepcopy(group["object"])}
                dig(body, *group["at"]).update(change)
                yield Row(name, change, body, is_refused=verdict == "refused")


ROWS = list(_rows())


def write_table(folder: Path) -> Chart:
    """Write a chart with one template for each row, named after the row."""
    return write_chart(
        folder, {f"templates/{row.name}.yaml": yamlio.dump(row.body) for row in ROWS}
    )
