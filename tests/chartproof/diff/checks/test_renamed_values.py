"""Renamed values are detected, without false matches."""

from pathlib import Path
from typing import Any

import pytest

from chartproof.chart.values import paths
from chartproof.diff import compare_charts
from chartproof.diff.checks.values import guess_new_name
from tests.support.inline import CHART_YAML, write_chart


@pytest.mark.parametrize(
    ("gone", "default", "added", "found"),
    [
        ("port", 80, {"service": {"port": 80, "type": "ClusterIP"}}, "service.port"),
        ("web.replicas", 3, {"web.replicaCount": 3, "db.replicas": 5}, "web.replicaCount"),
        ("persistance", {"size": "8Gi"}, {"persistence": {"size": "8Gi"}}, "persistence"),
        ("logLevel", "info", {"log": {"level": "info"}}, "log.level"),
        ("metrics.enabled", False, {"monitoring": {"enabled": False}}, None),
        ("identities.bootstrap.enabled", True, {"exchange": {"hook": {"enabled": True}}}, None),
        ("color", "red", {"size": 3, "shape": "round"}, None),
        ("image", "nginx", {"image": {"name": "nginx"}}, "image.name"),
        ("color", "red", {}, None),
    ],
)
def test_removed_value_matches_the_most_similar_added_one_or_none(
    gone: str, default: Any, added: dict[str, Any], found: str | None
) -> None:
    candidates = [
        (tuple(".".join(map(str, path)).split(".")), value) for path, value in paths(added)
    ]
    guess = guess_new_name((tuple(gone.split(".")), default), candidates)
    assert (guess and ".".join(map(str, guess))) == found


def with_subchart(folder: Path, key: str, dependencies: str, values: str = "", depth: int = 1):
    """Write a chart whose subchart `sub` reads the value `key`, at some depth."""
    needs = f"dependencies: {dependencies}"
    files = {
        "Chart.yaml": CHART_YAML + needs,
        "values.yaml": values,
        "charts/sub/Chart.yaml": CHART_YAML.replace("shop", "sub"),
        "charts/sub/values.yaml": f"{key}: 8080",
        "charts/sub/templates/a.yaml": "apiVersion: v1\nkind: ConfigMap\n"
        f"metadata: {{name: {{{{ .Chart.Name }}}} }}\ndata: {{a: '{{{{ .Values.{key} }}}}'}}",
    }
    if depth == 2:
        files = {f"charts/shop/{name}": text for name, text in files.items()}
        files["Chart.yaml"] = CHART_YAML.replace("shop", "mall")
        files["Chart.yaml"] += "dependencies: [{name: shop, version: 1.0.0}]"
    return write_chart(folder, files)


ALIASED = "[{name: sub, version: 1.0.0, alias: op}]"
TWICE = "[{name: sub, version: 1.0.0, alias: op}, {name: sub, version: 1.0.0}]"


@pytest.mark.parametrize(
    ("dependencies", "depth", "keys"),
    [(ALIASED, 1, ["op"]), (TWICE, 1, ["op", "sub"]), (ALIASED, 2, ["shop.op"])],
)
def test_value_of_an_aliased_subchart_has_the_name_that_users_set(
    tmp_path: Path, dependencies: str, depth: int, keys: list[str]
) -> None:
    charts = (with_subchart(tmp_path / it, it, dependencies, "", depth) for it in ("port", "ports"))

    renamed = [it for it in compare_charts(*charts).changes if it.rule == "value-renamed"]

    assert [(it.field, it.message.rpartition(" ")[2]) for it in renamed] == [
        (f"{key}.port", f"{key}.ports") for key in keys
    ]


def test_changed_value_is_named_by_its_alias_in_requirements_yaml(tmp_path: Path) -> None:
    files = {
        "Chart.yaml": CHART_YAML.replace("v2", "v1"),
        "requirements.yaml": f"dependencies: {ALIASED}",
        "charts/sub/Chart.yaml": CHART_YAML.replace("shop", "sub"),
    }
    old, new = (
        write_chart(tmp_path / port, {**files, "charts/sub/values.yaml": f"port: {port}"})
        for port in ("80", "81")
    )

    assert [change.field for change in compare_charts(old, new).changes] == ["op.port"]


@pytest.mark.parametrize("key", ["op", "sub"])
def test_parents_new_default_for_one_copy_of_a_subchart_changes_only_that_copy(
    tmp_path: Path, key: str
) -> None:
    old = with_subchart(tmp_path / "old", "port", TWICE)
    new = with_subchart(tmp_path / "new", "port", TWICE, f"{key}: {{port: 80}}")

    changes = [it for it in compare_charts(old, new).changes if it.subject == "values"]

    assert [(it.rule, it.field) for it in changes] == [("default-changes", f"{key}.port")]
