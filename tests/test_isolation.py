"""The tests pass however the project was fetched, and whatever the caller's shell has set."""

import os
import shlex
import shutil
import socket
import subprocess
import sys
from contextlib import ExitStack, suppress
from pathlib import Path

import pytest

from devcluster.host.cache import cache_dir
from tests.support.clones import clone_project

SAMPLE = (
    "tests/test_bad_input.py",
    "tests/rabbitmq_workers/cli/dev/test_dev.py::"
    "test_dev_ignores_an_exported_broker_starts_its_own_and_removes_it_on_ctrl_c",
    "tests/devcluster/test_docker.py::test_stop_deletes_our_cluster_only",
    "tests/devcluster/test_programs.py::"
    "test_ctrl_c_in_a_stalled_download_exits_at_once_with_one_line",
    "tests/docs/test_make.py::test_make_up_passes_args_to_devcluster",
    "tests/docs/test_readme.py::test_pip_installs_both_commands_from_a_clone",
    "tests/cluster/test_node_network.py",
)
"""A sample of tests that depend on variables, signals, ports, git, paths or the cluster cache."""


@pytest.mark.slow
@pytest.mark.needs("broker", "node-engine")
@pytest.mark.extended
def test_background_run_in_a_private_source_archive_passes_and_spares_the_users_cluster(
    tmp_path: Path,
) -> None:
    project = clone_project(tmp_path / "my project")
    shutil.rmtree(project / ".git")
    project.chmod(0o700)
    (tmp_path / "my venv").symlink_to(sys.prefix)
    (tmp_path / "gitconfig").write_text("[commit]\ngpgsign = true\n")
    cluster = cache_dir() / "clusters" / f"mine-{os.getpid()}"
    exported = {
        "DEVCLUSTER_NAME": cluster.name,
        "FORCE_COLOR": "1",
        "GIT_CONFIG_GLOBAL": str(tmp_path / "gitconfig"),
        "KUBECONFIG": str(tmp_path / "production"),
        "MQ_PASSWORD": "production",
        "MQ_URL": "amqp://production@127.0.0.1:5672",
        "TEST_CLUSTER": f"tests-{os.getpid()}",
    }
    command = shlex.join([str(tmp_path / "my venv/bin/python"), "-m", "pytest", *SAMPLE])

    with ExitStack() as stack:
        with suppress(OSError):  # The port may be in use already, which is just as good.
            stack.enter_context(socket.create_server(("127.0.0.1", 5672)))
        (cluster / "node").mkdir(parents=True)
        stack.callback(shutil.rmtree, cluster)
        done = subprocess.run(
            ["sh", "-c", f"{command} & wait $!"],
            cwd=project,
            env=os.environ | exported,
            umask=0o077,
            start_new_session=True,
            capture_output=True,
            text=True,
        )
        assert (cluster / "node").exists()

    assert done.returncode == 0, done.stdout + done.stderr
