"""The hook that checks the code in the values before an install or upgrade."""

import subprocess
import sys
import sysconfig
from pathlib import Path
from subprocess import CompletedProcess
from typing import Any

import pytest

from chartproof import Release, RenderOptions
from chartproof.chart.rendering.manifest import Manifest
from tests.chart.support.pods import violations
from tests.chart.support.rendering import Render
from tests.chart.support.workers import pod

CODE = {"code": {"files": {"orders.py": "def handle(message): ...\n"}}}


def hooks(release: Release, kind: str) -> list[Manifest]:
    return [each for each in release.of_kind(kind) if "code-check" in each.template]


def run_hook(release: Release, folder: Path) -> CompletedProcess[str]:
    """Run the Job's command over the files of its Secret."""
    (job,), (code,) = hooks(release, "Job"), hooks(release, "Secret")
    spec = job.body["spec"]["template"]["spec"]
    (volume,) = spec["volumes"]
    assert volume["secret"]["secretName"] == code.name
    # Lay out the files with symlinks, as the kubelet does in a Secret's volume.
    (folder / "..now").mkdir()
    (folder / "..data").symlink_to("..now")
    for item in volume["secret"]["items"]:
        file = folder / "..data" / item["path"]
        file.parent.mkdir(exist_ok=True)
        file.write_text(code.body["stringData"][item["key"]])
    for top in (folder / "..data").iterdir():
        (folder / top.name).symlink_to(top)
    _, *arguments = spec["containers"][0]["command"]
    command = [sys.executable, *arguments[:-1], folder]
    return subprocess.run(command, capture_output=True, text=True, check=False)


@pytest.mark.parametrize(("text", "code"), [("import absent\n", 0), ("import os\nreturn\n", 1)])
def test_code_files_get_one_syntax_check_for_all_workers(
    render: Render, tmp_path: Path, text: str, code: int
) -> None:
    files = {"shop/models.py": text, "notes.txt": "not Python"}
    done = run_hook(render({"workerDefaults": {"code": {"files": files}}}), tmp_path)
    assert done.returncode == code
    assert done.stderr.startswith("shop/models.py:2: SyntaxError") == bool(code)
    assert (f"for Python {sysconfig.get_python_version()}," in done.stderr) == bool(code)


def test_null_byte_is_reported_as_a_syntax_error(render: Render, tmp_path: Path) -> None:
    done = run_hook(render({"workerDefaults": {"code": {"files": {"shop.py": "\0"}}}}), tmp_path)
    assert done.stderr.startswith("shop.py:1: SyntaxError")


@pytest.mark.parametrize(
    "values",
    [
        {},
        {"workerDefaults": {"code": {"files": {"requirements.txt": "pika"}}}},
        {"workerDefaults": CODE | {"checkCode": False}},
        {"workerDefaults": CODE | {"enabled": False}},
    ],
    ids=["no code", "no Python", "turned off", "no worker"],
)
def test_hook_is_left_out_if_there_is_nothing_to_check(
    render: Render, values: dict[str, Any]
) -> None:
    assert not hooks(render(values), "Job") + hooks(render(values), "Secret")


def test_hook_runs_in_the_workers_image_and_needs_nothing_of_the_release(render: Render) -> None:
    own = {
        "image": {"repository": "shop", "tag": "1"},
        "nodeSelector": {"kubernetes.io/arch": "arm64"},
        "env": {"TOKEN": {"secretKeyRef": {"name": "later", "key": "token"}}},
        "affinity": {"podAffinity": {}},
        "priorityClassName": "later",
    }
    release = render({"workerDefaults": CODE | own})
    (job,) = hooks(release, "Job")
    assert job.hook_events == ["pre-install", "pre-upgrade"]
    spec = job.body["spec"]["template"]["spec"]
    assert spec["containers"][0]["image"] == pod(release, "consumer")["containers"][0]["image"]
    assert (spec["serviceAccountName"], spec["nodeSelector"]) == ("default", own["nodeSelector"])
    assert "later" not in str(spec)
    assert "affinity" not in spec
    assert not list(violations(spec))


def test_hook_name_changes_with_the_code_and_fits_a_label(render: Render) -> None:
    names = set()
    for code in ("def handle(a): ...", "def handle(b): ..."):
        values = {"workerDefaults": {"code": {"files": {"orders.py": code}}}}
        release = render(values, options=RenderOptions(release="a" * 53))
        names |= {job.name for job in hooks(release, "Job")}
    assert len(names) == 2
    assert max(map(len, names)) <= 63
