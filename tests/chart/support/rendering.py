"""The type of the fixtures that render the chart."""

from collections.abc import Callable

from chartproof import Release

Render = Callable[..., Release]
"""chartproof's `render`, which takes values, or our `render_with`, which takes `--set` strings."""
