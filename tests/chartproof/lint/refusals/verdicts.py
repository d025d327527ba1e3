"""The table of objects that an API server accepts or refuses, from verdicts.yaml."""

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
    """An object, and the change that made it from a valid one."""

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
                yield Row(name, change, body, verdict == "refused")


ROWS = list(_rows())


def write_table(folder: Path) -> Chart:
    """Write a chart with one template for each row, named like it."""
    return write_chart(folder, {f"templates/{it.name}.yaml": yamlio.dump(it.body) for it in ROWS})
