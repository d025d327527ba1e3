"""The examples in the docstrings of the public API work."""

import doctest
from pathlib import Path

import pytest

import chartproof
from tests.support.charts import helm_create


@pytest.fixture(scope="module")
def project(tmp_path_factory: pytest.TempPathFactory) -> Path:
    folder = tmp_path_factory.mktemp("examples")
    chart = folder / "shop"
    helm_create(chart)
    schema = '{"properties": {"replicaCount": {"type": "integer"}}}'
    (chart / "values.schema.json").write_text(schema)
    (chart / "ci").mkdir()
    (chart / "ci/large-values.yaml").write_text("replicaCount: 5")
    return folder


@pytest.mark.parametrize("name", chartproof.__all__)
def test_public_name_has_an_example_that_runs(
    name: str, project: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.chdir(project)
    api = {public: getattr(chartproof, public) for public in chartproof.__all__}
    chart = chartproof.Chart.load(Path("shop"))
    names = {**api, "Path": Path, "chart": chart, "release": chartproof.render(chart)}
    example = doctest.DocTestParser().get_doctest(api[name].__doc__, names, name, None, None)

    result = doctest.DocTestRunner(optionflags=doctest.ELLIPSIS).run(example)

    assert result.attempted
    assert not result.failed
