"""Input checks, proofs and output of `up` and `status`."""

import io
import subprocess
import sys
from ast import literal_eval
from pathlib import Path

import pytest
from rich.console import Console

from chartproof.chart import Chart
from chartproof.chart.render import render
from chartproof.cli.up import next_commands, show
from devcluster import choose
from devcluster.engine import Image, PodStatus
from devcluster.images import image_values
from devcluster.progress import Progress
from devcluster.proof import Proof, prove
from devcluster.settings import allowed_settings
from devcluster.status import Status, table
from devcluster.up import Outcome, Request, image_references, up
from chartproof.errors import ChartproofError, InputError
from tests.support.inline import write_chart
from tests.devcluster.conftest import printed

CHART = Path(__file__).parents[3] / "chart"


def test_input_is_refused_before_any_engine_is_asked(
    progress: Progress, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(choose, "ENGINES", {})
    with pytest.raises(InputError, match="no such chart"):
        up(Request(Path("no/such/chart")), progress)
    with pytest.raises(ChartproofError, match=r"broker\.replicas"):
        up(Request(CHART, sets=["broker.replicas=two"]), progress)
    assert printed(progress) == ""


@pytest.mark.parametrize("config", ["prove: touch ran", "up: {images: {image: .}}"])
def test_a_chart_runs_code_on_this_machine_only_if_trusted(
    config: str, tmp_path: Path, progress: Progress
) -> None:
    write_chart(tmp_path, {"chartproof.yaml": config})
    with pytest.raises(InputError, match="on your machine; pass --trust"):
        up(Request(tmp_path, engine="none"), progress)
    for trust in (True, False):
        settings = allowed_settings(tmp_path, trust)
        assert bool(settings.prove or settings.images) is trust


def test_a_proof_runs_in_the_charts_folder_and_never_sees_the_users_cluster(tmp_path: Path) -> None:
    release, lines = render(write_chart(tmp_path, {})), list[str]()
    command = "echo busy >&2; echo * $CHARTPROOF_RELEASE $CHARTPROOF_LOGS $KUBECONFIG"
    proof = prove(command, release, Path("/logs"), lines.append)
    assert (proof, lines) == ((True, "Chart.yaml release-name /logs /dev/null"), ["busy"])
    failed = prove("echo why >&2; exit 3", release, Path("/logs"), lines.append)
    assert failed == (False, "'echo why >&2; exit 3': exit code 3\n  why")


def test_the_chart_runs_the_image_that_up_builds_and_never_pulls_it() -> None:
    (path,) = allowed_settings(CHART, None).images
    values = image_values(path, Image("localhost/workers", "1a2b3c", Path("workers.tar")))
    release = render(Chart.load(CHART), values)
    assert "localhost/workers:1a2b3c" in image_references(release)
    assert "imagePullPolicy: Never" in str(release)
    assert values["worker"]["image"].keys() == release.chart.values["worker"]["image"].keys()


def test_the_images_of_a_release_are_those_of_all_its_pods_each_once() -> None:
    values = {"broker": {"image": {"tag": "4"}}, "worker": {"image": {"tag": "1"}}}
    assert image_references(render(Chart.load(CHART), values)) == [
        "docker.io/library/python:3.13-slim",
        "rabbitmq-workers:1",
        "docker.io/library/rabbitmq:4",
    ]


def test_the_end_shows_the_kubeconfig_notes_caveat_and_proof(progress: Progress) -> None:
    outcome = Outcome("\nNotes\n", Proof(True, "proven"), Path("/my cache/config"), "caveat")
    show(outcome, "commands", progress)
    ending = "export KUBECONFIG='/my cache/config'\n\nNotes\n\ncommands\n\ncaveat\n\nproven\n"
    assert printed(progress).endswith(ending)


def test_the_next_commands_need_no_options_for_a_release_where_it_is_expected(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setattr("sys.argv", [".venv/bin/chartproof", "up"])
    assert next_commands(Request(CHART)).splitlines()[1:] == [
        "  .venv/bin/chartproof status",
        "  .venv/bin/chartproof logs",
        "  .venv/bin/chartproof down",
    ]


def test_the_next_commands_find_a_release_that_is_elsewhere() -> None:
    elsewhere = Request(CHART, release="blue", namespace="staging", context="work")
    for line in next_commands(elsewhere).splitlines()[1:]:
        assert line.endswith("--context work --release blue --namespace staging")


def test_a_status_is_good_only_if_every_pod_is_ready() -> None:
    ready = PodStatus("b-0", "broker", ready=True)
    waiting = PodStatus("c-0", "consumer", ready=False, restarts=3, state="CrashLoopBackOff")
    assert Status("demo", [ready]).all_ready
    assert not Status("demo", [ready, waiting]).all_ready
    assert not Status("demo", []).all_ready


def test_the_status_has_a_line_for_each_pod() -> None:
    text = io.StringIO()
    waiting = PodStatus("c-0", "consumer", ready=False, restarts=3, state="CrashLoopBackOff")
    Console(file=text, width=100).print(table([waiting]))
    last = text.getvalue().splitlines()[-1].split()
    assert last == ["consumer", "c-0", "no", "3", "CrashLoopBackOff"]


def test_helm_has_the_name_of_its_command_and_the_environment_of_the_user() -> None:
    program = """
from pathlib import Path
from devcluster.helm import apply_as_helm
apply_as_helm()
print([Path(f"/proc/self/{name}").read_text().split("\\0") for name in ("cmdline", "environ")])
"""
    given = {"HELM_NAMESPACE": "orders", "NO_PROXY": "localhost"}
    said = subprocess.check_output([sys.executable, "-c", program], env=given, text=True)
    arguments, environment = literal_eval(said)
    assert arguments[0] == "chartproof/helm"
    assert {f"{name}={value}" for name, value in given.items()} <= set(environment)
