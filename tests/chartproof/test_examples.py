"""The examples in the docstrings of the public API work."""

import doctest
from pathlib import Path

import pytest

import chartproof
from chartproof.cli.scaffold import create


@pytest.fixture(scope="module")
def project(tmp_path_factory: pytest.TempPathFactory) -> Path:
    folder = tmp_path_factory.mktemp("examples")
    create(folder / "shop")
    return folder


@pytest.mark.parametrize("name", chartproof.__all__)
def test_public_name_has_an_example_that_runs(
    name: str, project: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.chdir(project)
    api = {public: getattr(chartproof, public) for public in chartproof.__all__}
    chart = chartproof.Chart.load(Path("shop/chart"))
    names = {**api, "Path": Path, "chart": chart, "release": chartproof.render(chart)}
    example = doctest.DocTestParser().get_doctest(api[name].__doc__, names, name, None, None)

    result = doctest.DocTestRunner(optionflags=doctest.ELLIPSIS).run(example)

    assert result.attempted
    assert not result.failed
