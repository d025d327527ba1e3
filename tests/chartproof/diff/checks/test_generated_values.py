"""`diff` tells whether a generated value is kept, replaced once, or replaced by every upgrade."""

from pathlib import Path

import pytest

from chartproof.diff import Level, Verdict, compare_charts
from tests.chartproof.diff.planted import text_of
from tests.support.inline import write_chart

RANDOM = "randAlphaNum 16 | b64enc"
FIXED = 'b64enc "swordfish"'
KEEP = "helm.sh/resource-policy: keep"
AT_INSTALL = "helm.sh/hook: pre-install"
AT_BOTH = "helm.sh/hook: 'pre-install,pre-upgrade'"


def kept(key: str = "cookie", name: str = "login", generate: str = RANDOM) -> str:
    """Return a template expression that reuses a Secret's value by `lookup`, or generates one."""
    return f'lookup "v1" "Secret" .Release.Namespace "{name}" | dig "data" "{key}" ({generate})'


def secret(value: str, annotation: str = "", key: str = "cookie", name: str = "login") -> str:
    return (
        f"---\napiVersion: v1\nkind: Secret\n"
        f"metadata:\n  name: {name}\n  annotations: {{{annotation}}}\n"
        f"data:\n  {key}: {{{{ {value} }}}}\n"
    )


def url(password: str, host: str) -> str:
    """Return a template of two Secrets: one holds a password, the other a URL with it."""
    address = f'printf "db://me:%s@{host}" (b64dec $password) | b64enc'
    derived = secret(address, key="url", name="address")
    return f"{{{{ $password := {password} }}}}\n{secret('$password')}{derived}"


def pod(annotation: str = "x", value: str = "x") -> str:
    return f"""\
---
apiVersion: apps/v1
kind: Deployment
metadata: {{name: web}}
spec:
  template:
    metadata:
      annotations:
        note: {annotation}
    spec:
      containers:
        - name: web
          env:
            - name: DB_PASSWORD
              value: {value}
"""


def compare(folder: Path, old: str, new: str, **files: str) -> Verdict:
    """Compare two versions of one template."""
    shared = {f"{name}.yaml": text for name, text in files.items()}
    before = write_chart(folder / "old", {"templates/all.yaml": old, **shared})
    after = write_chart(folder / "new", {"templates/all.yaml": new, **shared})
    return compare_charts(before, after)


def non_routine(verdict: Verdict) -> list[tuple[str, str]]:
    return [(it.rule, it.subject) for it in verdict.changes if not it.is_routine]


CERTIFICATE = '(genCA "ca" 365 | genSignedCert "web" nil (list "web") 365).Cert | b64enc'
SIBLING = secret(kept(name="other"), name="other")
CONFIG = "kind: ConfigMap\nmetadata: {name: a}\ndata:\n  a.ini: |\n    a = 1\n    password = %s\n"
REPLACED = {
    "kept becomes generated": (secret(kept()), secret(RANDOM)),
    "kept becomes fixed": (secret(kept()), secret(FIXED)),
    "fixed becomes generated": (secret(FIXED), secret(RANDOM)),
    "generated becomes fixed": (secret(RANDOM), secret(FIXED)),
    "lookup of another name": (secret(kept()), secret(kept(name="absent"))),
    "lookup of another key": (secret(kept()), secret(kept(key="absent"))),
    "lookup of a sibling": (secret(kept()) + SIBLING, secret(kept(name="other")) + SIBLING),
    "key is renamed": (secret(kept()), secret(kept("token"), key="token")),
    "encoded twice": (secret(kept()), secret(f"{kept()} | b64enc")),
    "kept hook": (secret(kept(), AT_BOTH), secret(RANDOM, AT_BOTH)),
    "install hook runs at upgrades": (secret(RANDOM, AT_INSTALL), secret(RANDOM, AT_BOTH)),
    "hook is renamed": (
        secret(kept(), AT_BOTH),
        secret(kept(name="auth"), AT_BOTH, name="auth"),
    ),
    "resource-policy keep": (secret(kept(), KEEP), secret(RANDOM, KEEP)),
    "install-only guard is removed": (
        "{{ if .Release.IsInstall }}\n" + secret(RANDOM, KEEP) + "{{ end }}",
        secret(RANDOM, KEEP),
    ),
    "certificate": (secret(kept(generate=CERTIFICATE)), secret(CERTIFICATE)),
    "uuid": (secret(kept(generate="b64enc uuidv4")), secret("b64enc uuidv4")),
    "fixed password": (secret(FIXED, key="password"), secret('b64enc "a"', key="password")),
    "line of a ConfigMap": (CONFIG % "swordfish", CONFIG % "{{ randAlphaNum 9 }}"),
    "variable": (pod(value="swordfish"), pod(value="{{ randAlphaNum 9 }}")),
}


@pytest.mark.parametrize("name", REPLACED)
def test_replaced_secret_is_major(name: str, tmp_path: Path) -> None:
    verdict = compare(tmp_path, *REPLACED[name])
    levels = [change.level for change in verdict.changes if change.rule == "secret-replaced"]
    assert levels == [Level.MAJOR]


NOT_REPLACED = {
    "still kept": (secret(kept()), secret(kept(generate="randAlphaNum 32 | b64enc"))),
    "generated becomes kept": (secret(RANDOM), secret(kept())),
    "fixed becomes kept": (secret(FIXED), secret(kept())),
    "kept hook": (secret(kept(), AT_BOTH), secret(kept(), AT_BOTH)),
    "install hook": (secret(RANDOM, AT_INSTALL), secret(RANDOM, AT_INSTALL)),
    "resource-policy keep": (secret(kept(), KEEP), secret(kept(), KEEP)),
    "certificate": (secret(kept(generate=CERTIFICATE)), secret(kept(generate=CERTIFICATE))),
}


@pytest.mark.parametrize("name", NOT_REPLACED)
def test_kept_secret_is_no_change(name: str, tmp_path: Path) -> None:
    old, new = NOT_REPLACED[name]
    assert compare(tmp_path, old, f"{new}# edited\n").changes == []


def test_regenerated_password_changes_the_url_and_checksum_derived_from_it(tmp_path: Path) -> None:
    checksum = pod(annotation="{{ sha256sum $password }}")
    verdict = compare(tmp_path, url(kept(), "db") + checksum, url(RANDOM, "db") + checksum)
    assert set(non_routine(verdict)) >= {
        ("secret-replaced", "Secret/login"),
        ("secret-replaced", "Secret/address"),
        ("pods-replaced", "Deployment/web"),
    }


@pytest.mark.parametrize("password", [kept(), RANDOM], ids=["kept", "generated"])
def test_change_beside_a_generated_part_is_a_patch(password: str, tmp_path: Path) -> None:
    verdict = compare(tmp_path, url(password, "db"), url(password, "other"))
    assert non_routine(verdict) == [("object-changes", "Secret/address")]
    assert verdict.level is Level.PATCH


def test_change_beside_a_random_part_of_a_tpl_value_is_reported(tmp_path: Path) -> None:
    old, new = pod("a-{{ tpl .Values.note . }}"), pod("b-{{ tpl .Values.note . }}")
    verdict = compare(tmp_path, old, new, values="note: '{{ randAlpha 5 }}'")
    assert non_routine(verdict) == [("pods-replaced", "Deployment/web")]


def test_snapshot_mask_hides_no_change(tmp_path: Path) -> None:
    masks = "masks: [{object: Deployment/web, paths: [/spec]}]"
    verdict = compare(tmp_path, pod("a"), pod("b"), chartproof=masks)
    assert non_routine(verdict) == [("pods-replaced", "Deployment/web")]


def test_secret_that_becomes_an_install_hook_is_deleted(tmp_path: Path) -> None:
    (change, _) = compare(tmp_path, secret(kept()), secret(kept(), AT_INSTALL)).changes
    assert (change.level, change.rule) == (Level.MAJOR, "object-becomes-hook")


def test_renamed_secret_with_keep_policy_is_major(tmp_path: Path) -> None:
    new = secret(kept(name="auth"), KEEP, name="auth")
    assert compare(tmp_path, secret(kept(), KEEP), new).level is Level.MAJOR


TEST_POD = (
    "apiVersion: v1\nkind: Pod\nmetadata: {name: 'x{{ randAlphaNum 5 }}', annotations: {%s}}\n"
)
ROUTINE = {
    "password": secret(RANDOM),
    "certificate": secret(CERTIFICATE),
    "htpasswd": secret('htpasswd "me" "swordfish" | b64enc'),
    "random name": TEST_POD % "",
    "now": pod("{{ now | quote }}"),
    "revision": pod("{{ .Release.Revision | quote }}"),
    "tpl": pod("{{ tpl .Values.note . }}"),
    "map order": pod('{{ keys (dict "a" 1 "b" 2) | join "-" }}'),
    "only in upgrades": "{{ if .Release.IsUpgrade }}\n" + pod() + "{{ end }}\n",
    "only in installs": "{{ if .Release.IsInstall }}\n" + pod() + "{{ end }}\n",
    "only if absent": '{{ if not (lookup "v1" "Secret" "default" "login") }}\n'
    + secret(RANDOM)
    + "{{ end }}\n",
    "upgrades fail": '{{ if .Release.IsUpgrade }}{{ fail "pass the password" }}{{ end }}\n',
    "immutable": secret(RANDOM) + "immutable: true\n",
}


@pytest.mark.parametrize("name", ROUTINE)
def test_routine_change_is_shown_but_does_not_raise_the_level(name: str, tmp_path: Path) -> None:
    template, values = ROUTINE[name], "note: '{{ randAlpha 5 }}'"
    same = compare(tmp_path, template, template, values=values)
    assert (same.level, same.is_bump_enough) == (Level.NONE, True)
    assert "Every upgrade of this chart does this" in text_of(same)
    edited = compare(tmp_path, template, f"# edited\n{template}", values=values)
    assert non_routine(edited) == []
    assert text_of(edited).count("\ninfo ") == text_of(same).count("\ninfo ")


def test_test_pod_with_a_random_name_is_no_change(tmp_path: Path) -> None:
    template = TEST_POD % "helm.sh/hook: test"
    assert compare(tmp_path, template, f"# edited\n{template}").changes == []


def test_new_upgrade_error_is_major_even_if_the_old_chart_has_another(tmp_path: Path) -> None:
    old = ROUTINE["upgrades fail"]
    verdict = compare(tmp_path, old, old.replace("pass the password", "no upgrades"))
    assert verdict.level is Level.MAJOR
