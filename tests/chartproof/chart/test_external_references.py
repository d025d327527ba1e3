"""Whatever a schema refers to, nothing is fetched from the network or read from the disk."""

import json
import threading
from collections.abc import Iterator
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

import pytest

from chartproof import Chart
from chartproof.chart.config.cases import Case
from chartproof.chart.helm.helm_sdk import package
from chartproof.chart.rendering.render import ValuesError, render
from chartproof.diff import CaseSelection, compare_charts
from chartproof.diff.reference import Source, load_charts
from chartproof.errors import InputError
from tests.chartproof.lint.unwaived import lint
from tests.support.inline import write_chart


class RecordingHandler(BaseHTTPRequestHandler):
    """Records the path of each request, and responds with 404."""

    paths: list[str]

    def do_GET(self) -> None:
        self.paths.append(self.path)
        self.send_error(404)

    def log_message(self, *_: object) -> None:
        """Don't log requests to stderr."""


@pytest.fixture
def chart(tmp_path: Path) -> Iterator[Path]:
    """Yield a chart whose schema refers to a local web server. Fail if it gets a request."""
    RecordingHandler.paths = []
    server = ThreadingHTTPServer(("127.0.0.1", 0), RecordingHandler)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    server_url = f"http://127.0.0.1:{server.server_port}"
    schema = {
        "$schema": f"{server_url}/schema",
        "definitions": {"text": {"type": "string"}},
        "properties": {
            "far": {"$ref": f"{server_url}/far"},
            "disk": {"$ref": "file:///dev/zero"},
            "near": {"$ref": "#/definitions/text"},
            "below": {"items": {"anyOf": [{"$dynamicRef": f"{server_url}/below"}]}},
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
    assert RecordingHandler.paths == []


def test_render_validates_against_the_local_part_of_a_schema(chart: Path) -> None:
    render(Chart.load(chart), {"far": 2})
    with pytest.raises(ValuesError, match="values at near: got number, want string"):
        render(Chart.load(chart), {"near": 2})


def test_lint_probes_values_despite_external_references(chart: Path) -> None:
    lint(Chart.load(chart), [Case("one"), Case("two", inline={"far": None})])


def test_diff_compares_folders_and_archives(chart: Path, tmp_path: Path) -> None:
    archive = package(chart, tmp_path, "2.0.0", None)
    schema = chart / "values.schema.json"
    schema.write_text(schema.read_text().replace('"string"', '"string", "maxLength": 3'))
    with load_charts(str(archive), str(chart), Source()) as (old, new):
        changes = compare_charts(old, new, CaseSelection()).changes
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
        '{"required": true}',
        '{"properties": {"a": {"type": 1}}}',
        '{"properties": {"a": {"type": [{}]}}}',
    ],
)
def test_schema_of_any_shape_is_read_without_hanging(tmp_path: Path, schema: str) -> None:
    files = {"values.yaml": "a: 1", "values.schema.json": schema}
    assert lint(write_chart(tmp_path / "chart", files), [Case("one")])


@pytest.mark.parametrize(
    "start",
    [
        b'"$schema": "https://json-schema.org/draft/2019-09/schema", "$recursiveRef"',
        b'"title": "caf\xe9", "$ref"',
    ],
)
def test_file_reference_is_never_read_however_it_is_spelled(tmp_path: Path, start: bytes) -> None:
    write_chart(tmp_path, {"never.json": "false"})
    (tmp_path / "values.schema.json").write_bytes(
        b'{%b: "file://%b/never.json"}' % (start, bytes(tmp_path))
    )
    render(Chart.load(tmp_path))


def test_schema_that_only_helm_can_parse_is_refused(tmp_path: Path) -> None:
    with pytest.raises(InputError, match=r"values\.schema\.json: .*5000 digits"):
        write_chart(tmp_path, {"values.schema.json": f'{{"maximum": {"1" * 5000}}}'})


def test_lint_follows_no_reference_of_a_schema_in_helmignore(chart: Path) -> None:
    schema = chart / "values.schema.json"
    schema.write_text(json.dumps(json.loads(schema.read_text())["properties"]["far"]))
    (chart / ".helmignore").write_text(schema.name)
    lint(Chart.load(chart), [Case("one")])


@pytest.mark.parametrize("own", ["https://example.invalid/v.json", "v.json"])
def test_reference_through_the_schemas_own_id_is_checked(tmp_path: Path, own: str) -> None:
    schema = {
        "$id": "https://example.invalid/v.json",
        "$defs": {"a": {"type": "string"}},
        "properties": {"a": {"$ref": f"{own}#/$defs/a"}},
    }
    with pytest.raises(ValuesError, match="values at a: got number, want string"):
        render(write_chart(tmp_path, {"values.schema.json": json.dumps(schema)}), {"a": 1})
