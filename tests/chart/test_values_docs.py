"""The generated pages and values.schema.json say what values.yaml says."""

import json
from pathlib import Path

from scripts.values_docs import CHART, PAGE, page, readme, schema
from tests.support.inline import write_chart


def test_page_of_values_matches_make_docs() -> None:
    assert PAGE.read_text("utf-8") == page(CHART), "run: make docs"


def test_readme_matches_make_docs() -> None:
    assert (CHART / "README.md").read_text("utf-8") == readme(CHART), "run: make docs"


def test_schema_matches_make_docs() -> None:
    assert (CHART / "values.schema.json").read_text("utf-8") == schema(CHART), "run: make docs"


def test_schema_gets_missing_and_changed_fields_and_keeps_its_layout(tmp_path: Path) -> None:
    old = {"properties": {"port": {"type": "integer", "default": 80}}}
    new = {"properties": {"port": {"description": "The port", "type": "integer", "default": 81}}}
    files = {
        "values.yaml": "# -- The port\nport: 81\n",
        "values.schema.json": json.dumps(old, indent=3),
    }
    write_chart(tmp_path, files)

    assert schema(tmp_path) == json.dumps(new, indent=3)
