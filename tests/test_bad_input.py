"""Bad input gets one clear message and an exit code; no traceback reaches a user."""

import os
from pathlib import Path

import pytest

from tests.support.bad_input import (
    assert_up_without_root_is_refused,
    refused,
    run,
)
from tests.support.inline import write_chart


def test_an_error_in_a_template_leads_with_its_file_and_line(tmp_path: Path) -> None:
    write_chart(tmp_path, {"templates/broken.yaml": "a: b\nc: {{ .Values.no.such.key }}\n"})
    done = run("chartproof", "render", tmp_path)
    assert done.returncode == 1
    assert done.stderr.startswith(f"{tmp_path}/templates/broken.yaml:2:13: nil pointer")
    assert "values at no: not set, and the template reads no.such.key" in done.stderr


def test_a_url_without_a_password_is_refused_by_the_workers() -> None:
    environment = {**os.environ, "MQ_URL": "amqp://workers@broker:5672/", "MQ_QUEUE": "test"}
    output = refused("workers", "produce", env=environment)
    assert output.count("\n") == 0
    assert "MQ_URL" in output
    assert "password" in output


@pytest.mark.needs("namespaces")
def test_up_that_needs_a_cluster_without_root_or_an_engine_says_what_would_help() -> None:
    assert_up_without_root_is_refused(os.environ["DEVCLUSTER_NAME"])
