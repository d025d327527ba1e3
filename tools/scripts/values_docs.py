"""Documents the chart's values from their comments in values.yaml, for `make docs`.

helm-docs makes docs/reference/values.md and the chart's README.md. The tables of values aren't in
the README, because Helm stores that file in the release's Secret, which holds only 1 MiB.

The schema gets the same descriptions and defaults, for editors to show. The schema is formatted by
hand, so only those two fields are rewritten.
"""

import json
import sys
from collections import defaultdict
from functools import reduce
from operator import getitem
from pathlib import Path
from typing import Any

import yaml

from chartproof.errors import ChartproofError
from chartproof.shell import run
from devcluster.host.programs import Program

CHART = Path(__file__).parents[2] / "chart"
PAGE = CHART.parent / "docs/reference/values.md"
HELM_DOCS = Program("helm-docs", "helm-docs", "1.14.2")
PAGE_TEMPLATE = Path(__file__).with_name("values.md.gotmpl")
DESCRIPTIONS_TEMPLATE = Path(__file__).with_name("descriptions.gotmpl")


def main() -> None:
    """Write the page of values, README.md and values.schema.json."""
    PAGE.write_text(page(CHART), "utf-8")
    (CHART / "README.md").write_text(readme(CHART), "utf-8")
    (CHART / "values.schema.json").write_text(schema(CHART), "utf-8")


def page(chart: Path) -> str:
    """Return the text of docs/reference/values.md."""
    return _helm_docs(chart, PAGE_TEMPLATE)


def readme(chart: Path) -> str:
    """Return the text of README.md."""
    return _helm_docs(chart, chart / "README.md.gotmpl")


def schema(chart: Path) -> str:
    """Return the text of values.schema.json, with the descriptions and defaults of values.yaml."""
    text = (chart / "values.schema.json").read_text("utf-8")
    (root,) = yaml.compose_all(text)  # JSON is YAML, and PyYAML's nodes know their positions.

    edits = [
        _edit(text, node, field, contents[0])
        for (node, field), contents in _wanted_fields(chart, root).items()
        # Skip a field if the values that share its definition disagree, as image defaults do.
        if all(content == contents[0] for content in contents)
        # A null means that the value has no default.
        and contents[0] is not None
    ]
    for start, end, new in sorted(edits, reverse=True):
        text = text[:start] + new + text[end:]
    return text


def _helm_docs(chart: Path, template: Path) -> str:
    options = [
        "--dry-run",
        "--chart-to-generate=.",
        "--sort-values-order=file",
        f"--template-files={template}",
    ]
    return run([HELM_DOCS.path(), *options], cwd=chart, timeout=60).stdout


def _wanted_fields(chart: Path, root: yaml.Node) -> dict[tuple[yaml.Node, str], list[Any]]:
    """Return the wanted contents of each `description` and `default` field, by node and field.

    A field gets several contents if several values share its definition.
    """
    values = yaml.safe_load((chart / "values.yaml").read_text("utf-8"))
    descriptions = yaml.safe_load(_helm_docs(chart, DESCRIPTIONS_TEMPLATE))

    wanted = defaultdict(list)
    for key, description in descriptions.items():
        node = _find_property(root, key)
        if node is None:
            continue
        wanted[_owner(root, node, "description"), "description"].append(description)

        default = reduce(getitem, key.split("."), values)
        if not _properties(root, node):
            wanted[_owner(root, node, "default"), "default"].append(default)
    return wanted


def _find_property(root: yaml.Node, key: str) -> yaml.Node | None:
    node = root
    for name in key.split("."):
        properties = _properties(root, node)
        if name not in properties:
            return None
        node = properties[name]
    return node


def _properties(root: yaml.Node, node: yaml.Node) -> dict[str, yaml.Node]:
    fields = _fields(_owner(root, node, "properties"))
    return _fields(fields["properties"]) if "properties" in fields else {}


def _owner(root: yaml.Node, node: yaml.Node, field: str) -> yaml.Node:
    """Return the definition that a schema inherits a field from, or else the schema itself."""
    fields = _fields(node)
    if field in fields or "$ref" not in fields:
        return node

    definitions = _fields(_fields(root)["definitions"])
    definition = definitions[fields["$ref"].value.removeprefix("#/definitions/")]
    return definition if field in _fields(definition) else node


def _fields(node: yaml.Node) -> dict[str, yaml.Node]:
    return {key.value: value for key, value in node.value}


def _edit(text: str, node: yaml.Node, field: str, content: Any) -> tuple[int, int, str]:
    """Return the edit that sets a field: the start and end of the old text, and the new text."""
    encoded = json.dumps(content, ensure_ascii=False)
    if old := _fields(node).get(field):
        return old.start_mark.index, old.end_mark.index, encoded

    first_key, _ = node.value[0]
    start = first_key.start_mark.index
    space = text[node.start_mark.index + 1 : start] or " "
    return start, start, f'"{field}": {encoded},{space}'


if __name__ == "__main__":
    try:
        main()
    except ChartproofError as error:
        sys.exit(str(error))
