"""A chart under review can't choose what the reviewer sees, or give orders to a CI runner."""

import json
import re
import shutil
import subprocess
from pathlib import Path

import pytest

from tests.support.clones import commit, git
from tests.support.command_line import CHARTPROOF, Run, runner
from tests.support.helm import HELMS, Helm
from tests.support.inline import CHART_YAML, write_chart

OLD = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: old}\n"
NEW = OLD.replace("old", "new")
COMMAND = re.compile(r"^\s*::stop-commands|##(vso)?\[", re.MULTILINE)


@pytest.fixture
def run(tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]) -> Run:
    """Provide a function that runs `chartproof` in a clone whose chart `c` differs from main."""
    monkeypatch.chdir(tmp_path)
    write_chart(Path("c"), {"templates/a.yaml": OLD})
    commit(Path())
    Path("c/templates/a.yaml").write_text(NEW)
    return runner(monkeypatch, capsys)


def subchart(folder: str, name: str, api: str = "v2", more: str = "") -> dict[str, str]:
    """Return a subchart's files. It renders an object that is named after its folder."""
    return {
        f"{folder}/Chart.yaml": f"apiVersion: {api}\nname: '{name}'\nversion: 1.0.0\n{more}",
        f"{folder}/templates/{Path(folder).name}.yaml": OLD.replace("old", folder),
    }


def depending_on(path: str) -> str:
    return f"{CHART_YAML}dependencies: [{{name: a, version: 1.0.0, repository: file://{path}}}]"


def write(files: dict[str, str]) -> None:
    for name, text in files.items():
        Path("c", name).parent.mkdir(parents=True, exist_ok=True)
        Path("c", name).write_text(text, "utf-8")


@pytest.mark.parametrize(
    ("command", "name"),
    [
        ("render c", r"x\templates\a.yaml"),
        ("test c", r"x\templates\a.yaml"),
        ("diff git:main c", r"x\templates\a.yaml"),
        ("package c", r"x\values.schema.json"),
    ],
)
def test_file_name_with_a_backslash_is_refused(run: Run, command: str, name: str) -> None:
    write({name: OLD})
    code, output, errors = run(*command.split())
    assert code != 0
    assert f"{name}: has a backslash" in output + errors


def test_file_name_with_a_backslash_in_helmignore_is_harmless(run: Run) -> None:
    write({r"x\templates\a.yaml": OLD, ".helmignore": "x*"})
    assert NEW in run("render", "c").out


@pytest.mark.parametrize(
    "files",
    [
        *(subchart("charts/a", name) for name in ("_a", ".a", "..", ".", "a.prov", r"a\b")),
        subchart("charts/a", "a") | subchart("charts/a/charts/b", "_b"),
        {"files/a": "\ufeff\ufeffa"},
    ],
)
def test_chart_that_changes_when_it_is_packaged_is_refused(run: Run, files: dict[str, str]) -> None:
    write(files)
    assert run("render", "c").code == 2


@pytest.mark.needs("helm3", "helm4")
@pytest.mark.parametrize(
    "files",
    [
        subchart("charts/a", "a", "v1") | {"charts/a/.helmignore": "a.yaml"},
        subchart("charts/a", "a", "v1") | subchart("charts/b", "b") | {".helmignore": "b/"},
        subchart("charts/a", "a") | subchart("charts/b", "a") | subchart("charts/_c", "c"),
        subchart("charts/a", "a", "v1", "dependencies: [{name: b, version: 1.0.0, tags: [b]}]")
        | subchart("charts/a/charts/b", "b")
        | {"charts/a/requirements.yaml": "{}", "values.yaml": "tags: {b: false}"},
        subchart("charts/a", "a")
        | subchart(
            "charts/a/charts/b", "b", "v1", "dependencies: [{name: d, version: 1.x, tags: [d]}]"
        )
        | subchart("charts/a/charts/b/charts/d", "d")
        | {"values.yaml": "tags: {d: false}"},
        subchart("charts/a", "a")
        | {"Chart.yaml": depending_on("charts/a"), "charts/a/.helmignore": "a.yaml"},
    ],
)
def test_unusual_subcharts_render_the_objects_that_helm_does(
    run: Run, files: dict[str, str], tmp_path: Path
) -> None:
    write(files)
    actual = sorted(re.findall("name: .*", run("render", "c").out))
    for program in HELMS.values():
        helm_output = Helm(program, tmp_path / "home")("template", "c")
        assert actual == sorted(re.findall("name: .*", helm_output))


def test_copy_of_a_local_dependency_that_differs_from_its_source_is_a_warning(run: Run) -> None:
    write(subchart("../a", "a") | {"Chart.yaml": depending_on("../a")})
    run("package", "a", "--destination=c/charts", "--allow-dirty")
    assert "differs from its source" not in run("lint", "c").out

    write({"../a/templates/a.yaml": OLD})
    assert "warning: the copy of a in charts/ differs from its source" in run("lint", "c").out


def test_diff_of_an_archive_shows_what_its_helmignore_lists(run: Run) -> None:
    write({".helmignore": "a.yaml"})
    archive = shutil.make_archive("c", "gztar", base_dir="c")
    assert "ConfigMap/new" in run("diff", "main:c", archive).out


def test_chart_that_became_a_link_is_compared_with_its_old_files(run: Run) -> None:
    write_chart(Path("d"), {"templates/a.yaml": OLD})
    commit(Path())
    shutil.rmtree("c")
    Path("c").symlink_to("d")
    assert "ConfigMap/old" in run("diff", "git:main", "c").out
    assert "ConfigMap/old" in run("diff", "c", "--changed-since=main").out


def test_bare_repository_in_the_chart_does_not_redefine_a_revision(run: Run) -> None:
    expected = run("diff", "git:main", "c")
    git(Path(), "init", "--quiet", "--bare", "--initial-branch=main", "c")
    forged = ("--git-dir=c", "--work-tree=.")
    git(Path(), *forged, "add", "c/Chart.yaml", "c/templates")
    git(Path(), *forged, "commit", "--message=Forge")
    Path("c/config").write_text("[core]\nrepositoryformatversion = 0\nworktree = ..\n")

    assert "ConfigMap/new" in expected.out
    assert run("diff", "git:main", "c") == expected
    assert "M c/templates/a.yaml" in run("package", "c").err


@pytest.mark.parametrize("reference", ["git:main", "main:c", "oci://example.invalid/c"])
def test_folder_that_is_named_like_a_reference_is_refused(run: Run, reference: str) -> None:
    write_chart(Path(reference), {"templates/a.yaml": NEW})
    code, _, errors = run("diff", reference, "c")
    assert (code, f"write ./{reference}" in errors) == (2, True)
    assert run("diff", f"./{reference}", "c").code == 0


def test_new_gitattributes_do_not_rewrite_the_old_revision(run: Run) -> None:
    expected = run("diff", "git:main", "c")
    Path(".gitattributes").write_text("a.yaml working-tree-encoding=UTF-16")
    assert run("diff", "git:main", "c") == expected


@pytest.mark.parametrize(
    "command",
    ["test c", "render c", "lint c", "lint c -o github", "lint c -o junit", "coverage c"],
)
def test_failure_message_starts_no_workflow_command(run: Run, command: str) -> None:
    text = r"\n::stop-commands::x\n\u00a0 ::stop-commands::x ##[error]x ##vso[task.complete]"
    write({"templates/a.yaml": f'{{{{ fail "{text}" }}}}'})
    _, output, errors = run(*command.split())
    assert "stop-commands" in output + errors
    assert not COMMAND.search(output + errors)


def test_json_with_an_escaped_command_stays_valid(run: Run) -> None:
    write({"templates/a.yaml": '{{ fail "##[error]x" }}'})
    output = run("lint", "c", "-o", "json").out
    assert not COMMAND.search(output)
    assert "error]x" in str(json.loads(output))


def test_manifest_with_a_workflow_command_is_rendered_in_ci_only_into_a_file(
    run: Run, monkeypatch: pytest.MonkeyPatch
) -> None:
    manifest = f"{NEW}data:\n  a: |\n    ::stop-commands::x\n"
    write({"templates/a.yaml": manifest})
    assert manifest in run("render", "c").out

    monkeypatch.setenv("GITHUB_ACTIONS", "true")
    piped = subprocess.run([CHARTPROOF, "render", "c"], capture_output=True, text=True)
    assert (piped.returncode, piped.stdout) == (2, "")
    with Path("out").open("w") as file:
        subprocess.run([CHARTPROOF, "render", "c"], stdout=file, check=True)
    assert manifest in Path("out").read_text()


def test_manifest_with_css_or_ipv6_is_rendered_in_ci(
    run: Run, monkeypatch: pytest.MonkeyPatch
) -> None:
    manifest = f"{NEW}data:\n  a: |\n    ::selection {{}}\n    ::1 fe80::1\n"
    write({"templates/a.yaml": manifest})
    monkeypatch.setenv("GITHUB_ACTIONS", "true")
    assert manifest in run("render", "c").out


@pytest.mark.parametrize(
    "files",
    [
        {"templates/#\x1b[0m#[error]x.yaml": OLD},
        *({"chartproof.yaml": f"a: !!{tag} '##[error]x'"} for tag in ("bool", "int", "timestamp")),
    ],
)
def test_command_in_a_file_name_or_a_tagged_value_is_refused(
    run: Run, files: dict[str, str]
) -> None:
    write(files)
    code, output, errors = run("lint", "c")
    assert code == 2
    assert not COMMAND.search(output + errors)
