"""The tutorial's Dockerfile fails only for the workers' own requirements."""

import os
import re
import subprocess
import sys
from pathlib import Path

import pytest

from tests.support.tutorial import PAGE


@pytest.mark.slow
@pytest.mark.parametrize(
    ("package", "version", "code"), [("typing_extensions", "4.15.0", 0), ("pika", "1.3.2", 1)]
)
def test_check_fails_only_for_a_version_that_the_workers_do_not_allow(
    tmp_path: Path, package: str, version: str, code: int
) -> None:
    record = tmp_path / f"{package}-{version}.dist-info"
    record.mkdir()
    (record / "METADATA").write_text(f"Name: {package}\nVersion: {version}\n")
    [check] = re.findall(r"^RUN (.*pip check.*)", PAGE, re.M)
    variables = {"PATH": f"{Path(sys.executable).parent}:{os.defpath}", "PYTHONPATH": str(tmp_path)}

    done = subprocess.run(["sh", "-c", check], env=variables, capture_output=True, check=False)

    assert done.returncode == code, done
