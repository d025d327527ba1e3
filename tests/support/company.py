"""A release of real size: 30 queues, 12 schedules, 3 workers, 8 users and a long name."""

from pathlib import Path
from typing import Any

from chartproof import RenderOptions, merge
from rabbitmq_workers.cli.values.generate import chart_values
from tests.support import company_app
from tests.support.company_app import JOBS_QUEUE, QUEUES, TEAMS

OPTIONS = RenderOptions(release="order-platform-production")
USER = "company-app-app"
"""The login of all three workers, as `workers values` names it."""
OTHER_USERS = (*TEAMS, "storefront", "warehouse", "analytics", "customer-support")
OWN_IMAGE = {"framework": "none", "image": {"repository": "example/orders", "tag": "1"}}


def queues_of(team: str) -> list[str]:
    """Return the queues of a team's worker."""
    return [queue for queue in (*QUEUES, JOBS_QUEUE) if queue.startswith(team)]


def values(**overrides: Any) -> dict[str, Any]:
    """Return what `workers values` prints for the app, with one worker for each team."""
    generated = chart_values(company_app.app, "company_app:app")
    worker = generated["consumer"] | {"role": "consumer"}
    written = {
        "consumer": {"enabled": False},
        "workers": {team: worker | {"queues": queues_of(team)} for team in TEAMS},
        "workerDefaults": {
            "code": {"files": {"company_app.py": Path(company_app.__file__).read_text()}}
        },
        "exchanges": {"events": {"type": "topic"}},
        "queues": {queue: {"bindings": {"events": [queue]}} for queue in QUEUES},
        "users": {name: {"permissions": {"/": {"write": "^events$"}}} for name in OTHER_USERS},
    }
    return merge(merge(generated, written), overrides)
