"""`chartproof diff` blocks the changes to queues and exchanges that the guard refuses."""

from pathlib import Path

import pytest
import yaml

from chartproof import render
from chartproof.chart.helm.archive import pack_files
from chartproof.diff.cases.upgrade import compare_installs
from chartproof.diff.checks.declared_immutable import ANNOTATION, find_declared_changes
from tests.admin.test_fixed_settings import CLASSIC, NO_DELAY, SINGLE, Guard, expiring, jobs
from tests.support.command_line import runner
from tests.support.files import write


def events(**entry):
    return {"exchanges": {"events": entry}}


def delayed(**more):
    arguments = {f"x-delayed-retry-{name}": value for name, value in more.items()}
    return jobs({"arguments": {"x-delayed-retry-min": 1000, **arguments}})


def refused_fields(chart, before, after):
    upgrade = compare_installs(render(chart, before), render(chart, after))
    return {change.field.partition("].")[2] for change in find_declared_changes(upgrade)}


@pytest.mark.needs("rabbitmq-4.3")
@pytest.mark.parametrize(
    ("before", "changes"),
    [
        (
            jobs({}) | events(),
            [
                (jobs(CLASSIC), "queues[jobs].type"),
                (jobs(SINGLE), "queues[jobs].arguments.x-single-active-consumer"),
                (events(type="topic"), "exchanges[events].type"),
                (
                    events(arguments={"alternate-exchange": "amq.fanout"}),
                    "exchanges[events].arguments.alternate-exchange",
                ),
                (events(type="direct", vhost="/", arguments={}), None),
                (events(type=None, arguments=None), None),
                (jobs({"maxLength": 5, "type": "quorum", "arguments": {}}), None),
                (jobs(NO_DELAY), None),
                (jobs(CLASSIC | {"adopt": False}), None),
                (jobs(CLASSIC | {"vhost": "other"}) | {"vhosts": ["other"]}, None),
                ({"queues": {"other": CLASSIC}}, None),
            ],
        ),
        (
            expiring(5000),
            [
                (expiring(9000), "queues[jobs].arguments.x-message-ttl"),
                (jobs({}), "queues[jobs].arguments.x-message-ttl"),
            ],
        ),
        (
            delayed(type="all"),
            [
                (delayed(type="failed"), "queues[jobs].arguments.x-delayed-retry-type"),
                (delayed(type="all", min=2000), "queues[jobs].arguments.x-delayed-retry-min"),
            ],
        ),
    ],
    ids=["plain", "with an argument", "with a retry delay"],
)
def test_diff_agrees_with_the_guard(chart, deployment, monkeypatch, before, changes):
    deployment.upgrade(before)
    guard = Guard(chart, deployment, monkeypatch)

    for after, field in changes:
        assert refused_fields(chart, before, after) == ({field} if field else set())
        assert bool(guard.refusal(before, after)) == bool(field), after


def test_queue_of_a_client_can_be_adopted_with_another_type(chart):
    assert not refused_fields(chart, jobs(CLASSIC | {"adopt": False}), jobs({}))


def test_argument_that_only_rabbitmq_4_2_took_can_leave_a_classic_queue(chart):
    older = {"broker": {"image": {"tag": "4.2.1"}}}
    timeout = {"arguments": {"x-consumer-timeout": 3_600_000}}

    assert not refused_fields(chart, jobs(CLASSIC | timeout) | older, jobs(CLASSIC))
    assert refused_fields(chart, jobs(timeout) | older, jobs({}))


def write_values_folder(folder: Path, chart, queue, annotation):
    """Write a values folder for our chart, whose annotation has the given name."""
    dependency = {"name": chart.name, "version": chart.version, "repository": "https://a.invalid"}
    metadata = {"apiVersion": "v2", "name": "shop", "version": "0.1.0", "type": "library"}
    files = {
        "Chart.yaml": yaml.safe_dump(metadata | {"dependencies": [dependency]}),
        "chartproof.yaml": f"chart: {chart.name}",
        "values.yaml": yaml.safe_dump({"queues": {"orders": queue}}),
    }
    write(folder, files)

    contents = chart.contents.items()
    renamed = (
        (name, it.replace(ANNOTATION.encode(), annotation.encode())) for name, it in contents
    )
    (folder / "charts").mkdir()
    (folder / f"charts/{chart.name}-{chart.version}.tgz").write_bytes(pack_files(renamed))
    return folder


def test_changed_queue_blocks_a_values_folder_even_if_the_old_chart_declares_nothing(
    chart, tmp_path, monkeypatch, capsys
):
    old = write_values_folder(tmp_path / "old", chart, CLASSIC, "unrelated")
    new = write_values_folder(tmp_path / "new", chart, {"type": "quorum"}, ANNOTATION)

    code, out, _ = runner(monkeypatch, capsys, "diff")(old, new)

    assert code == 1
    assert "queues[orders].type: is declared immutable" in out
