"""Parent charts that include our chart as a subchart."""

import shutil
from pathlib import Path

import yaml

from chartproof import Chart


def with_aliases(chart: Chart, folder: Path, *aliases: str) -> Chart:
    """Write a parent chart that includes this chart under each alias."""
    shutil.copytree(chart.path, folder / "charts" / chart.name)
    parts = [
        {"name": chart.name, "version": "*-0", "alias": alias, "condition": f"{alias}.enabled"}
        for alias in aliases
    ]
    about = {"apiVersion": "v2", "name": "shop", "version": "1.0.0", "dependencies": parts}
    (folder / "Chart.yaml").write_text(yaml.safe_dump(about))
    return Chart.load(folder)
