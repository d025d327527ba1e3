"""A file as people and editors save it gives the same result as a clean one, or a clear error."""

import json
import subprocess
from collections.abc import Callable
from pathlib import Path

import pytest

from chartproof import Chart, load_values, render, yamlio
from chartproof.errors import InputError
from tests.support.archives import packed
from tests.support.clones import commit
from tests.support.command_line import Run
from tests.support.files import write
from tests.support.inline import CHART_YAML, write_chart
from tests.support.tools import HELM4

Save = Callable[[str], str]
BOM = "\ufeff"
WAYS: dict[str, Save] = {
    "clean": lambda text: text,
    "crlf": lambda text: text.replace("\n", "\r\n"),
    "bom": lambda text: BOM + text,
    "no final newline": lambda text: text.rstrip("\n"),
    "leading separator": lambda text: f"---\n{text}",
    "trailing separator": lambda text: f"{text}---\n",
    "trailing separator and crlf": lambda text: f"{text}--- # end\n".replace("\n", "\r\n"),
    "document end": lambda text: f"{text}...\n",
    "joined to a file with a bom": lambda text: f"{text}---\n{BOM}# more\n",
}
MAP = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\n"
FILES = {
    "Chart.yaml": CHART_YAML,
    "values.yaml": "text: first\n",
    "templates/a.yaml": MAP + "data: {text: {{ toJson .Values.text }} }\n",
    "ci/long-values.yaml": "text: |\n  café\n  abc\n",
    "chartproof.yaml": "cases:\n  short:\n    values: {text: b}\n",
}

each_way = pytest.mark.parametrize("save", WAYS.values(), ids=WAYS)


@pytest.fixture(autouse=True)
def clone(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    write(Path("chart"), FILES)
    commit(tmp_path)


def save_again(file: str, save: Save) -> None:
    Path(file).write_bytes(save(Path(file).read_text("utf-8")).encode())


@each_way
@pytest.mark.parametrize("file", ["chartproof.yaml", "values.yaml", "ci/long-values.yaml"])
def test_snapshots_match_however_an_input_is_saved(chartproof: Run, file: str, save: Save) -> None:
    chartproof("test", "--update")

    save_again(f"chart/{file}", save)

    assert chartproof("test") == (0, "chartproof: 3 cases, 3 snapshots unchanged\n", "")


@each_way
def test_baseline_accepts_its_findings_however_it_is_saved(chartproof: Run, save: Save) -> None:
    write(Path("chart"), {"templates/b.yaml": MAP})
    assert chartproof("lint", "--quick").code == 1
    chartproof("lint", "--update-baseline")

    save_again("chartproof-baseline.yaml", save)

    assert chartproof("lint", "--quick").code == 0


@each_way
def test_index_keeps_its_entries_however_it_is_saved(chartproof: Run, save: Save) -> None:
    chartproof("publish", packed(Path()), "--to", "site", "--apply")
    save_again("site/index.yaml", save)

    done = chartproof("publish", packed(Path(), version="1.1.0"), "--to", "site", "--apply")

    entries = yamlio.load(Path("site/index.yaml").read_text())["entries"]["shop"]
    assert done.code == 0
    assert [entry["version"] for entry in entries] == ["1.1.0", "1.0.0"]


@pytest.mark.parametrize("file", ["Chart.yaml", "Chart.lock"])
def test_trailing_separator_in_helms_own_file_is_accepted(chartproof: Run, file: str) -> None:
    write(Path("chart"), {"Chart.lock": "dependencies: []\n"})
    save_again(f"chart/{file}", WAYS["trailing separator"])

    assert chartproof("dependencies").code == 0
    assert chartproof("lint", "--quick").code == 0


def test_second_document_of_settings_is_refused_by_its_line(chartproof: Run) -> None:
    save_again("chart/chartproof.yaml", lambda text: f"{text}---\nmasks: []\n")

    code, _, err = chartproof("test", "chart")

    assert code == 2
    assert err.startswith("chart/chartproof.yaml:5: expected one YAML document")


@pytest.mark.parametrize("rest", [f"{BOM}more: 1\n", f"---\n{BOM}text: a\nb: 1\n", "...\nb: [\n"])
@pytest.mark.parametrize("file", ["values.yaml", "ci/long-values.yaml"])
def test_values_that_only_helm_can_parse_are_linted(chartproof: Run, file: str, rest: str) -> None:
    save_again(f"chart/{file}", lambda text: text + rest)

    assert chartproof("lint", "--quick").code == 0


@pytest.mark.parametrize("file", ["values.yaml", "ci/long-values.yaml"])
def test_byte_order_mark_that_helm_refuses_is_named(chartproof: Run, file: str) -> None:
    write(Path("chart"), {file: f"a: 1\n{BOM}# more\nb: 2\n"})

    assert f"chart/{file}:2: has a byte order mark" in chartproof("lint", "--quick").err


@pytest.mark.parametrize("text", ["a:\xa01\nb: 2\n", "a: 1\nb:\xa02\n"])
def test_no_break_space_that_breaks_a_file_is_named(chartproof: Run, text: str) -> None:
    write(Path("chart"), {"chartproof.yaml": text})

    assert "no-break space" in chartproof("test").err


def test_utf16_file_is_refused_with_the_cure() -> None:
    Path("prod.yaml").write_text("text: a\n", "utf-16")

    with pytest.raises(InputError, match=r"^prod\.yaml: not UTF-8 text\. Save it as UTF-8$"):
        load_values([Path("prod.yaml")])


@pytest.mark.parametrize("encoding", ["utf-16", "utf-16-le", "utf-16-be"])
@pytest.mark.parametrize("name", ["default/a-configmap.yaml", "same/same-as-default.txt"])
def test_utf16_snapshot_is_named_and_an_update_repairs_it(
    chartproof: Run, name: str, encoding: str
) -> None:
    write(Path("chart"), {"ci/same-values.yaml": ""})
    chartproof("test", "--update")
    file = Path("tests/chart/snapshots", name)
    file.write_text(file.read_text(), encoding)

    code, out, _ = chartproof("test")

    assert code == 1
    assert f"\n{file}: not UTF-8 text. Save it as UTF-8\n" in out
    assert "x00" not in out
    assert "deleted" not in chartproof("test", "--update").out
    assert chartproof("test").code == 0


@pytest.mark.needs("helm4")
@each_way
@pytest.mark.parametrize("style", ["|", "|-", "|+", ">"])
def test_block_scalar_at_the_end_of_values_renders_as_in_helm(style: str, save: Save) -> None:
    Path("prod.yaml").write_bytes(save(f"text: {style}\n  a\n  b\n").encode())
    command = [str(HELM4.path()), "template", "chart", "-f", "prod.yaml"]

    expected = subprocess.run(command, check=True, capture_output=True, text=True).stdout

    assert str(render(Chart.load(Path("chart")), load_values([Path("prod.yaml")]))) == expected


@pytest.mark.parametrize(("end", "text"), [("|\n    abc", "abc\n"), ("|-\n    abc", "abc")])
def test_block_scalar_at_the_end_of_a_template_is_read_as_installed(end: str, text: str) -> None:
    release = render(write_chart(Path("other"), {"templates/a.yaml": f"{MAP}data:\n  a: {end}"}))

    assert release.manifests[0].body == yamlio.load(str(release))
    assert json.dumps(text) in json.dumps(release.manifests[0].body)


def test_later_of_a_key_and_a_merge_wins_in_a_template_and_in_a_case(chartproof: Run) -> None:
    own, merge = "  tier: own\n", "  <<: {tier: merged}\n"
    inline = "cases: {short: {values: {text: own, <<: {text: merged}}}}"
    other = MAP.replace("name: a", "name: b") + "data:\n"
    write(Path("chart"), {"templates/b.yaml": other + own + merge, "chartproof.yaml": inline})
    chartproof("test", "--update")

    assert "tier: merged" in Path("tests/chart/snapshots/default/b-configmap.yaml").read_text()
    assert "text: merged" in Path("tests/chart/snapshots/short/a-configmap.yaml").read_text()

    write(Path("chart"), {"templates/b.yaml": other + merge + own})

    assert chartproof("test").code == 1
