"""The hook before an install or upgrade on an external broker. It changes nothing.

The reconciler would stop at the same conflicts, but by then the workers run, and could already
consume from somebody else's queue.
"""

from admin.common.errors import AdminError, LoginError
from admin.common.findings import REFUSED, show, show_findings
from admin.common.fixed_settings import change_findings
from admin.common.login import connect, login_finding
from admin.common.management import wait_for_network
from admin.common.settings import Settings
from admin.topology.actual import read_actual
from admin.topology.desired import read_desired
from admin.topology.plan import make_plan


def admit(settings: Settings) -> bool:
    """Print what keeps the values from being applied. Return False to refuse the revision."""
    try:
        release = settings.release()
        wait_for_network(settings.address())
        with connect(settings, release) as api:
            desired = read_desired(settings, release, api.version())
            plan = make_plan(desired, read_actual(api, release))
            changes = change_findings(api, settings, release.owner, release.vhost)
            refusals = (finding for finding in plan.notices if finding.code == REFUSED)
            findings = [*plan.conflicts.values(), *refusals] or list(changes)
    except LoginError as error:
        findings = [login_finding(error, is_external=True)]
    except AdminError as error:
        # Let the revision through: it may be what adds the missing Secret or network access.
        show(f"not checked: conflicts on the broker: {error}")
        return True

    show_findings(findings)
    show("Nothing was changed." if findings else "The values conflict with nothing on the broker.")
    return not findings
