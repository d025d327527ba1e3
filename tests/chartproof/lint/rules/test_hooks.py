"""Whether the objects that a hook needs exist when it runs."""

from tests.support.findings import found, location_of
from tests.support.inline import found_in, messages

RULE = "hook-finds-what-it-needs"


def test_dependency_missing_at_hook_time_is_reported() -> None:
    findings = found("hook-finds-what-it-needs", "hook-finds-what-it-needs/bad")
    later = "Helm creates it later at pre-install: hooks run by weight, then by name"
    assert [(location_of(finding)[1], finding.message) for finding in findings] == [
        (who, f"it needs {what}, but {why}".replace("NAME", "release-name"))
        for who, what, why in (
            (
                "Job/migrate",
                "RoleBinding NAME-migrate at pre-install",
                "Helm creates it at install",
            ),
            ("Job/migrate", "Role NAME-migrate at pre-install", later),
            ("Job/migrate", "ConfigMap NAME-settings at pre-install", "Helm creates it at install"),
            ("Job/migrate", "Secret NAME-later at pre-install", later),
            (
                "Job/migrate",
                "Secret NAME-later at pre-upgrade",
                "Helm deletes it after pre-install: hook-succeeded",
            ),
            ("Job/clean", "ConfigMap NAME-settings at post-delete", "Helm has deleted it by then"),
            (
                "Pod/web",
                "Secret NAME-later at install",
                "Helm deletes it after pre-install: hook-succeeded",
            ),
        )
    ]


MIGRATE = """
---
apiVersion: batch/v1
kind: Job
metadata: {name: migrate, annotations: {helm.sh/hook: pre-install}}
spec:
  template:
    spec:
      serviceAccountName: migrate
      containers:
        - name: main
          image: main:1
          envFrom: [ENVIRONMENT]
"""
ACCOUNT = """
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: NAME, annotations: {helm.sh/hook: pre-install, helm.sh/hook-weight: "-3"}}
"""
ROLE_AND_BINDING = """
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: NAME, ANNOTATIONS}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: NAME, ANNOTATIONS}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: NAME}
subjects: [SUBJECTS]
"""
EARLY = 'annotations: {helm.sh/hook: pre-install, helm.sh/hook-weight: "-2"}'


def role_and_binding(name: str, when: str, *accounts: str) -> str:
    """Return a Role, and a RoleBinding that grants it to ServiceAccounts."""
    subjects = (f"{{kind: ServiceAccount, name: {account}}}" for account in accounts)
    text = ROLE_AND_BINDING.replace("NAME", name).replace("ANNOTATIONS", when)
    return text.replace("SUBJECTS", ", ".join(subjects))


def check_migration(*others: str, environment: str = "") -> list[str]:
    """Return the messages about a hook Job whose ServiceAccount and Role are created before it."""
    own = ACCOUNT.replace("NAME", "migrate") + role_and_binding("migrate", EARLY, "migrate")
    return messages(
        found_in(RULE, MIGRATE.replace("ENVIRONMENT", environment) + own + "".join(others))
    )


def test_hook_with_earlier_rbac_passes() -> None:
    assert check_migration() == []


LATE = "labels: {}"


def test_hook_ignores_later_rbac_of_other_account() -> None:
    other = ACCOUNT.replace("NAME", "web").replace("annotations: {", "labels: {")
    assert check_migration(other, role_and_binding("web", LATE, "web")) == []


def test_hook_ignores_later_account_in_the_same_binding() -> None:
    other = ACCOUNT.replace("NAME", "web").replace("annotations: {", "labels: {")
    assert check_migration(other, role_and_binding("both", EARLY, "migrate", "web")) == []


SETTINGS = """
---
apiVersion: v1
kind: ConfigMap
metadata: {name: release-name-settings, namespace: NAMESPACE}
"""


def test_repeated_reference_is_reported_once() -> None:
    settings = SETTINGS.replace("NAMESPACE", "default")
    twice = ", ".join(2 * ["{configMapRef: {name: release-name-settings}}"])
    assert check_migration(settings, environment=twice) == [
        "it needs ConfigMap release-name-settings at pre-install, but Helm creates it at install"
    ]


def test_dependency_on_later_hook_names_its_event() -> None:
    settings = SETTINGS.replace("namespace: NAMESPACE", "annotations: ANNOTATIONS").replace(
        "ANNOTATIONS", "{helm.sh/hook: post-install, helm.sh/hook-delete-policy: hook-succeeded}"
    )
    assert check_migration(
        settings, environment="{configMapRef: {name: release-name-settings}}"
    ) == [
        "it needs ConfigMap release-name-settings at pre-install, "
        "but Helm creates it at post-install"
    ]


def test_hooks_of_unknown_kinds_are_ordered_by_name() -> None:
    runtime = """
---
apiVersion: node.k8s.io/v1
kind: RuntimeClass
metadata: {name: NAME, annotations: {helm.sh/hook: pre-install}}
handler: runc
"""
    job = MIGRATE.replace("serviceAccountName: migrate", "runtimeClassName: NAME")
    job = job.replace("ENVIRONMENT", "")
    early, late = (messages(found_in(RULE, (job + runtime).replace("NAME", it))) for it in "az")
    assert early == []
    assert late == [
        "it needs RuntimeClass z at pre-install, but Helm creates it later at pre-install: "
        "hooks run by weight, then by name"
    ]


def test_dependency_of_a_test_hook_with_a_higher_weight_is_reported() -> None:
    job = MIGRATE.replace("ENVIRONMENT", "")
    account = ACCOUNT.replace("NAME", "migrate").replace("-3", "5")
    (finding,) = found_in(RULE, (job + account).replace("pre-install", "test"))
    assert finding.message.startswith("it needs ServiceAccount migrate at test")
