"""Each environment's values file, such as values-prod.yaml, is a case without being declared."""

from pathlib import Path

import pytest

from chartproof.chart.config.file import cases_by_name
from chartproof.errors import InputError
from tests.support.clones import commit, pretend_another_owner
from tests.support.command_line import Run, runner
from tests.support.inline import write_chart

TEMPLATE = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\ndata: {size: a{{ .Values.size }}}"
CHART = Path("charts/shop")


@pytest.fixture(autouse=True)
def run(tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]) -> Run:
    """Provide a function that runs `chartproof` in a clone whose chart has values-prod.yaml."""
    monkeypatch.chdir(tmp_path)
    files = {"templates/a.yaml": TEMPLATE, "values.yaml": "size: 1", "values-prod.yaml": "size: 3"}
    write_chart(CHART, files)
    commit(Path())
    return runner(monkeypatch, capsys)


def write(files: dict[str, str], folder: Path = CHART) -> None:
    for name, text in files.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(text)


def values_by_case() -> dict[str, object]:
    return {name: case.values for name, case in cases_by_name(CHART).items()}


def test_values_files_beside_the_chart_are_cases() -> None:
    write({"values-eu-test.yml": "size: 2", "values.old.yaml": "size: 0"})
    assert values_by_case() == {"eu-test": {"size": 2}, "prod": {"size": 3}}


@pytest.mark.parametrize("command", ["lint", "test", "diff git:main"])
def test_invalid_environment_fails_with_its_file_and_line(run: Run, command: str) -> None:
    run("test", "--update")
    write({"values-prod.yaml": "size: 3\n  more: 4\n"})
    code, output, errors = run(*command.split(), str(CHART))
    assert code != 0
    assert "values-prod.yaml:2" in output + errors


@pytest.mark.parametrize("line", ["password: *hunter2", "db: {apiKey: @hunter2}"])
def test_invalid_environment_is_quoted_without_its_password(run: Run, line: str) -> None:
    write({"values-prod.yaml": line})
    errors = run("lint").err
    assert ": (hidden)" in errors
    assert "hunter2" not in errors


def test_diff_accepts_the_repair_of_an_invalid_environment(run: Run) -> None:
    write({"values-prod.yaml": "size: ["})
    commit(Path())
    write({"values-prod.yaml": "size: 3"})
    assert run("diff", "git:main", str(CHART)).code == 0


def test_environments_are_snapshotted_beside_the_defaults(run: Run) -> None:
    assert run("test", "--update").code == 0
    snapshots = Path("tests", CHART, "snapshots")
    assert "size: a1" in next(snapshots.glob("default/*.yaml")).read_text()
    assert "size: a3" in next(snapshots.glob("prod/*.yaml")).read_text()


def test_defaults_that_lack_a_required_value_are_not_snapshotted(run: Run) -> None:
    write({"values.yaml": "", "templates/b.yaml": '# {{ required "a size" .Values.size }}'})
    assert run("test", "--update").code == 0
    assert [folder.name for folder in Path("tests", CHART, "snapshots").iterdir()] == ["prod"]


def test_file_that_git_ignores_is_no_case_even_through_a_link() -> None:
    write({".gitignore": "values-local.yaml", "values-local.yaml": "size: 9"})
    (CHART / "values-link.yaml").symlink_to("values-local.yaml")
    assert [*values_by_case()] == ["prod"]


@pytest.mark.parametrize(
    "files",
    [
        {"values-a.yaml": "a: ENC[AES256_GCM,data:a]\nsops:\n  mac: ENC[AES256_GCM,data:a]"},
        {"values-a.yaml": "$ANSIBLE_VAULT;1.1;AES256\n6162"},
        {"values-a.yaml": "a: !vault |\n  6162"},
        {"values-a.yaml": "\0GITCRYPT\0a"},
        {"values-a.yaml": "-----BEGIN AGE ENCRYPTED FILE-----\na"},
        {"values-a.yaml": "a: unlocked", ".gitattributes": "values-a.yaml filter=git-crypt"},
        {"values-a.dec.yaml": "a: decrypted"},
    ],
)
def test_encrypted_file_is_no_case(files: dict[str, str]) -> None:
    write(files)
    assert [*values_by_case()] == ["prod"]


def test_unlocked_file_is_no_case_in_a_clone_of_another_user(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    write({"values-a.yaml": "a: unlocked", ".gitattributes": "values-a.yaml filter=git-crypt"})
    pretend_another_owner(monkeypatch)
    assert [*values_by_case()] == ["prod"]


def test_lint_names_the_encrypted_environment_that_it_skips(run: Run) -> None:
    write({"values-a.yaml": "$ANSIBLE_VAULT;1.1;AES256\n6162"})
    assert "values-a.yaml: note: this environment is encrypted" in run("lint", "--all").out


@pytest.mark.parametrize(
    ("settings", "expected"),
    [
        ("cases: {live: {values: values-prod.yaml}}", {"live": {"size": 3}}),
        ("cases: {a: {matrix: {values: {b: [values-prod.yaml]}}}}", {"a-b": {"size": 3}}),
        ("cases: {prod: {set: a=b}}", {"prod": {"size": 3, "a": "b"}}),
        ("environments: {files: []}", {}),
        ("environments: {exclude: values-p*}", {}),
        ("environments: {exclude: values-p}", {"prod": {"size": 3}}),
    ],
)
def test_settings_replace_extend_or_remove_an_environment(settings: str, expected: object) -> None:
    write({"chartproof.yaml": settings})
    assert values_by_case() == expected


@pytest.mark.parametrize(
    ("files", "excluded"),
    [
        ("./envs/*/shop.yaml", "./envs/secret/shop.yaml"),
        ("envs/*/shop.yaml", "./envs/s*"),
        ("./envs/*/shop.yaml", "envs/secret/shop.yaml"),
        ("envs/*/{chart}.yaml", "envs/secret/{chart}.yaml"),
        ("envs/*/shop.yaml", "envs/secret"),
        ("envs/*/shop.yaml", "./envs/secret/"),
        ("envs/*/shop.yaml", "**/envs/secret/shop.yaml"),
    ],
)
def test_excluded_file_stays_out_of_the_snapshots_however_its_path_is_written(
    run: Run, files: str, excluded: str
) -> None:
    write({"envs/live/shop.yaml": "size: 22", "envs/secret/shop.yaml": "size: hunter2"})
    write({"chartproof.yaml": f"environments: {{files: ['{files}'], exclude: ['{excluded}']}}"})

    assert run("test", "--update").code == 0

    snapshots = "".join(file.read_text() for file in Path("tests").rglob("*.yaml"))
    assert "a22" in snapshots
    assert "hunter2" not in snapshots


def test_environment_whose_name_is_taken_is_named_after_its_file() -> None:
    write({"ci/prod-values.yaml": "size: 2", "values-default.yaml": "size: 4"})
    assert [*values_by_case()] == ["prod", "values-default", "values-prod"]


def test_environment_overrides_shared_values_and_set_overrides_both() -> None:
    settings = "{files: '../../envs/*/{chart}.yaml', values: envs/all.yaml, set: tag=ci}"
    files = {
        "chartproof.yaml": f"environments: {settings}",
        "envs/all.yaml": "{size: 5, region: eu}",
        "envs/live/shop.yaml": "{size: 6, tag: old}",
        "envs/test/other.yaml": "size: 7",
    }
    write(files, Path())
    assert values_by_case() == {"live": {"size": 6, "region": "eu", "tag": "ci"}}


def test_environment_merges_its_maps_into_the_shared_values_and_replaces_lists() -> None:
    files = {
        "chartproof.yaml": "environments: {values: all.yaml}",
        "all.yaml": "web: {image: {name: shop, tag: old}, hosts: [a, b], port: 80}",
        "values-prod.yaml": "web: {image: {tag: new}, hosts: [c]}",
    }
    write(files)

    web = {"image": {"name": "shop", "tag": "new"}, "hosts": ["c"], "port": 80}
    assert values_by_case() == {"prod": {"web": web}}


def test_charts_own_settings_replace_only_the_same_keys_of_the_repositorys() -> None:
    repository_files = {
        "chartproof.yaml": "environments: {files: '../../envs/*/{chart}.yaml', set: tag=shared}",
        "envs/live/shop.yaml": "size: 6",
    }
    write(repository_files, Path())
    write({"chartproof.yaml": "environments: {set: tag=own}"})

    assert values_by_case() == {"live": {"size": 6, "tag": "own"}}


@pytest.mark.parametrize("pattern", ["/etc/*", "../../../*", "*/../../../../*", "**/a", "a.yaml"])
def test_pattern_that_leaves_the_project_or_has_no_single_star_is_refused(pattern: str) -> None:
    write({"chartproof.yaml": f"environments: {{files: '{pattern}'}}"})
    with pytest.raises(InputError, match=r"chartproof.yaml:1: environments.files: "):
        cases_by_name(CHART)


@pytest.mark.parametrize(("folder", "severity"), [(CHART, "warning"), (Path(), "note")])
def test_pattern_that_matches_no_file_is_reported_until_one_exists(
    run: Run, folder: Path, severity: str
) -> None:
    write({"chartproof.yaml": "environments:\n  files: ../../envs/*.yaml"}, folder)
    message = f"chartproof.yaml:2: {severity}: ../../envs/*.yaml matches no file"
    assert message in run("lint", "--all").out

    write({"envs/live.yaml": "$ANSIBLE_VAULT;1.1;AES256\n6162"}, Path())
    output = run("lint", "--all").out
    assert message not in output
    assert "live.yaml: note: this environment is encrypted" in output


@pytest.mark.parametrize(
    ("deleted", "is_selected"), [("live/shop", True), ("live/cart", False), ("old/shop", False)]
)
def test_changed_since_selects_the_chart_of_a_deleted_environment(
    run: Run, deleted: str, is_selected: bool
) -> None:
    settings = "environments: {files: '../../envs/*/{chart}.yaml', exclude: '*/old/*'}"
    write({"chartproof.yaml": settings, f"envs/{deleted}.yaml": "size: 2"}, Path())
    commit(Path())
    Path(f"envs/{deleted}.yaml").unlink()

    _, output, errors = run("lint", "--changed-since", "HEAD")
    assert ("no chart has changed" not in output + errors) == is_selected


def test_templated_environment_fails_with_advice_that_works(run: Run) -> None:
    write({"values-x.yaml": "size: {{ size }}"})
    code, _, errors = run("lint", CHART)
    assert code == 2
    assert "environments.exclude in chartproof.yaml" in errors

    write({"chartproof.yaml": "environments: {exclude: [values-x.yaml]}"})
    assert run("lint", CHART).code == 0
