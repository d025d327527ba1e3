"""What the chart says of values that it does not render."""

from __future__ import annotations

from typing import Any

import pytest

from chartproof import ValuesError
from tests.chart.support.rendering import Render


def faults(render: Render, *values: Any, **options: Any) -> list[str]:
    """Render values that do not go together; return what is wrong with them, a line each."""
    with pytest.raises(ValuesError) as caught:
        render(*values, **options)
    return [line[2:] for line in str(caught.value).splitlines() if line.startswith("- ")]
