"""The tutorial is followed to the letter; from step 5 in tests/cluster/test_tutorial.py."""

from __future__ import annotations

import re
import sys
from pathlib import Path

import pytest
import yaml

from chartproof import Chart, render
from tests.docs.commands import shell_lines
from tests.docs.conftest import REPOSITORY
from tests.docs.guide import File, check_page, follow, section, steps
from tests.rabbitmq_workers.cli.dev.test_dev import dev, url  # noqa: F401 - a fixture

PAGE = "".join(
    (REPOSITORY / "docs/workers" / name).read_text("utf-8") for name in ("README.md", "tutorial.md")
)


def files(heading: str) -> dict[str, str]:
    return {it.name: it.text for it in steps(section(PAGE, heading)) if isinstance(it, File)}


FIRST_SHOP = files("2. Write the service")["shop.py"]


@pytest.mark.slow
def test_first_step_installs_a_working_command(venv: Path, tmp_path: Path) -> None:
    (tmp_path / "rabbitmq-workers").symlink_to(REPOSITORY)
    folder = tmp_path / "shop"
    folder.mkdir()
    (folder / venv.name).symlink_to(venv)
    (folder / "shop.py").write_text(FIRST_SHOP)
    lines = list(shell_lines(section(PAGE, "1. Install")))
    assert lines[0] == f"python3 -m venv {venv.name}"
    # One shell, as what one line exports the next ones have.
    script = "; ".join([*lines[1:], "workers values shop:app 2>&1", "which workers"])
    (outcome,) = follow(f"```console\n$ set -e; {script}\n```\n", folder, "", Path(sys.prefix))
    assert outcome.code == 0, outcome.printed
    assert outcome.printed.splitlines()[-1] == str(folder / "venv/bin/workers")


@pytest.mark.needs("broker")
def test_first_module_is_checked_run_and_tested(
    url: str,  # noqa: F811
    tmp_path: Path,
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setenv("MQ_URL", url)
    check_page(section(PAGE, "2. Write the service"), tmp_path)
    publishing, shown, redriving = re.split(
        r"```text\n(.*?)```", section(PAGE, "3. Run it"), flags=re.S
    )
    assert "workers dev shop:app\n" in publishing
    with dev(tmp_path, "--url", url) as terminal:
        terminal.expect("connected")
        check_page(publishing, tmp_path)
        terminal.expect("dead_lettered")
        assert [line for line in shown.splitlines() if line not in terminal.text] == []
        (tmp_path / "shop.py").write_text(FIRST_SHOP.replace("450}", '450, "spoon": 120}'))
        terminal.expect("Reloading(.|\n)*connected")
        check_page(redriving, tmp_path)
        terminal.expect("mailed a receipt for 120 cents")
    check_page(section(PAGE, "4. Test it"), tmp_path)


def test_values_select_the_image_that_it_builds(chart: Chart) -> None:
    (built,) = re.findall(r"^docker build --push --tag (\S+) ", PAGE, re.M)
    values = yaml.safe_load(files("8. Build an image for production")["values-image.yaml"])
    consumer = render(chart, values).get("Deployment", "consumer")
    assert consumer.body["spec"]["template"]["spec"]["containers"][0]["image"] == built
