"""Volume mounts, and paths to mounted files."""

import pytest

from tests.support.findings import found, location_of
from tests.support.inline import found_in


def test_mount_of_missing_volume_or_file_is_reported() -> None:
    findings = found("mount-names-a-volume", "mount-names-a-volume/bad")
    assert [location_of(finding) for finding in findings] == [
        (17, "Pod/web", "spec.initContainers[first].volumeMounts[scrtch].name"),
        (25, "Pod/web", "spec.containers[main].volumeMounts[settings].subPath"),
        (28, "Pod/web", "spec.containers[main].volumeMounts[renamed].subPath"),
        (31, "Pod/web", "spec.containers[main].volumeMounts[all].subPath"),
        (69, "Pod/bare", "spec.containers[main].volumeMounts[data].name"),
        (83, "Pod/empty", "spec.containers[main].volumeMounts[login].subPath"),
    ]
    assert findings[0].message.endswith("'scrtch', it has scratch, settings, renamed, all")
    assert findings[4].message == "the pod has no volume 'data', it has none"
    assert findings[5].message == "volume login has no file 'password', it has none"
    assert findings[0].hint == "scratch"
    assert findings[2].message == "volume renamed has no file 'nginx.conf', it has conf/main.conf"


def test_path_of_unmounted_file_is_reported_in_every_field() -> None:
    findings = found("path-names-a-mounted-file", "path-names-a-mounted-file/bad")
    container = "spec.containers[web]"
    assert [(finding.line, finding.field) for finding in findings] == [
        (17, f"{container}.command[2]"),
        (18, f"{container}.args[0]"),
        (20, f"{container}.env[KEY_FILE].value"),
        (22, f"{container}.livenessProbe.exec.command[0]"),
    ]
    assert findings[1].message == (
        "container web has no file /etc/app/app.yaml: /etc/app contains app.yml, start.sh"
    )
    assert findings[1].hint == "app.yml"


MOUNTING_POD = """
apiVersion: v1
kind: ConfigMap
metadata: {name: settings}
data: {app.yaml: ""}
---
apiVersion: v1
kind: Pod
metadata: {name: web}
spec:
  volumes: [{name: settings, configMap: {name: settings}}]
  containers:
    - name: main
      image: main:1
      args: [ARGUMENT]
      volumeMounts: [{name: settings, MOUNT}]
"""


@pytest.mark.parametrize(
    ("mount", "count"),
    [
        ("mountPath: /etc/app", 1),
        ("mountPath: /etc/app, subPath: ours", 0),
        ("mountPath: /etc/app, subPathExpr: $(POD)", 0),
    ],
)
def test_paths_under_sub_path_mount_are_not_checked(mount: str, count: int) -> None:
    template = MOUNTING_POD.replace("MOUNT", mount).replace("ARGUMENT", "/etc/app/app.yml")
    assert len(found_in("path-names-a-mounted-file", template)) == count


def test_paths_in_missing_volume_are_not_checked() -> None:
    mount = "mountPath: /etc/app}, {name: gone, mountPath: /etc/gone"
    template = MOUNTING_POD.replace("MOUNT", mount).replace("ARGUMENT", "/etc/gone/app.yml")
    assert found_in("path-names-a-mounted-file", template) == []


@pytest.mark.parametrize("argument", ["/etc/app", "/etc/app/", "--in=/etc/app/ --out=/tmp/out"])
def test_path_of_mount_point_is_accepted(argument: str) -> None:
    template = MOUNTING_POD.replace("MOUNT", "mountPath: /etc/app").replace("ARGUMENT", argument)
    assert found_in("path-names-a-mounted-file", template) == []
