"""The entry point of `workers`."""

import subprocess
import sys

REPORTS_COLLECTOR = """
import gc, _workers_launcher, rabbitmq_workers.cli.main
rabbitmq_workers.cli.main.main = lambda: print(gc.isenabled())
_workers_launcher.main()
"""


def test_garbage_collector_is_on_again_when_a_command_runs() -> None:
    assert subprocess.check_output([sys.executable, "-c", REPORTS_COLLECTOR], text=True) == "True\n"
