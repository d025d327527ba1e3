"""Reads the errors with which the chart refuses invalid values."""

from typing import Any

import pytest

from chartproof import ValuesError
from tests.chart.support.rendering import Render


def refusals(render: Render, *values: Any, **options: Any) -> list[str]:
    """Render values that the chart must refuse, and return its error messages."""
    with pytest.raises(ValuesError) as caught:
        render(*values, **options)
    return [line[2:] for line in str(caught.value).splitlines() if line.startswith("- ")]
