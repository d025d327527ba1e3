"""Creates a chart that passes every check.

`templates/project` is copied with its placeholders filled in: `chart-name`, `app-version` and
`chartproof-requirement`. Tables, descriptions and snapshots are generated.
"""

from chartproof.cli.scaffold.create import create

__all__ = ["create"]
