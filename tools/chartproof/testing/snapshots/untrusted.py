"""The pytest hooks that `chartproof test` adds, because the chart may be untrusted."""

from os.path import normpath
from pathlib import Path

import pytest

from chartproof.testing.snapshots import settings


def pytest_configure(config: pytest.Config) -> None:
    """Refuse an ini file that puts the snapshots elsewhere: an update deletes files there."""
    if any(it.startswith(f"{settings.SNAPSHOTS}=") for it in config.getoption("override_ini")):
        return
    for chart in settings.charts(config):
        folder = Path(normpath(settings.snapshots(config, chart)))
        if not folder.is_relative_to(config.rootpath):
            raise pytest.UsageError(
                f"{config.inipath}: {settings.SNAPSHOTS}: expected a folder in {config.rootpath},"
                f" found {folder}; to use it, pass --snapshots"
            )


def pytest_collect_directory(path: Path, parent: pytest.Collector) -> pytest.Dir:
    """Collect no folder as a package, whose __init__.py pytest would import."""
    return pytest.Dir.from_parent(parent, path=path)
