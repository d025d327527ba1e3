"""Whatever a schema refers to, nothing is fetched from the network or read from the disk."""

import json
import threading
from collections.abc import Iterator
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

import pytest

from chartproof.chart import Chart
from chartproof.chart.cases import Case
from chartproof.chart.helm_sdk import package
from chartproof.chart.render import ValuesError, render
from chartproof.diff import Wanted, judge
from chartproof.diff.reference import Source, both
from chartproof.lint.run import lint
from tests.support.inline import write_chart


class Asked(BaseHTTPRequestHandler):
    """Notes what it is asked for, and has nothing."""

    paths: list[str]

    def do_GET(self) -> None:
        self.paths.append(self.path)
        self.send_error(404)

    def log_message(self, *_: object) -> None:
        """Say nothing."""


@pytest.fixture
def chart(tmp_path: Path) -> Iterator[Path]:
    """Give a chart whose schema refers to a server in every way, and fail if that is asked."""
    Asked.paths = []
    server = ThreadingHTTPServer(("127.0.0.1", 0), Asked)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    there = f"http://127.0.0.1:{server.server_port}"
    schema = {
        "$schema": f"{there}/schema",
        "definitions": {"text": {"type": "string"}},
        "properties": {
            "far": {"$ref": f"{there}/far"},
            "disk": {"$ref": "file:///dev/zero"},
            "near": {"$ref": "#/definitions/text"},
            "below": {"items": {"anyOf": [{"$dynamicRef": f"{there}/below"}]}},
        },
    }
    files = {
        "values.yaml": "{far: 1, disk: 1, near: a, below: [1]}",
        "values.schema.json": json.dumps(schema),
        "templates/a.yaml": "{apiVersion: v1, kind: ConfigMap, metadata: {name: a}}",
    }
    write_chart(tmp_path / "chart", files)
    yield tmp_path / "chart"
    server.shutdown()
    server.server_close()
    assert Asked.paths == []


def test_a_render_holds_values_against_what_the_schema_itself_says(chart: Path) -> None:
    render(Chart.load(chart), {"far": 2})
    with pytest.raises(ValuesError, match="values at near: got number, want string"):
        render(Chart.load(chart), {"near": 2})


def test_lint_tries_values_all_the_same(chart: Path) -> None:
    lint(Chart.load(chart), [Case("one"), Case("two", inline={"far": None})])


def test_a_diff_compares_folders_and_archives(chart: Path, tmp_path: Path) -> None:
    archive = package(chart, tmp_path, "2.0.0", None)
    schema = chart / "values.schema.json"
    schema.write_text(schema.read_text().replace('"string"', '"string", "maxLength": 3'))
    with both(str(archive), str(chart), Source()) as (old, new):
        changes = judge(old, new, Wanted()).changes
    assert [change.field for change in changes if change.rule == "value-narrowed"] == ["near"]


@pytest.mark.parametrize(
    "schema",
    [
        "true",
        '{"properties": {"a": true}}',
        '{"properties": {"a": {"$ref": "#/kinds/0"}}, "kinds": [{"type": "integer"}]}',
        '{"$ref": "#/$defs/a", "$defs": {"a": {"$ref": "#/$defs/b"}, "b": {"$ref": "#/$defs/a"}}}',
        '{"$ref": "#/"}',
        '{"properties": [1]}',
    ],
)
def test_a_schema_of_any_shape_is_read_to_an_end(tmp_path: Path, schema: str) -> None:
    files = {"values.yaml": "a: 1", "values.schema.json": schema}
    assert lint(write_chart(tmp_path / "chart", files), [Case("one")])
