"""Each object gets a snapshot file with a short, stable name."""

from itertools import permutations
from pathlib import Path
from textwrap import dedent

import pytest

from chartproof import Case, Chart
from chartproof.chart.helm.options import RenderOptions
from chartproof.testing.snapshots.files import Texts
from chartproof.testing.snapshots.texts import render_case
from tests.support.inline import write_chart


@pytest.fixture
def folder(tmp_path: Path) -> Path:
    (tmp_path / "templates").mkdir()
    (tmp_path / "Chart.yaml").write_text("{apiVersion: v2, name: shop, version: 1.0.0}")
    return tmp_path


def snapshots(folder: Path, *manifests: str) -> Texts:
    """Write each manifest to its own template, and return the chart's snapshots."""
    for number, manifest in enumerate(manifests):
        (folder / "templates" / f"{number}.yaml").write_text(manifest)
    return render_case(Chart.load(folder), Case("it"))


def manifest(kind: str, name: str, namespace: str = "", api: str = "v1") -> str:
    place = f", namespace: {namespace}" if namespace else ""
    return f"apiVersion: {api}\nkind: {kind}\nmetadata: {{name: {name}{place}}}\n"


def test_snapshot_file_is_named_by_short_name_and_kind(folder: Path) -> None:
    files = snapshots(
        folder,
        manifest("Service", "{{ .Release.Name }}-{{ .Chart.Name }}-broker-nodes"),
        manifest("StatefulSet", "{{ .Release.Name }}-broker", api="apps/v1"),
        manifest("ConfigMap", "settings"),
    )
    assert sorted(files) == [
        "broker-nodes-service.yaml",
        "broker-statefulset.yaml",
        "settings-configmap.yaml",
    ]


def test_names_do_not_depend_on_the_order_of_the_templates(folder: Path) -> None:
    manifests = [
        manifest("Service", "web"),
        manifest("Service", "{{ .Release.Name }}-web"),
        manifest("Service", "web", namespace="other"),
    ]
    in_any_order = [snapshots(folder, *order) for order in permutations(manifests)]
    texts_by_name = [{name: it.text for name, it in files.items()} for files in in_any_order]
    assert all(files == texts_by_name[0] for files in texts_by_name)
    assert len(texts_by_name[0]) == 3


@pytest.mark.parametrize(
    ("one", "other", "names"),
    [
        (
            manifest("Service", "web"),
            manifest("Service", "web", namespace="kube-system"),
            ["default_web-service.yaml", "kube-system_web-service.yaml"],
        ),
        (
            manifest("Service", "web"),
            manifest("Service", "web", api="serving.knative.dev/v1"),
            ["core_web-service.yaml", "serving.knative.dev_web-service.yaml"],
        ),
        (
            manifest("Service", "web"),
            manifest("Service", "{{ .Release.Name }}-web"),
            ["release-name-web-service.yaml", "web-service.yaml"],
        ),
    ],
    ids=["namespace", "API group", "release prefix"],
)
def test_objects_that_would_share_a_name_are_distinguished(
    folder: Path, one: str, other: str, names: list[str]
) -> None:
    assert sorted(snapshots(folder, one, other)) == names


def test_duplicate_objects_share_one_file(folder: Path) -> None:
    job = manifest("Job", "migrate", api="batch/v1")
    files = snapshots(folder, job, job + "spec: {parallelism: 2}\n")
    assert list(files) == ["migrate-job.yaml"]
    first, second = files["migrate-job.yaml"].text.split("---\n")
    assert "parallelism" not in first
    assert "parallelism: 2" in second
    assert files["migrate-job.yaml"].templates == ["templates/0.yaml", "templates/1.yaml"]


def test_unsafe_characters_in_file_names_are_replaced(folder: Path) -> None:
    role = manifest("ClusterRole", "'shop:Admin'", api="rbac.authorization.k8s.io/v1")
    assert list(snapshots(folder, role)) == ["shop-admin-clusterrole.yaml"]


def test_object_with_a_generated_name_is_filed_by_its_kind(folder: Path) -> None:
    job = "apiVersion: batch/v1\nkind: Job\nmetadata: {generateName: migrate-}\n"
    assert list(snapshots(folder, job)) == ["job.yaml"]


def test_notes_and_crds_have_snapshots_but_comments_do_not(folder: Path) -> None:
    (folder / "templates" / "NOTES.txt").write_text(
        "\nThank you for\r\nusing {{ .Chart.Name }}\n\n"
    )
    (folder / "crds").mkdir()
    definition = manifest(
        "CustomResourceDefinition", "carts.shop.io", api="apiextensions.k8s.io/v1"
    )
    (folder / "crds" / "cart.yaml").write_text(definition)
    files = snapshots(folder, "# {{ .Release.Name }} needs nothing more\n")
    assert sorted(files) == ["crds.txt", "notes.txt"]
    assert files["notes.txt"].text == "Thank you for\nusing shop\n"


def test_refactored_template_changes_no_snapshot(folder: Path) -> None:
    before = snapshots(folder, manifest("ConfigMap", "a") + 'data: {b: "1", a: "x"}\n')
    after = snapshots(
        folder,
        dedent(
            """
            # The same object, with different key order, quoting and comments.
            kind: ConfigMap
            apiVersion: v1
            data:
              a: x
              b: '1'
            metadata:
              name: a
            """
        ),
    )
    assert after == before


SECRET = """\
apiVersion: v1
kind: Secret
metadata: {name: "{{ .Release.Name }}-login"}
stringData:
  user: {{ required "who is it" .Values.user }}
  password: {{ .Values.password | default (randAlphaNum 12) }}
"""
GIVEN = {"user": "anna", "password": "known"}


@pytest.fixture
def shop(tmp_path: Path) -> Chart:
    """Provide a chart that generates a random password unless the values set one."""
    return write_chart(tmp_path, {"templates/secret.yaml": SECRET})


def test_snapshots_use_the_given_values_and_options(shop: Chart) -> None:
    found = render_case(
        shop, Case("it", inline=GIVEN, options=RenderOptions(namespace="data", release="ours"))
    )
    assert list(found) == ["login-secret.yaml"]
    text = found["login-secret.yaml"].text
    assert "  name: ours-login\n" in text
    assert "  user: anna\n" in text


def test_only_objects_that_helm_installs_have_snapshots(tmp_path: Path) -> None:
    job = "{apiVersion: batch/v1, kind: Job, metadata: {name: NAME, annotations: {HOOK}}}\n"
    files = {
        "templates/hook.yaml": job.replace("NAME", "known").replace("HOOK", "helm.sh/hook: test"),
        "templates/other.yaml": job.replace("NAME", "other").replace("HOOK", "helm.sh/hook: never"),
        "templates/list.yaml": "{apiVersion: v1, kind: List, items: [{}, {kind: Job}]}\n",
    }
    assert sorted(render_case(write_chart(tmp_path, files), Case("it"))) == [
        "job.yaml",
        "known-job.yaml",
    ]


def test_crd_file_with_only_a_comment_has_no_snapshot(tmp_path: Path) -> None:
    files = {"templates/all.yaml": "# none\n", "crds/all.yaml": "# none yet\n"}
    assert render_case(write_chart(tmp_path, files), Case("it")) == {}
