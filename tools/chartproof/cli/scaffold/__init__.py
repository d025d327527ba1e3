"""Creates a chart that passes every check.

`templates/project` is copied first, then `web` or `workers`. The placeholders are `chart-name`,
`app-version` and `chartproof-requirement`. Tables, descriptions and snapshots are generated.
"""

from chartproof.cli.scaffold.create import Kind, create

__all__ = ["Kind", "create"]
