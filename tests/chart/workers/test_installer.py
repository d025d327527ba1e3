"""Workers without an image, and workerDefaults.code.files."""

import base64
import shutil
from pathlib import Path
from typing import Any

import pytest

from chartproof import Chart, Release, ValuesError
from chartproof import render as render_chart
from devcluster import CHART
from scripts.vendor import ARCHIVE
from tests.chart.support.pods import container, pod_specs, violations
from tests.chart.support.refusals import refusals
from tests.chart.support.rendering import Render
from tests.chart.support.workers import code_secret, pod

IMAGE = {"image": {"registry": "registry.example.com"}}
NOTE = "That is for trying things out"


def with_files(files: dict[str, Any], **more: Any) -> dict[str, Any]:
    return {"workerDefaults": {"code": {"files": files}, **more}}


def variables(body: dict[str, Any]) -> dict[str, Any]:
    return {each["name"]: each.get("value", each.get("valueFrom")) for each in body["env"]}


def init_names(spec: dict[str, Any]) -> list[str]:
    return [each["name"] for each in spec.get("initContainers", [])]


def checksums(release: Release) -> list[dict[str, str]]:
    workers = [release.get("Deployment", name) for name in ("producer", "consumer")]
    return [each.body["spec"]["template"]["metadata"]["annotations"] for each in workers]


def test_every_kind_of_worker_pod_installs_once_on_the_python_image(render: Render) -> None:
    job = {"role": "producer", "kind": "CronJob", "source": "orders:read"}
    release = render({"workers": {"once": job}})
    specs = [spec for _, spec in pod_specs(release) if "wait-for-broker" in init_names(spec)]
    assert len(specs) == 4  # The producer, the consumer, the Job and the pod of `helm test`.
    python = pod(release, "reconciler")["containers"][0]["image"]
    for spec in specs:
        assert init_names(spec)[:2] == ["install", "wait-for-broker"]
        assert {each["image"] for each in spec["initContainers"] + spec["containers"]} == {python}
        assert variables(spec["containers"][0])["PATH"].startswith("/opt/packages/bin:")
        assert not list(violations(spec))
    assert NOTE in release.notes


def test_release_holds_the_archive_once(render: Render) -> None:
    release = render(with_files({"a.py": "b = print"}))
    assert str(release).count(base64.b64encode(ARCHIVE.read_bytes()).decode()) == 1


@pytest.mark.parametrize(
    "setting",
    [
        "workerDefaults.image.registry=registry.example.com",
        "workerDefaults.image.repository=shop/workers",
        "workerDefaults.image.tag=v1",
        f"workerDefaults.image.digest=sha256:{'0' * 64}",
        "workerDefaults.image.pullPolicy=Never",
        "producer.enabled=false,consumer.image.repository=shop,consumer.image.tag=v1",
    ],
)
def test_worker_with_an_image_installs_nothing(render_with: Render, setting: str) -> None:
    release = render_with(setting)
    assert init_names(pod(release, "consumer")) == ["wait-for-broker"]
    assert "worker-installer" not in str(release)
    assert NOTE not in release.notes


@pytest.mark.parametrize("name", ["install.py", "requirements.txt", "workers.tar.bz2"])
def test_change_of_an_installer_file_rolls_the_workers(
    release: Release, tmp_path: Path, name: str
) -> None:
    copy = shutil.copytree(CHART, tmp_path / "chart")
    with (copy / "charts/runtime/installer" / name).open("a") as file:
        file.write("# changed\n")
    changed = checksums(render_chart(Chart.load(copy), {}))
    for before, after in zip(checksums(release), changed, strict=True):
        assert before["checksum/installer"] != after["checksum/installer"]


def test_change_of_a_code_file_rolls_the_workers(render: Render) -> None:
    old, new = (render(with_files({"a/b.py": text})) for text in ("x = 1", "x = 2"))
    for worker in ("producer", "consumer"):
        assert pod(old, worker) != pod(new, worker)


@pytest.mark.parametrize("more", [{}, IMAGE], ids=["no image", "image"])
def test_code_files_reach_the_pod_unchanged(render: Render, more: dict[str, Any]) -> None:
    files = {
        "shop/__init__.py": "",
        "shop/a.py": "  {{ .Release.Name }}\r\n---\n\t<no value>\x7f\x85\u2028 é😀\\n\n\n",
        "shop_a.py": "true",
        "pages/[id] ü.html": "12",
        ".settings": "null",
    }
    release = render(with_files(files | {"removed.py": None}, **more))
    code, spec = code_secret(release), pod(release, "consumer")
    (volume,) = (each["secret"] for each in spec["volumes"] if each["name"] == "code-files")
    assert volume["secretName"] == code.name
    texts = code.body["stringData"]
    assert {item["path"]: texts[item["key"]] for item in volume["items"]} == files
    main = container(spec, "consumer")
    assert {"name": "code-files", "mountPath": "/src"} in main["volumeMounts"]
    assert variables(main)["PYTHONPATH"] == "/src:/app"


def test_code_is_only_in_secrets(render: Render) -> None:
    release = render(with_files({"settings.py": "SECRET_KEY = 'Zq8madeUp'"}))

    holders = [each.kind for each in release.manifests if "Zq8madeUp" in each.text]
    assert holders == ["Secret", "Secret"]  # The syntax check has a copy.


@pytest.mark.parametrize(
    ("files", "image", "folder"),
    [
        (["shop/worker.py", "rows.csv"], IMAGE, "/src"),
        (["shop/worker/__init__.py"], IMAGE, "/src"),
        (["src/shop/worker.py"], IMAGE | {"env": {"PYTHONPATH": "/lib:/src/src"}}, "/src"),
        (["requirements.txt"], {}, "/src"),
        (["requirements.txt"], IMAGE, None),
        (["billing/shop/worker.py", "worker.py", "shop/worker.pyi"], IMAGE, None),
        ([], IMAGE, None),
    ],
)
def test_worker_runs_in_the_folder_that_has_its_code(
    render: Render, files: list[str], image: dict[str, Any], folder: str | None
) -> None:
    code = {"consumer": {"handler": "shop.worker:app"}, "producer": {"source": "shop.worker:feed"}}

    release = render(with_files(dict.fromkeys(files, ""), **image) | code)

    for name in code:
        assert container(pod(release, name), name).get("workingDir") == folder


@pytest.mark.parametrize("path", ["/a", "../a", "a/../b", "./a", "a//b", "a/", ".", "..a", "a\\b"])
def test_unsafe_path_is_refused(render: Render, path: str) -> None:
    with pytest.raises(ValuesError, match="does not match pattern"):
        render(with_files({path: ""}))


def test_requirements_with_an_image_are_installed_beside_its_packages(render: Render) -> None:
    release = render(with_files({"requirements.txt": "sqlalchemy"}, **IMAGE))
    spec = pod(release, "consumer")
    install, main = spec["initContainers"][0], container(spec, "consumer")
    assert install["image"] == main["image"]
    assert install["command"][3:] == ["/opt/packages", "--requirements=/src/requirements.txt"]
    assert variables(main)["PYTHONPATH"] == "/src:/opt/packages/site-packages:/app"
    assert "binaryData" not in release.get("ConfigMap", "worker-installer").body
    assert NOTE in release.notes


def test_only_the_install_container_gets_the_index_and_its_login(render: Render) -> None:
    index = {
        "url": "https://packages.example.com/simple",
        "existingSecret": "{{ .Release.Name }}-pypi",
    }
    spec = pod(render({"workerDefaults": {"packageIndex": index}}), "consumer")
    install, *others = spec["initContainers"] + spec["containers"]
    assert variables(install)["PIP_INDEX_URL"] == index["url"]
    secret = {"name": "release-name-pypi", "key": "password"}
    assert variables(install)["INDEX_PASSWORD"] == {"secretKeyRef": secret}
    assert "pypi" not in str(others)


@pytest.mark.parametrize(
    ("values", "expected"),
    [
        (with_files({"a": "", "a/b/c.py": ""}), '"a" as a file and as a folder of "a/b/c.py"'),
        (
            {"workerDefaults": {"packageIndex": {"url": "https://me:hunter2@a/"}}},
            "without credentials",
        ),
        ({"networkPolicy": {"enabled": True}}, "networkPolicy.egress.workers"),
        (
            with_files({"requirements.txt": "a"}, **IMAGE) | {"networkPolicy": {"enabled": True}},
            "networkPolicy.egress.workers",
        ),
    ],
)
def test_values_that_cannot_install_are_refused(
    render: Render, values: dict[str, Any], expected: str
) -> None:
    (refusal,) = refusals(render, values)
    assert expected in refusal
    assert "hunter2" not in refusal


def test_workers_own_paths_come_first_and_keep_the_code_and_the_command(render: Render) -> None:
    consumer = {"env": {"PYTHONPATH": "/app/lib", "PATH": "/tools"}}
    release = render({**with_files({"shop.py": ""}), "consumer": consumer})
    (main,) = release.get("Deployment", "consumer").body["spec"]["template"]["spec"]["containers"]
    assert variables(main)["PYTHONPATH"] == "/app/lib:/src:/app"
    assert variables(main)["PATH"].startswith("/tools:/opt/packages/bin:")


@pytest.mark.parametrize(
    ("url", "port"), [("", 443), ("http://i/s", 80), ("http://i:3141/s", 3141)]
)
def test_refusal_for_missing_egress_names_the_port_of_the_index(
    render: Render, url: str, port: int
) -> None:
    with pytest.raises(ValuesError, match=rf"For example, \[{{ports: \[{{port: {port}}}\]}}\]"):
        render(
            {"networkPolicy": {"enabled": True}, "workerDefaults": {"packageIndex": {"url": url}}}
        )


def test_null_removes_the_code(render: Render) -> None:
    release = render({"workerDefaults": {"code": {"files": None}}})
    assert "/src" not in release.get("Deployment", "consumer").text
