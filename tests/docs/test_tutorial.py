"""The tutorial works as written. tests/cluster/test_tutorial.py covers step 5 and later."""

import re
import sys
from contextlib import closing
from pathlib import Path

import pytest
import yaml

from chartproof import Chart, render
from tests.support.dev_terminal import dev
from tests.support.guide import check_page, section
from tests.support.shell import Shell
from tests.support.tutorial import FIRST_SHOP, PAGE, files


@pytest.mark.slow
@pytest.mark.needs("broker")
def test_first_module_is_run_and_tested(tmp_path: Path) -> None:
    (tmp_path / "venv").symlink_to(sys.prefix)  # Skip step 1, which the cluster test runs.
    check_page(section(PAGE, "2. Write the service"), tmp_path)
    publishing, shown, redriving = re.split(
        r"```text\n(.*?)```", section(PAGE, "3. Run it"), flags=re.S
    )
    assert "workers dev shop:app\n" in publishing
    with dev(tmp_path) as terminal, closing(Shell(tmp_path)) as second:
        second.run(terminal.expect(r"export MQ_URL=\S+")[0])
        terminal.expect("connected")
        second.run_page(publishing)
        terminal.expect("dead_lettered")
        assert [line for line in shown.splitlines() if line not in terminal.text] == []
        assert "retry=1 of 10" in terminal.text
        assert "nowhere to go" not in terminal.text
        (tmp_path / "shop.py").write_text(FIRST_SHOP.replace("450}", '450, "spoon": 120}'))
        terminal.expect("Reloading(.|\n)*connected")
        second.run_page(redriving)
        terminal.expect("mailed a receipt for 120 cents")
    check_page(section(PAGE, "4. Test it"), tmp_path)


def test_values_select_the_image_that_it_builds(chart: Chart) -> None:
    (built,) = re.findall(r"^docker build .*--tag (\S+) \.\ndocker push \1$", PAGE, re.M)
    values = yaml.safe_load(files("8. Build an image for production")["values-image.yaml"])
    consumer = render(chart, values).get("Deployment", "consumer")
    assert consumer.body["spec"]["template"]["spec"]["containers"][0]["image"] == built
