"""`lookup` finds the objects in `RenderOptions.objects`, as if they were in a cluster."""

import json
from pathlib import Path
from typing import Any

import pytest

from chartproof.chart.helm.options import RenderOptions
from chartproof.chart.rendering.render import TemplateError, render
from tests.support.charts import chart
from tests.support.inline import write_chart


def secret(name: str, namespace: str | None = None, **data: str) -> dict[str, Any]:
    metadata = {"name": name, **({"namespace": namespace} if namespace else {})}
    return {"apiVersion": "v1", "kind": "Secret", "metadata": metadata, "data": data}


def options(*objects: dict[str, Any], **others: Any) -> RenderOptions:
    """Return render options in which `lookup` finds these objects."""
    return RenderOptions(objects=tuple(map(json.dumps, objects)), **others)


def evaluate(tmp_path: Path, expression: str, given: RenderOptions) -> Any:
    """Render a template expression, and return its value."""
    files = {"templates/seen.yaml": f"seen: {{{{ {expression} | toJson }}}}"}
    (document,) = render(write_chart(tmp_path, files), {}, given).documents
    return document.body["seen"]


def test_lookup_lets_a_template_keep_an_existing_value() -> None:
    kept = render(chart("lookup"), {}, options(secret("kept", password="b2xk")))
    assert kept.get("Secret", "kept").body["stringData"] == {"password": "b2xk"}


def test_lookup_of_a_missing_object_is_empty() -> None:
    other = render(chart("lookup"), {}, options(secret("other", password="b2xk")))
    assert other.get("Secret", "kept").body["stringData"] == {"password": "new"}


@pytest.mark.parametrize(
    ("expression", "found"),
    [
        ('(lookup "v1" "Secret" "default" "a").data', {"k": "1"}),
        ('(lookup "v1" "Secret" "far" "a").data', {"k": "2"}),
        ('(lookup "v1" "Secret" "nowhere" "a")', {}),
        ('(lookup "v1" "Secret" "default" "b")', {}),
        ('len (lookup "v1" "Secret" "default" "").items', 1),
        ('len (lookup "v1" "Secret" "" "").items', 2),
        ('(lookup "v1" "ConfigMap" "default" "a")', {}),
        ('(lookup "apps/v1" "Deployment" "default" "a")', {}),
        ('(lookup "example.com/v1" "Queue" "default" "a").spec', {"size": 3}),
        ('(lookup "v1" "Namespace" "" "far").kind', "Namespace"),
        ('(lookup "v1" "Namespace" "far" "far").kind', "Namespace"),
    ],
)  # fmt: skip
def test_objects_are_found_by_kind_namespace_and_name(
    tmp_path: Path, expression: str, found: object
) -> None:
    queue = {
        "apiVersion": "example.com/v1",
        "kind": "Queue",
        "metadata": {"name": "a"},
        "spec": {"size": 3},
    }
    namespace = {"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": "far"}}
    given = options(secret("a", k="1"), secret("a", "far", k="2"), queue, namespace)
    assert evaluate(tmp_path, expression, given) == found


def test_object_without_namespace_is_in_the_release_namespace(tmp_path: Path) -> None:
    given = options(secret("a", k="1"), namespace="prod")
    expression = '(lookup "v1" "Secret" .Release.Namespace "a").data'
    assert evaluate(tmp_path, expression, given) == {"k": "1"}


def test_render_options_still_apply_with_lookup_objects(tmp_path: Path) -> None:
    given = options(secret("a"), kube_version="1.30", is_upgrade=True, release="shop")
    expression = "list .Capabilities.KubeVersion.Minor .Release.IsUpgrade .Release.Name"
    assert evaluate(tmp_path, expression, given) == ["30", True, "shop"]


def test_lookup_of_an_unserved_api_fails(tmp_path: Path) -> None:
    expression = 'lookup (printf "%s" "example.com/v1") "Queue" "default" "a"'
    with pytest.raises(TemplateError, match=r"example\.com/v1, Kind=Queue"):
        evaluate(tmp_path, expression, options(secret("a")))
