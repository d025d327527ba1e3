"""Input checks and output of `up` and `status`, without a cluster."""

import io
import json
from functools import partial
from pathlib import Path
from typing import Any
from unittest.mock import Mock

import pytest
from rich.console import Console

from chartproof import Chart, load_values
from chartproof.chart.rendering.render import render
from chartproof.errors import ChartproofError, InputError
from devcluster import CHART
from devcluster.engine import Image, PodStatus
from devcluster.engines import choose
from devcluster.engines.images import image_references, image_values
from devcluster.progress import Progress
from devcluster.release import messages
from devcluster.release.ledger import Ledger
from devcluster.release.logs import Line
from devcluster.release.messages import check_messages
from devcluster.status import Status, table
from devcluster.up import Request, down_command, up
from tests.devcluster.conftest import printed
from tests.support.default_images import default_image


def test_bad_input_is_refused_before_any_engine_is_asked(
    progress: Progress, monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    monkeypatch.setattr(choose, "ENGINES", {})
    with pytest.raises(InputError, match="expected a folder with a Dockerfile"):
        up(Request(build=tmp_path), progress)
    with pytest.raises(ChartproofError, match=r"broker\.replicas"):
        up(Request(sets=["broker.replicas=two"]), progress)
    monkeypatch.setenv("KUBERNETES_VERSION", "1.29")
    with pytest.raises(InputError, match=r"KUBERNETES_VERSION: found '1\.29', expected three"):
        up(Request(), progress)
    assert printed(progress) == ""


@pytest.mark.parametrize("worker", ["workerDefaults", "consumer", "workers.mail"])
def test_up_with_framework_none_is_refused_with_the_page_to_follow(
    progress: Progress, worker: str
) -> None:
    with pytest.raises(InputError, match=rf"^{worker}\.framework is none.*own-images\.md"):
        up(Request(sets=[f"{worker}.framework=none"]), progress)


def test_the_chart_runs_the_image_that_up_builds_and_never_pulls_it() -> None:
    values = image_values(Image("localhost/workers", "1a2b3c", Path("workers.tar")))
    release = render(Chart.load(CHART), values)
    assert "localhost/workers:1a2b3c" in image_references(release)
    assert "imagePullPolicy: Never" in str(release)

    defaults = load_values([CHART / "values.yaml"])  # Unlike `Chart.values`, this keeps nulls.
    assert values["workerDefaults"]["image"].keys() == defaults["workerDefaults"]["image"].keys()


def test_the_images_of_a_release_are_those_of_all_its_pods_each_once() -> None:
    values = {"broker": {"image": {"tag": "4"}}, "workerDefaults": {"image": {"tag": "1"}}}
    assert image_references(render(Chart.load(CHART), values)) == [
        default_image("python"),
        "rabbitmq-workers:1",
        "docker.io/library/rabbitmq:4",
    ]


@pytest.fixture
def ledger(monkeypatch: pytest.MonkeyPatch) -> Ledger:
    """Provide an empty ledger, and turn off the waits for messages."""
    monkeypatch.setattr(messages, "FIRST_MESSAGE_SECONDS", 0)
    ledger = Ledger()
    monkeypatch.setattr(ledger, "settle", partial(ledger.settle, timeout_s=0))
    return ledger


@pytest.mark.parametrize(
    ("values", "reason"),
    [
        ({"producer": {"enabled": False}}, "has no producer"),
        ({"producer": {"replicas": 0}}, "has no producer"),
        ({"consumer": {"enabled": False}}, "has no consumer"),
        ({"producer": {"kind": "CronJob", "source": "orders:read"}}, "Job published nothing new"),
    ],
)
def test_release_without_traffic_passes_and_says_that_nothing_was_checked(
    chart: Chart, ledger: Ledger, progress: Progress, values: dict[str, Any], reason: str
) -> None:
    result = check_messages(render(chart, values), ledger, progress)
    assert result.endswith(f"{reason}, so no messages were checked.")


@pytest.mark.parametrize(("through", "error"), [(0, "no message was confirmed"), (3, "3 never")])
def test_silent_producer_or_lost_message_fails_the_step(
    chart: Chart, ledger: Ledger, progress: Progress, through: int, error: str
) -> None:
    entry = {"event": "confirmed", "instance": "a", "through": through}
    ledger.record(Line("pod/producer", json.dumps(entry), whole=True))
    with pytest.raises(ChartproofError, match=error):
        check_messages(render(chart, {}), ledger, progress)
    assert printed(progress).startswith("✗ watch the messages")


@pytest.mark.parametrize(("rate", "expected"), [(100, "1,000"), (20, "300"), (2, "60")])
def test_watch_ends_at_300_messages_but_lasts_10_to_30_seconds(
    chart: Chart, progress: Progress, monkeypatch: pytest.MonkeyPatch, rate: int, expected: str
) -> None:
    monkeypatch.setattr(messages, "time", Mock())
    ledger = Ledger()

    def publish_for_a_second() -> None:
        first, last = ledger.confirmed() + 1, ledger.confirmed() + rate
        confirmed = {"event": "confirmed", "instance": "a", "through": last}
        handled = {"event": "handled", "ranges": {"a": [[first, last]]}}
        ledger.record(Line("pod/producer", json.dumps(confirmed), whole=True))
        ledger.record(Line("pod/consumer", json.dumps(handled), whole=True))

    result = check_messages(render(chart, {}), ledger, progress, publish_for_a_second)

    assert result.startswith(f"Messages: {expected} confirmed")


def test_down_command_has_only_the_options_that_differ_from_the_defaults(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.delenv("DEVCLUSTER_NAME", raising=False)
    monkeypatch.delenv("DEVCLUSTER_CACHE", raising=False)
    assert down_command(Request()) == "make down"
    monkeypatch.setenv("DEVCLUSTER_NAME", "second")
    assert down_command(Request(release="blue", namespace="shop", context="work")) == (
        "make down DEVCLUSTER_NAME=second ARGS='--context work --release blue --namespace shop'"
    )
    assert down_command(Request(release="blue")) == "make down DEVCLUSTER_NAME=second"


def test_a_status_is_good_only_if_every_pod_is_ready() -> None:
    ready = PodStatus("b-0", "broker", ready=True)
    waiting = PodStatus("c-0", "consumer", ready=False, restarts=3, state="CrashLoopBackOff")
    assert Status("demo", [ready]).all_ready
    assert not Status("demo", [ready, waiting]).all_ready
    assert not Status("demo", []).all_ready
    assert Status("demo", [ready, PodStatus("p-0", "producer", False, state="Succeeded")]).all_ready


def test_the_status_has_a_line_for_each_pod() -> None:
    text = io.StringIO()
    waiting = PodStatus("c-0", "consumer", ready=False, restarts=3, state="CrashLoopBackOff")
    Console(file=text, width=100).print(table([waiting]))
    last = text.getvalue().splitlines()[-1].split()
    assert last == ["c-0", "no", "3", "CrashLoopBackOff"]
