"""Counts the runs of each task, for the ways in which Celery projects lay out their queues."""

import re
from collections import Counter
from typing import NamedTuple

from tests.clients.workers import TIMEOUT_SECONDS, Workers
from tests.support.guide import File, read_page, section, steps

_, BASE, FANOUT = (
    step.text
    for step in steps(section(read_page("guides/chart/clients.md"), "Celery"))
    if isinstance(step, File)
)
GUIDE_QUEUES = ("celery", "mail", "reports")
ROUTES = 'task_routes = {f"for-{name}": {"queue": name} for name in names}\n'
BARE = ROUTES + "task_queues = [Queue(name) for name in names]\n"
DIRECT = ROUTES + "task_queues = [Queue(name, Exchange(name), name) for name in names]\n"


class Layout(NamedTuple):
    """A project's own settings, and its queues, which the settings know as `names`."""

    settings: str
    queues: tuple[str, ...] = GUIDE_QUEUES


LAYOUTS = {
    "default queue": Layout(""),
    "routes": Layout(ROUTES),
    "bare queues": Layout(BARE),
    "direct exchanges": Layout(DIRECT),
    "similar names": Layout(BARE, ("celery", "mail", "bulk.mail", "bulk-mail")),
}


def assert_each_task_runs_once(
    workers: Workers, program: list[str], layout: Layout, recipe: str
) -> None:
    """Add a recipe to a project's settings, and send each queue's task in three ways."""
    own = f"from kombu import Exchange, Queue\nnames = {layout.queues}\n{layout.settings}"
    recipe = recipe.replace('", "'.join(GUIDE_QUEUES), '", "'.join(layout.queues))
    (workers.folder / "celeryconfig.py").write_text(own + recipe)
    workers.install("celery.yaml", consumer={"queues": list(layout.queues)})
    workers.clear_output()

    program = ["env", f"QUEUES={','.join(layout.queues)}", *program]
    worker = workers.start("consumer", [*program, "consume"])
    workers.wait_for_output(" ready.")

    kinds = ("plain 0", "countdown 0", "retry 0", "retry 1")
    runs = [f"ran for-{queue} {kind}" for queue in layout.queues for kind in kinds]
    workers.run([*program, "send", "plain", "countdown", "retry"])
    workers.wait_for_output(*runs)

    # These are due after any copy of the others, and the worker finishes what it has begun.
    last = [f"ran for-{queue} countdown-last 0" for queue in layout.queues]
    workers.run([*program, "send", "countdown-last"])
    workers.wait_for_output(*last)
    worker.terminate()
    worker.wait(TIMEOUT_SECONDS)

    assert Counter(re.findall(r"ran for-.+", workers.output)) == Counter(runs + last)
    for queue in layout.queues:
        assert workers.deployment.get("queues", "/", queue)["type"] == "quorum"
