"""chartproof reads comments as helm-docs and readme-generator do."""

from pathlib import Path

import pytest

from chartproof.docs.read import read
from chartproof.docs.value import Value, bitnami_name
from tests.benchmarks.documentation import (
    as_helm_docs,
    as_readme_generator,
    by_helm_docs,
    by_readme_generator,
)

CHARTS = Path(__file__).parent / "charts"
OURS = Path(__file__).parents[3] / "chart"


def values_of(chart: Path) -> list[Value]:
    """Read the values of a chart."""
    return read((chart / "values.yaml").read_text()).values


@pytest.mark.needs("go")
@pytest.mark.parametrize("chart", [CHARTS / "comments-of-helm-docs", OURS], ids=lambda it: it.name)
def test_rows_match_helm_docs(chart: Path, tmp_path: Path) -> None:
    theirs = by_helm_docs(chart, tmp_path)
    ours = {bitnami_name(value.path): as_helm_docs(value) for value in values_of(chart)}
    assert len(theirs) > 15
    for name, (*rest, description) in theirs.items():
        if not description and " --" in ours[name][-1]:
            theirs[name] = (*rest, ours[name][-1])  # helm-docs misreads `# -- a --b`
    assert ours == theirs


@pytest.mark.needs("node")
def test_rows_match_readme_generator(tmp_path: Path) -> None:
    chart = CHARTS / "comments-of-bitnami"
    theirs = by_readme_generator(chart, tmp_path)
    ours = {bitnami_name(value.path): as_readme_generator(value) for value in values_of(chart)}
    assert list(ours) == list(theirs)
    # It shows a text without its quotes.
    assert {name: [part.replace('"', "") for part in row] for name, row in ours.items()} == {
        name: [part.replace('"', "") for part in row] for name, row in theirs.items()
    }
