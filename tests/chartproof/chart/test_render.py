"""A render is what `helm template` of Helm 4 prints, and its objects can be found by name."""

import re
import subprocess
from pathlib import Path

import pytest

from chartproof.chart.helm.options import RenderOptions
from chartproof.chart.rendering.manifest import Manifest, ManifestError
from chartproof.chart.rendering.render import TemplateError, ValuesError, render
from chartproof.chart.values import load_values, with_value
from chartproof.errors import InputError
from tests.support.charts import CHARTS, chart
from tests.support.inline import write_chart
from tests.support.tools import HELM4
from tests.support.words import Words

NEWEST = RenderOptions(kube_version="1.37.0")
FIXTURE_CHARTS = [
    "capabilities",
    "cases",
    "crds",
    "empty-files",
    "hooks",
    "library-chart",
    "list-of-documents",
    "lookup",
    "notes",
    "plain-scalars",
    "strict-schema",
    "subcharts-by-condition",
    "values-seen",
    "valid-shop",
]


def documents(stream: str) -> list[str]:
    """Split a YAML stream into documents, ignoring blank lines that vary between Helm versions."""
    stream = re.sub(r"^(# Source: .*\n)---\n", r"\1", stream, flags=re.MULTILINE)
    texts = (text.strip("\n") for text in re.split(r"^---$", stream, flags=re.MULTILINE))
    return [text for text in texts if text]


def names(manifests: list[Manifest] | tuple[Manifest, ...]) -> list[str]:
    return [f"{manifest.kind}/{manifest.name}" for manifest in manifests]


@pytest.mark.needs("helm4")
@pytest.mark.parametrize("name", FIXTURE_CHARTS)
def test_fixture_charts_render_as_with_the_helm_cli(name: str) -> None:
    command: Words = [HELM4.path(), "template", "--kube-version", "1.37.0", CHARTS / name]
    helm_output = subprocess.run(command, check=True, capture_output=True, text=True).stdout
    assert documents(str(render(chart(name), options=NEWEST))) == documents(helm_output)


@pytest.mark.needs("helm4")
def test_options_reach_the_templates_as_the_helm_cli_passes_them() -> None:
    options = RenderOptions("demo", "elsewhere", "1.30.2", ("example.com/v1",), is_upgrade=True)
    command: Words = [HELM4.path(), "template", "demo", CHARTS / "capabilities"]
    command += ["--kube-version", "1.30.2", "--api-versions", "example.com/v1"]
    command += ["--namespace", "elsewhere", "--is-upgrade"]
    helm_output = subprocess.run(command, check=True, capture_output=True, text=True).stdout
    assert str(render(chart("capabilities"), options=options)) == helm_output


def test_hooks_come_last_and_unknown_events_are_dropped() -> None:
    release = render(chart("hooks"), options=RenderOptions(release="r"))
    assert names(release.manifests) == [
        "ConfigMap/r-installed",
        "ServiceAccount/r-migrate",
        "Pod/r-ping",
        "Job/r-migrate",
    ]
    assert names(release.hooks) == names(release.manifests)[1:]
    assert release.get("Job", "migrate").hook_events == ["pre-install", "pre-upgrade"]


def test_unknown_kinds_are_sorted_last_by_name() -> None:
    release = render(chart("crds"))
    assert [manifest.kind for manifest in release.manifests] == ["Service", "Binding", "Queue"]


def test_crds_are_separate_from_rendered_templates() -> None:
    release = render(chart("crds"))
    assert [crd.name for crd in release.crds] == ["queues.example.com", "exchanges.example.com"]
    assert "CustomResourceDefinition" not in str(release)


def test_notes_are_reported_but_not_printed() -> None:
    release = render(chart("notes"), options=RenderOptions("demo", "here"))
    assert release.notes == "demo is installed in here.\n"
    assert release.notes not in str(release)


def test_comment_only_and_blank_documents_are_not_objects() -> None:
    release = render(chart("empty-files"))
    assert names(release.manifests) == ["ConfigMap/release-name"]
    assert "# Nothing but words." in str(release)


def test_items_of_a_list_are_objects() -> None:
    release = render(chart("list-of-documents"), options=RenderOptions(release="r"))
    assert names(release.manifests) == [
        "ConfigMap/r-fourth",
        "Service/r-third",
        "ConfigMap/r-first",
        "Secret/r-second",
    ]
    assert str(release).count("kind: List") == 1


def test_subchart_renders_only_if_its_condition_is_true() -> None:
    parent = chart("subcharts-by-condition")
    both = render(parent, {"secondCache": {"enabled": True}})
    assert [manifest.short_name for manifest in both.of_kind("ConfigMap")] == [
        "cache",
        "secondCache",
        "subcharts-by-condition",
    ]
    alone = render(parent, {"cache": {"enabled": False}})
    assert names(alone.manifests) == ["ConfigMap/release-name-subcharts-by-condition"]


def test_subchart_sees_its_own_values_and_the_global_ones() -> None:
    release = render(chart("subcharts-by-condition"), {"global": {"shared": "given"}})
    assert release.get("ConfigMap", "cache").body["data"] == {"shared": "given", "own": "cache"}


def test_lookup_finds_nothing_without_a_cluster() -> None:
    secret = render(chart("lookup")).get("Secret", "kept")
    assert secret.body["stringData"] == {"password": "new"}


def test_object_is_found_by_its_full_or_its_short_name() -> None:
    release = render(chart("hooks"), options=RenderOptions(release="demo"))
    assert release.get("Job", "migrate") is release.get("Job", "demo-migrate")


def test_short_name_leaves_out_release_chart_and_override() -> None:
    parent = chart("subcharts-by-condition")
    assert render(parent).manifests[-1].short_name == "subcharts-by-condition"
    given = render(parent, {"fullnameOverride": "release-name-subcharts"})
    assert given.manifests[-1].short_name == "by-condition"


def test_missing_object_error_lists_the_existing_objects() -> None:
    release = render(chart("hooks"))
    with pytest.raises(LookupError) as caught:
        release.get("Job", "migrat")
    assert str(caught.value) == (
        "no Job/migrat (did you mean Job/migrate?) among "
        "ConfigMap/installed, ServiceAccount/migrate, Pod/ping, Job/migrate"
    )


def test_manifests_know_their_template_and_namespace() -> None:
    manifest = render(chart("notes"), options=RenderOptions(namespace="here")).manifests[0]
    assert (manifest.template, manifest.namespace) == ("templates/one.yaml", "here")
    assert manifest.api_version == "v1"


@pytest.mark.parametrize(
    ("name", "options", "expected"),
    [
        ("notes", RenderOptions(release="Not_Valid"), "--release Not_Valid: invalid release name"),
        ("notes", RenderOptions(kube_version="latest"), "--kube-version latest: not a version"),
        ("capabilities", RenderOptions(kube_version="latest"), "--kube-version latest: not a "),
        (
            "capabilities",
            RenderOptions(kube_version="1.24.9"),
            "Chart.yaml: kubeVersion '>=1.25.0-0' does not allow Kubernetes v1.24.9",
        ),
        ("library-chart/charts/library", RenderOptions(), "a library chart renders only"),
    ],
)
def test_render_refuses_what_the_helm_cli_refuses(
    name: str, options: RenderOptions, expected: str
) -> None:
    with pytest.raises(InputError) as caught:
        render(chart(name), options=options)
    assert expected in str(caught.value)


TEMPLATE_ERRORS = {
    "nil": (
        "templates/all.yaml:7:19: nil pointer evaluating interface {}.such\n"
        "     7 |   value: {{ .Values.no.such.value }}\n"
        "  values at no: not set, and the template reads no.such.value"
    ),
    "include": (
        "templates/_helpers.tpl:2:10: nil pointer evaluating interface {}.such\n"
        "     2 | {{ .Values.no.such.value }}\n"
        "  values at no: not set, and the template reads no.such.value\n"
        "  called from {chart}/templates/all.yaml:9:12"
    ),
    "no map": (
        "templates/all.yaml:11:19: can't evaluate field deeper in type interface {}\n"
        "    11 |   value: {{ .Values.fault.deeper }}\n"
        "  values at fault: not a map, and the template reads fault.deeper"
    ),
    "no template": (
        "templates/all.yaml:13:12: no template 'failing.deeep' is defined\n"
        '    13 |   value: {{ include "failing.deeep" . }}\n'
        "  did you mean 'failing.deep'?"
    ),
    "tpl": (
        "templates/all.yaml:15:12: nil pointer evaluating interface {}.such\n"
        '    15 |   value: {{ tpl "{{ .Values.no.such.value }}" . }}\n'
        "  values at no: not set, and the template reads no.such.value"
    ),
}


@pytest.mark.parametrize("fault", TEMPLATE_ERRORS)
def test_template_that_fails_is_reported_by_file_line_and_value(fault: str) -> None:
    failing = chart("failing-templates")
    with pytest.raises(TemplateError) as caught:
        render(failing, {"fault": fault})
    assert str(caught.value) == f"{failing.path}/" + TEMPLATE_ERRORS[fault].replace(
        "{chart}", str(failing.path)
    )


def test_template_syntax_error_is_reported_at_the_opening_line() -> None:
    with pytest.raises(TemplateError) as caught:
        render(chart("unclosed-action"))
    first, quoted = str(caught.value).splitlines()
    assert first.startswith(f"{CHARTS}/unclosed-action/templates/all.yaml:2: unclosed action")
    assert quoted == "     2 | name: {{ .Release.Name"


@pytest.mark.parametrize(
    ("fault", "expected"),
    [
        ("fail", "17:12: this cannot be\nand that neither"),
        ("required", "19:12: password is needed"),
    ],
)
def test_fail_and_required_raise_values_error(fault: str, expected: str) -> None:
    with pytest.raises(ValuesError, match=f"templates/all.yaml:{expected}"):
        render(chart("failing-templates"), {"fault": fault})


def test_invalid_yaml_output_is_reported_by_template_and_line() -> None:
    failing = chart("failing-templates")
    with pytest.raises(ManifestError) as caught:
        render(failing, {"fault": "yaml"}).parse()
    assert str(caught.value) == (
        f"{failing.path}/templates/all.yaml:21: its output is invalid YAML at line 6: "
        "mapping values are not allowed in this context\n    21 |   value: a: b"
    )


def test_invalid_yaml_from_an_unknown_line_names_the_last_known_line_but_does_not_blame_it(
    tmp_path: Path,
) -> None:
    lines = [
        "kind: Pod",
        "spec:",
        "  containers:",
        "    - name: web",
        "      image: nginx",
        "      resources:",
        "        {{- toYaml .Values.resources | indent 8 }}",
    ]
    broken = write_chart(tmp_path, {"templates/all.yaml": "\n".join(lines)})

    with pytest.raises(ManifestError) as caught:
        render(broken, {"resources": {"limits": {"cpu": "s3cret"}}}).parse()

    assert str(caught.value).splitlines() == [
        f"{broken.path}/templates/all.yaml: its output is invalid YAML at line 6: "
        "mapping values are not allowed in this context",
        "Look after line 5 of the template. "
        "To see the output, run `helm template --debug` with the same values.",
    ]


def test_invalid_yaml_without_any_known_line_only_says_how_to_see_the_output(
    tmp_path: Path,
) -> None:
    broken = write_chart(tmp_path, {"templates/all.yaml": "{{ .Values.text }}"})

    with pytest.raises(ManifestError) as caught:
        render(broken, {"text": "a: b\nc: d: e"}).parse()

    _problem, advice = str(caught.value).splitlines()
    assert "helm template --debug" in advice


def test_unclosed_bracket_error_says_what_was_expected(tmp_path: Path) -> None:
    broken = write_chart(tmp_path, {"templates/all.yaml": "a: {b: 1\n"})
    with pytest.raises(ManifestError, match="',' or '}'"):
        render(broken).parse()


@pytest.mark.parametrize("password", ["s3cr: et", "!s3cret", "!s3cr'et", "- s3cret", "*s3cret"])
@pytest.mark.parametrize("before", ["kind: Secret\nstringData:\n  password: ", "- "])
def test_invalid_output_error_omits_the_password(
    tmp_path: Path, before: str, password: str
) -> None:
    template = before + "{{ .Values.password }}"
    leaking = write_chart(tmp_path, {"templates/all.yaml": template})
    with pytest.raises(ManifestError) as caught:
        render(leaking, {"password": password}).parse()
    assert "s3cr" not in str(caught.value)


def test_non_mapping_output_is_reported_by_template() -> None:
    failing = chart("failing-templates")
    with pytest.raises(ManifestError) as caught:
        render(failing, {"fault": "list"}).parse()
    assert str(caught.value) == (
        f"{failing.path}/templates/all.yaml: its output is not a YAML object: "
        "expected a mapping, found a list"
    )


SCHEMA_ERRORS = [
    ({"broker": {"replicas": "3"}}, "values at broker.replicas: got string, want integer"),
    ({"broker": {"replicas": 0}}, "values at broker.replicas: minimum: got 0, want 1"),
    ({"broker": {"replica": 3}}, "values at broker.replica: unknown key, did you mean replicas?"),
    (
        {"broker": {"x": 3}},
        "values at broker.x: unknown key, expected one of: replicas, kind, url, plugins",
    ),
    ({"brokr": {}}, "values at brokr: unknown key, did you mean broker?"),
    (
        {"broker": {"kind": "mirrored"}},
        "values at broker.kind: value must be one of 'quorum', 'classic'",
    ),
    (
        {"broker": {"url": "http://x"}},
        "values at broker.url: got string, want null or "
        "'http://x' does not match pattern '^amqps?://'",
    ),
    (
        {"broker": {"plugins": [{"name": "x"}, {"enabledd": True}]}},
        "values at broker.plugins[1].enabledd: unknown key, did you mean enabled?\n"
        "values at broker.plugins[1].name: required, but not given",
    ),
]


def test_password_that_breaks_the_schema_is_not_printed(tmp_path: Path) -> None:
    schema = '{"properties": {"adminPassword": {"pattern": "^[0-9]+$"}}}'
    strict = write_chart(tmp_path, {"values.schema.json": schema})
    with pytest.raises(ValuesError) as caught:
        render(strict, {"adminPassword": "hunter's"})
    assert str(caught.value) == "values at adminPassword: it does not match pattern '^[0-9]+$'"


@pytest.mark.parametrize(("values", "expected"), SCHEMA_ERRORS)
def test_values_that_break_the_schema_are_reported_by_their_path(
    values: dict[str, object], expected: str
) -> None:
    with pytest.raises(ValuesError) as caught:
        render(chart("strict-schema"), values)
    assert str(caught.value) == expected


def test_values_of_a_subchart_are_reported_by_their_path_in_the_parent() -> None:
    with pytest.raises(ValuesError) as caught:
        render(chart("subcharts-by-condition"), {"cache": {"own": 5}})
    assert str(caught.value) == "values at cache.own: got number, want string"


SUBCHART = "{{apiVersion: v2, name: sub, version: {}}}"
DEPENDENCIES = """
dependencies:
- {name: sub, version: 1.0.0, tags: [back]}
- {name: sub, version: 1.0.0, alias: other, condition: other.enabled}
"""


@pytest.mark.parametrize("api_version", ["v1", "v2"])
def test_disabled_subcharts_are_skipped_in_every_chart_api_version(
    tmp_path: Path, api_version: str
) -> None:
    files = {
        "Chart.yaml": f"apiVersion: {api_version}\nname: top\nversion: 1.0.0{DEPENDENCIES}",
        "values.yaml": "{tags: {back: false}, other: {enabled: false}}",
        "charts/sub/Chart.yaml": SUBCHART.format("1.0.0"),
        "charts/sub/templates/a.yaml": "{kind: A}",
    }
    assert render(write_chart(tmp_path / "top", files)).manifests == ()


def test_two_versions_of_a_subchart_render_separately(tmp_path: Path) -> None:
    files = {
        "Chart.yaml": "apiVersion: v2\nname: top\nversion: 1.0.0\ndependencies:\n"
        "- {name: sub, version: 1.0.0}\n- {name: sub, version: 2.0.0, alias: new}",
        **{f"charts/{it}/Chart.yaml": SUBCHART.format(f"{it}.0.0") for it in (1, 2)},
        **{f"charts/{it}/templates/a.yaml": f"{{kind: Of{it}}}" for it in (1, 2)},
    }
    kinds = {it.kind for it in render(write_chart(tmp_path / "top", files)).manifests}
    assert kinds == {"Of1", "Of2"}


def test_missing_dependency_is_reported_for_old_charts_too(tmp_path: Path) -> None:
    files = {"Chart.yaml": f"apiVersion: v1\nname: top\nversion: 1.0.0{DEPENDENCIES}"}
    chart = write_chart(tmp_path / "top", files)
    with pytest.raises(InputError, match=r"lacks sub, sub, .* run .chartproof dependencies"):
        render(chart)


@pytest.mark.parametrize(
    ("expression", "read"),
    [
        ("k=20240101", ".Values.k"),
        ("a.b=12345678901234567", ".Values.a.b"),
        ("l={1,2}", "index .Values.l 1"),
        ("o[1].x=5", "(index .Values.o 1).x"),
        ("global.k=3", ".Values.global.k"),
    ],
)
def test_integer_from_set_reaches_templates_as_integer(
    tmp_path: Path, expression: str, read: str
) -> None:
    kind = f"kind: {{{{ kindOf ({read}) | title }}}}-{{{{ {read} }}}}"
    files = {
        "values.yaml": "{k: 1, a: {b: 1}, l: [1, 1], o: [{x: 1}, {x: 2}], global: {k: 1}}",
        "templates/a.yaml": kind,
        "charts/sub/Chart.yaml": SUBCHART.format("1.0.0"),
        "charts/sub/templates/a.yaml": kind if "global" in expression else "",
    }
    chart = write_chart(tmp_path / "top", files)
    number = expression.strip("}").replace(",", "=").rpartition("=")[2]
    kinds = {it.kind for it in render(chart, load_values((), [expression])).manifests}
    assert kinds == {f"Int64-{number}"}
    assert {it.kind[:7] for it in render(chart).manifests} == {"Float64"}


def test_unknown_function_names_the_built_in_helm(tmp_path: Path) -> None:
    with pytest.raises(TemplateError, match=r"renders with Helm 4\.\d.* upgrade chartproof"):
        render(write_chart(tmp_path, {"templates/a.yaml": "{{ fromTheFuture }}"}))


def test_yaml_bomb_in_a_template_is_rejected(tmp_path: Path) -> None:
    levels = "".join(f"\na{n + 1}: &a{n + 1} [{f'*a{n}, ' * 9}]" for n in range(8))
    with pytest.raises(ManifestError, match="excessive aliasing"):
        render(write_chart(tmp_path, {"templates/a.yaml": f"a0: &a0 [x]{levels}"})).parse()


def test_change_to_a_body_does_not_reach_the_next_render() -> None:
    (first,) = render(chart("empty-files")).manifests
    first.body["metadata"]["name"] = "changed"

    (second,) = render(chart("empty-files")).manifests

    assert second.name == "release-name"


def test_separator_and_kind_count_only_at_the_start_of_a_line(tmp_path: Path) -> None:
    template = "data:\n  a: |\n    ---\n    kind: Inner\n'kind': Outer\n---\nkind: Second\n"

    release = render(write_chart(tmp_path / "shop", {"templates/a.yaml": template}))

    assert [manifest.kind for manifest in release.manifests] == ["Outer", "Second"]


def test_renders_share_the_text_of_crds() -> None:
    first, second = (render(chart("crds"), {"number": number}) for number in (1, 2))
    assert first.crds[0].text is second.crds[0].text


@pytest.mark.parametrize("depth", [1, 2, 3])
def test_crds_follow_the_condition_of_a_subchart_at_any_depth(tmp_path: Path, depth: int) -> None:
    files, folder = {}, ""
    for level in range(depth):
        condition = ", condition: sub.enabled" if level == depth - 1 else ""
        files[f"{folder}Chart.yaml"] = (
            "{apiVersion: v2, name: sub, version: 1.0.0,"
            f" dependencies: [{{name: sub, version: 1.0.0{condition}}}]}}"
        )
        folder += "charts/sub/"
    files[f"{folder}Chart.yaml"] = "{apiVersion: v2, name: sub, version: 1.0.0}"

    def names(name: str, *, enabled: bool) -> list[str]:
        crd = {f"{folder}crds/a.yaml": f"metadata: {{name: {name}}}"}
        values = with_value({}, (*["sub"] * depth, "enabled"), enabled)
        return [it.name for it in render(write_chart(tmp_path, files | crd), values).crds]

    assert names("old", enabled=True) == ["old"]
    assert names("old", enabled=False) == []
    assert names("old", enabled=True) == ["old"]
    assert names("edited", enabled=True) == ["edited"]
