"""The tutorial "Test your values" and its guides work, against a chart repository on loopback."""

import re
from collections.abc import Iterator
from pathlib import Path

import pytest

from chartproof import yamlio
from chartproof.publish.package import package
from tests.support.clones import REPOSITORY, git
from tests.support.guide import check_page, follow, read_files, read_page, section
from tests.support.helm import homes
from tests.support.publishing_pages import WEB
from tests.support.tools import HELM4
from tests.support.web_server import index, serving

pytestmark = pytest.mark.slow

FIRST_STEPS = (
    "Name the chart",
    "Add your environments",
    "Take the snapshots",
    "Check each pull request",
)
PAGES = ("getting-started/test-your-values.md", "guides/chart/code.md", "guides/chart/gitops.md")
AFTER_A_CHANGE_OF_CODE = """
```console
$ workers values orders:app > shop/values.yaml
$ chartproof test
$ chartproof diff --strict --changed-since HEAD
$ chartproof test --update
$ git diff -- tests
```
"""


@pytest.fixture(scope="module")
def page(tmp_path_factory: pytest.TempPathFactory) -> Iterator[str]:
    """Publish two versions of our chart, and provide the pages with their repository's address."""
    folder = tmp_path_factory.mktemp("published")
    with serving() as site:
        names = {}
        for version in ("1.0.0", "1.0.1"):
            archive = package(REPOSITORY / "chart", folder, version=version, allow_dirty=True).path
            site.pages[f"/{archive.name}"] = archive.read_bytes()
            names[version] = archive.name

        site.pages["/index.yaml"] = index(names, "rabbitmq-workers")
        yield "".join(map(read_page, PAGES)).replace(f"http://{WEB}", site.url)


@pytest.fixture
def project(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """Provide the reader's empty folder."""
    for name, text in homes(tmp_path / "helm").items():
        monkeypatch.setenv(name, text)
    for who in ("AUTHOR", "COMMITTER"):
        monkeypatch.setenv(f"GIT_{who}_NAME", "Reader")
        monkeypatch.setenv(f"GIT_{who}_EMAIL", "reader@example.com")

    (tmp_path / "project").mkdir()
    return tmp_path / "project"


def check_deployment(text: str, project: Path) -> None:
    """Follow a section that ends with Helm, which must render the consumer of the snapshots."""
    without_cluster = text.replace("helm upgrade --install", "helm template")
    outcomes = [*follow(without_cluster, project, str(HELM4.path().parent))]
    assert [outcome.printed for outcome in outcomes if outcome.code] == []

    snapshot = project / "tests/shop/snapshots/prod/consumer-deployment.yaml"
    tested = yamlio.load(snapshot.read_text())
    (deployed,) = (
        body
        for body in yamlio.load_all(outcomes[-1].printed)
        if body and body["kind"] == "Deployment"
        if body["metadata"]["name"] == tested["metadata"]["name"]
    )
    assert deployed["metadata"]["namespace"] == tested["metadata"]["namespace"]
    assert deployed["spec"]["replicas"] == tested["spec"]["replicas"] == 8
    assert deployed["spec"]["template"]["spec"] == tested["spec"]["template"]["spec"]


@pytest.mark.needs("helm4")
def test_reader_gets_from_an_empty_folder_to_deploying_what_was_tested(
    page: str, project: Path
) -> None:
    for heading in FIRST_STEPS:
        assert not any(check_page(section(page, heading), project)), heading

    assert check_page(section(page, "Change a value"), project) == [0, 0, 0, 1, 0, 0, 0]
    assert "50000" in git(project, "show", "--", "tests")

    assert check_page(section(page, "Check the upgrade"), project) == [0, 0, 0, 1, 0, 0, 0, 0]

    assert not any(check_page(section(page, "Upgrade the chart"), project))
    check_deployment(section(page, "Deploy what you tested"), project)

    app = read_files("guides/workers/without-the-chart.md")["orders.py"]
    (project / "orders.py").write_text(app)
    check_deployment(section(page, "Test the generated values"), project)
    snapshots = [file.read_text() for file in project.glob("tests/shop/snapshots/prod/*")]
    assert not any('print("booked", order' in text for text in snapshots)

    git(project, "add", "--all")
    git(project, "commit", "--message", "Add the app")
    (project / "orders.py").write_text(app.replace('"booked"', '"saved"'))
    outcomes = [*follow(AFTER_A_CHANGE_OF_CODE, project)]
    assert [outcome.code for outcome in outcomes] == [0, 1, 0, 0, 0]
    assert len(set(re.findall(r"secretName: \S+-worker-code-\w+", outcomes[-1].printed))) == 2
    assert not any('"saved"' in outcome.printed for outcome in outcomes)


def test_snapshots_of_an_empty_environment_leave_out_our_source(page: str, project: Path) -> None:
    assert not any(check_page(section(page, "Name the chart"), project))
    (project / "shop/chartproof.yaml").write_text("chart: rabbitmq-workers")
    (project / "shop/values-prod.yaml").touch()

    steps = "```console\n$ chartproof dependencies\n$ chartproof test --update\n```"
    assert [outcome.code for outcome in follow(steps, project)] == [0, 0]

    files = project.glob("tests/shop/snapshots/prod/*")
    lines = sum(file.read_text().count("\n") for file in files)
    print(f"\n{lines} lines of snapshots")
    assert 1000 < lines < 3200


def test_wrapper_chart_for_argo_cd_and_flux_gets_its_nested_values(
    page: str, project: Path
) -> None:
    git(project, "init")

    assert check_page(section(page, "Test what you deploy"), project) == [0, 0, 0, 0]

    (broker,) = project.glob("tests/wrapper/snapshots/prod/*broker-statefulset.yaml")
    assert yamlio.load(broker.read_text())["spec"]["replicas"] == 3
