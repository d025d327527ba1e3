"""The cases of chartproof.yaml, and the errors for mistakes in it."""

import json
from collections.abc import Callable
from pathlib import Path

import pytest

from chartproof import yamlio
from chartproof.chart.config.cases import Case, Mask
from chartproof.chart.config.file import cases_by_name
from chartproof.chart.helm.options import RenderOptions
from chartproof.errors import InputError

Read = Callable[[str], dict[str, Case]]


@pytest.fixture
def read(tmp_path: Path) -> Read:
    """Return a function that writes a chartproof.yaml and loads the chart's cases.

    The chart also has the cases `ha` and `tls` in ci/.
    """
    (tmp_path / "Chart.yaml").touch()
    (tmp_path / "ci").mkdir()
    (tmp_path / "ci" / "ha-values.yaml").write_text("replicas: 3\nimage: {tag: one}\n")
    (tmp_path / "ci" / "tls-values.yaml").write_text("tls: true\n")

    def read(text: str) -> dict[str, Case]:
        (tmp_path / "chartproof.yaml").write_text(text)
        return cases_by_name(tmp_path)

    return read


def case(read: Read, text: str, name: str) -> Case:
    """Load a chartproof.yaml with this text, and return the case called `name`."""
    return read(text)[name]


def test_chart_without_config_has_only_the_cases_in_ci(tmp_path: Path) -> None:
    (tmp_path / "ci").mkdir()
    file = tmp_path / "ci" / "ha-values.yaml"
    file.write_text("replicas: 3\n")
    assert cases_by_name(tmp_path) == {"ha": Case("ha", (file,), home=file)}


def test_empty_config_changes_no_case(read: Read) -> None:
    assert list(read("")) == ["ha", "tls"]


def test_case_settings_become_render_options(read: Read) -> None:
    text = """
cases:
  ha:
    release: shop
    namespace: prod
    kubeVersion: "1.30"
    apiVersions: [example.com/v1]
    upgrade: true
"""
    ha = case(read, text, "ha")
    assert ha.options == RenderOptions(
        release="shop",
        namespace="prod",
        kube_version="1.30",
        api_versions=("example.com/v1",),
        is_upgrade=True,
    )
    assert ha.values == {"replicas": 3, "image": {"tag": "one"}}
    assert case(read, text, "tls").options == RenderOptions()


def test_set_overrides_values_which_override_the_ci_file(read: Read) -> None:
    text = "cases: {ha: {values: [ci/tls-values.yaml, {image: {tag: two}}], set: replicas=5}}"
    assert case(read, text, "ha").values == {"replicas": 5, "image": {"tag": "two"}, "tls": True}


def test_case_without_ci_file_uses_its_configured_values(read: Read, tmp_path: Path) -> None:
    text = (
        "cases: {defaults: {values: {}}, both: {values: [ci/ha-values.yaml, ci/tls-values.yaml]}}"
    )
    cases = read(text)
    assert list(cases) == ["both", "defaults", "ha", "tls"]
    assert cases["defaults"].values == {}
    assert cases["defaults"].home == tmp_path / "chartproof.yaml"
    assert cases["both"].values == {"replicas": 3, "image": {"tag": "one"}, "tls": True}


def test_case_with_only_set_overrides_the_defaults(read: Read, tmp_path: Path) -> None:
    text = "cases: {three: {set: replicas=3}, size: {matrix: {set: {one: replicas=1}}}}"
    cases = read(text)
    assert cases["three"].values == {"replicas": 3}
    assert cases["three"].home == tmp_path / "chartproof.yaml"
    assert cases["size-one"].values == {"replicas": 1}


def test_dotted_key_is_accepted_if_nested_or_in_the_defaults(read: Read, tmp_path: Path) -> None:
    (tmp_path / "values.yaml").write_text("app.yaml: one\n")
    values = {"app.yaml": "two", "labels": {"example.com/a": "b"}}
    text = f"cases: {{ha: {{values: {json.dumps(values)}}}}}"
    assert case(read, text, "ha").inline == values


def test_matrix_expands_to_a_named_case_per_combination(read: Read) -> None:
    text = """
cases:
  ha:
    matrix:
      kubeVersion: ["1.29", "1.37"]
      upgrade: [false, true]
"""
    cases = read(text)
    assert {name: one.options for name, one in cases.items() if name != "tls"} == {
        "ha-1.29-install": RenderOptions(kube_version="1.29"),
        "ha-1.29-upgrade": RenderOptions(kube_version="1.29", is_upgrade=True),
        "ha-1.37-install": RenderOptions(kube_version="1.37"),
        "ha-1.37-upgrade": RenderOptions(kube_version="1.37", is_upgrade=True),
    }


def test_values_axis_is_named_by_files_or_labels(read: Read) -> None:
    text = """
cases:
  size:
    matrix:
      values: [ci/ha-values.yaml, ci/tls-values.yaml]
      set: {small: replicas=1, large: "replicas=9"}
"""
    cases = read(text)
    assert cases["size-tls-large"].values == {"replicas": 9, "tls": True}
    assert sorted(cases) == [
        *("ha", "size-ha-large", "size-ha-small", "size-tls-large", "size-tls-small", "tls")
    ]


def test_pattern_applies_to_matching_ci_cases_and_exact_name_overrides_it(
    read: Read,
) -> None:
    text = """
cases:
  "*": {release: shop, matrix: {kubeVersion: ["1.29", "1.37"]}}
  tls: {release: other, matrix: {upgrade: [true]}}
"""
    cases = read(text)
    assert {name: one.options.release for name, one in cases.items()} == {
        "ha-1.29": "shop",
        "ha-1.37": "shop",
        "tls-upgrade": "other",
    }


def test_configured_ci_case_keeps_its_values_file_as_home(read: Read, tmp_path: Path) -> None:
    cases = read("cases: {ha: {matrix: {upgrade: [false, true]}}}")
    homes = {one.home for name, one in cases.items() if name.startswith("ha")}
    assert homes == {tmp_path / "ci" / "ha-values.yaml"}


def test_top_level_masks_apply_unless_a_case_has_its_own(read: Read) -> None:
    text = """
masks: [{object: "Secret/*", paths: /data/password}]
cases:
  ha: {masks: [{object: ConfigMap/web, paths: [/data/a, /data/b]}]}
  bare: {values: {}, masks: []}
  new: {values: {}}
"""
    shared = Mask("Secret/*", ("/data/password",))
    assert {name: one.masks for name, one in read(text).items()} == {
        "bare": (),
        "ha": (Mask("ConfigMap/web", ("/data/a", "/data/b")),),
        "new": (shared,),
        "tls": (shared,),
    }


def test_lookup_objects_come_from_manifests_or_files(read: Read, tmp_path: Path) -> None:
    config_map = {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "one"}}
    secret = {"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "two"}}
    (tmp_path / "there.yaml").write_text(f"---\n{json.dumps(secret)}\n---\n# no more\n")
    text = f"cases: {{ha: {{objects: [{json.dumps(config_map)}, there.yaml]}}}}"
    objects = case(read, text, "ha").options.objects
    assert [json.loads(it) for it in objects] == [config_map, secret]


def test_expect_failure_sets_the_expected_message(read: Read) -> None:
    text = "cases: {even: {values: {replicas: 2}, expectFailure: use 1 or 3}}"
    assert case(read, text, "even").expected_failure == "use 1 or 3"


MISTAKES = yamlio.load(Path(__file__).with_name("config_mistakes.yaml").read_text())


@pytest.mark.parametrize("mistake", MISTAKES, ids=lambda mistake: mistake["message"])
def test_config_mistake_is_reported_by_line_and_keys(
    read: Read, tmp_path: Path, mistake: dict[str, str]
) -> None:
    with pytest.raises(InputError) as caught:
        read(mistake["file"])
    expected = mistake["message"].replace("FOLDER", str(tmp_path))
    assert str(caught.value) == f"{tmp_path}/chartproof.yaml:{expected}"


@pytest.mark.parametrize("name", ["/home/x/project", "../up", "..", "a\\b", "a\0b"])
def test_case_name_must_be_a_valid_folder_name(read: Read, name: str) -> None:
    with pytest.raises(InputError, match="expected a folder name"):
        read(f"cases: {{{json.dumps(name)}: {{values: {{}}}}}}")


def test_duplicate_case_names_are_refused(read: Read) -> None:
    text = "cases: {t: {matrix: {values: {ls: {}, ls2: {}}}}, t-ls: {values: {}}}"
    with pytest.raises(InputError, match=r"chartproof.yaml: two cases have the name t-ls$"):
        read(text)


def test_broken_yaml_is_reported_by_line_and_column(read: Read) -> None:
    with pytest.raises(InputError, match=r"chartproof\.yaml:1:9: did not find expected"):
        read("cases: {\n")
