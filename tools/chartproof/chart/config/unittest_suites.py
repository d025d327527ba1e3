"""Builds cases from a chart's existing helm-unittest suites.

The semantics are those of pkg/unittest/test_suite.go, test_job.go and valueutils/valueutils.go in
github.com/helm-unittest/helm-unittest. Assertions aren't evaluated, and post-renderers never run.
"""

import json
import os
import re
from collections.abc import Iterable, Iterator, Mapping
from contextlib import suppress
from dataclasses import replace
from itertools import count
from pathlib import Path
from typing import Any

from chartproof import yamlio
from chartproof.chart.config.cases import Case
from chartproof.chart.config.file import load_case
from chartproof.chart.config.node import Node
from chartproof.chart.helm import helm_sdk
from chartproof.chart.helm.options import RenderOptions
from chartproof.chart.values import assign, merge
from chartproof.errors import InputError, did_you_mean
from chartproof.files import MAX_HANDWRITTEN_MIB
from chartproof.paths import FieldPath
from chartproof.workspace import Workspace

_FOLDERS = ("*[Tt]est*", "ci", "templates/tests")
_TESTS = re.compile(r"^tests:", re.MULTILINE)
_SUITE_OR_TEST = re.compile(r"^suite:|(?:^|[-{,])[ \t]*it:", re.MULTILINE)
_SEPARATOR = re.compile(r"^---(?=\s|$)", re.MULTILINE)
_ONE_OR_TWO_BACKSLASHES = re.compile(r"\\{1,2}")
_SUFFIX = re.compile(r"[-_.]?tests?$")
_KEY = r"(?:\\\.|[^.\[\],{}=])+"
_STEP = re.compile(rf"\[(?P<index>\d{{1,4}})\]|\.\[(?P<quoted>[^\[\],{{}}=]+)\]|\.(?P<key>{_KEY})")
_NAMESPACE = re.compile(r"[a-z0-9](?:[-a-z0-9]{0,61}[a-z0-9])?")
_FILLER_WORDS = frozenset({"should", "a", "an", "the", "be", "is", "are", "it"})
_MAX_TITLE_LENGTH = 40

Fields = Mapping[str, Node]


def suite_cases(folder: Path) -> list[Case]:
    """Return a partial case for each distinct test in the suites of the chart in `folder`.

    Names are `<suite file>/<test>`, so they never equal the name of another kind of case. Tests
    that are skipped or change nothing give no case. Raises InputError with file and line.
    """
    distinct: dict[object, Case] = {}
    for case in _with_unique_names(_all_cases(folder)):
        if not case.inline and case.options == RenderOptions():
            continue  # the same as the defaults
        key = json.dumps(case.inline, sort_keys=True), case.options, case.expected_failure
        distinct[key] = _join(distinct[key], case) if key in distinct else case
    return list(distinct.values())


def find_case(folder: Path, name: str) -> Case:
    """Return a case of ci/, chartproof.yaml or a suite by name. Raises InputError."""
    if "/" not in name:
        return load_case(folder, name)

    cases = {case.name: case for case in _with_unique_names(_all_cases(folder))}
    if name not in cases:
        hint = did_you_mean(name, cases)
        raise InputError(f"{folder}: no helm-unittest suite has a case {name!r}{hint}")
    return cases[name]


def _read(workspace: Workspace, file: Path) -> str:
    """Read a file of the chart's project. Raises InputError."""
    workspace.resolve(file)
    return yamlio.read_text(file, MAX_HANDWRITTEN_MIB)


def _all_cases(folder: Path) -> Iterator[Case]:
    workspace = Workspace(folder)
    for file in _yaml_files(folder):
        if workspace.is_ignored(workspace.folder / file.relative_to(folder)):
            continue
        for suite in _suites(workspace, file):
            if "tests" not in suite or _is_skipped(suite):
                continue
            for node in suite["tests"].items():
                test = _fields(node)
                if test and not _is_skipped(test):
                    yield _build_case(workspace, file, suite, test)


def _yaml_files(folder: Path) -> list[Path]:
    """List the YAML files that may be suites, skipping any folder that holds another chart."""
    files = list[Path]()
    tops = [top for pattern in _FOLDERS for top in folder.glob(pattern) if not top.is_symlink()]

    for top in tops:
        for parent, folders, names in os.walk(top):
            if "Chart.yaml" in names:
                folders.clear()
                continue
            files += [Path(parent, name) for name in names if name.endswith((".yaml", ".yml"))]
    return sorted(filter(Path.is_file, files))


def _suites(workspace: Workspace, file: Path) -> Iterator[Fields]:
    """Yield the fields of each document in a file, or nothing if it isn't a suite."""
    try:
        text = _read(workspace, file)
    except InputError:
        if _SUFFIX.search(file.stem):
            raise
        return  # The file may be a test's data rather than a suite, so skip it.
    if not (_TESTS.search(text) and _SUITE_OR_TEST.search(text)):
        return

    lines_above = 0
    for part in _SEPARATOR.split(text):
        document = "\n" * lines_above + part  # keeps the file's line numbers
        lines_above += part.count("\n")

        problem = yamlio.find_problem(document)
        if problem and "unknown escape character" in problem.problem:
            # helm-unittest accepts "\$" too: it doubles each unpaired backslash, and tries again.
            document = _ONE_OR_TWO_BACKSLASHES.sub(r"\\\\", document)
            problem = yamlio.find_problem(document)
        if problem:
            raise InputError(problem.format(file, text))

        for body in yamlio.load_all(document):
            yield _fields(Node(file, document, body))


def _fields(node: Node | None) -> Fields:
    """Return a mapping's entries without the nulls, which Go reads as missing."""
    if node is None or node.value is None:
        return {}
    return {key: entry for key, entry in node.entries().items() if entry.value is not None}


def _items(fields: Fields, key: str) -> list[Node]:
    return fields[key].items() if key in fields else []


def _strings(fields: Fields, key: str) -> tuple[str, ...]:
    return tuple(item.string() for item in _items(fields, key))


def _is_skipped(fields: Fields) -> bool:
    reason = _fields(fields.get("skip")).get("reason")
    return reason is not None and reason.value != ""


def _build_case(workspace: Workspace, file: Path, suite: Fields, test: Fields) -> Case:
    files = (*_items(suite, "values"), *_items(test, "values"))
    from_files = [_file_values(workspace, node) for node in files]
    values = merge({}, *from_files, _set_values(suite.get("set")), _set_values(test.get("set")))

    title = _slug(str(test["it"].value) if "it" in test else "")
    return Case(
        f"{_slug(_SUFFIX.sub('', file.stem))}/{title}",
        inline=values,
        options=_options(suite, test),
        expected_failure=_expected_failure(test),
        home=file,
        is_partial=True,
        templates=_strings(suite, "templates"),
        excluded_templates=_strings(suite, "excludeTemplates"),
    )


def _file_values(workspace: Workspace, node: Node) -> dict[str, Any]:
    file = node.file.parent / node.string()
    if not os.path.isfile(file):  # noqa: PTH113 - Path.is_file raises for a name that is too long
        raise node.error(f"no such file: {file}; expected a path relative to the suite")
    text = _read(workspace, file)
    yamlio.validate(text, file)

    try:
        return helm_sdk.parse_values(text)
    except helm_sdk.SdkError as error:
        raise InputError(f"{file}: {error}") from error


def _set_values(block: Node | None) -> dict[str, Any]:
    """Convert a `set` block to values. Unlike elsewhere in a suite, null is a value here."""
    values: dict[str, Any] = {}
    entries = block.entries() if block else {}
    for key, node in entries.items():
        values = _with_entry(values, _set_path(key, node), _as_json(node))
    return values


def _with_entry(values: dict[str, Any], path: FieldPath, value: Any) -> dict[str, Any]:
    if any(isinstance(step, int) for step in path):
        # Keep both `a[0].x` and `a[0].y`, as the suite's author intends. helm-unittest itself keeps
        # only one of them, at random.
        with suppress(TypeError):  # an earlier entry isn't a list, so this one replaces it
            return dict(assign(values, path, value))
    return merge(values, assign({}, path, value))


def _set_path(key: str, node: Node) -> FieldPath:
    r"""Split `a.list[0].[key.with.dots]` into keys and indices. Helm's `\.` is a dot too."""
    text = f".{key}"
    steps = list(_STEP.finditer(text))
    if "".join(step[0] for step in steps) != text:
        raise node.error("expected a path such as image.tag, hosts[0].name or labels.[a.io/b]")
    return tuple(map(_step, steps))


def _step(step: re.Match[str]) -> str | int:
    if step["index"]:
        return int(step["index"])
    return step["quoted"] or step["key"].replace("\\.", ".")


def _as_json(node: Node) -> Any:
    """Return a value as Helm gets it, with strings for keys."""
    try:
        return json.loads(json.dumps(node.value, allow_nan=False))
    except (TypeError, ValueError, RecursionError) as error:
        raise node.error("expected maps, lists, strings, finite numbers or booleans") from error


def _options(suite: Fields, test: Fields) -> RenderOptions:
    """Build render options from a suite's settings, overridden by those of its test.

    helm-unittest defaults to RELEASE-NAME and NAMESPACE. Kubernetes refuses upper case names, so
    use the defaults of `RenderOptions` instead.
    """
    release = {**_fields(suite.get("release")), **_fields(test.get("release"))}

    changes: dict[str, Any] = {}
    if name := _text(release, "name"):
        changes["release"] = name.lower()
    if _NAMESPACE.fullmatch(namespace := _text(release, "namespace").lower()):
        changes["namespace"] = namespace
    if "upgrade" in release:
        changes["is_upgrade"] = release["upgrade"].flag()
    if "revision" in release:
        changes["revision"] = _number(release["revision"])

    kube_version, api_versions = _capabilities(suite, test)
    objects = tuple(_objects(test)) + tuple(_objects(suite))
    return RenderOptions(
        kube_version=kube_version, api_versions=api_versions, objects=objects, **changes
    )


def _text(fields: Fields, key: str) -> str:
    if key not in fields:
        return ""
    node = fields[key]
    if isinstance(node.value, dict | list):
        raise node.error(f"expected a string, found {node.value!r:.60}")
    return str(node.value)


def _number(node: Node) -> int:
    """Read a whole number. Allow a `+`, as in the minor version "30+" of managed clusters."""
    match = re.fullmatch(r"v?(\d{1,9})\+?", str(node.value))
    if match is None:
        raise node.error(f"expected a whole number, found {node.value!r:.60}")
    return int(match[1])


def _capabilities(suite: Fields, test: Fields) -> tuple[str | None, tuple[str, ...]]:
    """Return the Kubernetes version and the extra APIs."""
    of_suite, of_test = _fields(suite.get("capabilities")), _fields(test.get("capabilities"))
    merged = {key: node for key, node in (*of_suite.items(), *of_test.items()) if node.value != ""}

    version = None
    if "minorVersion" in merged:
        major = _number(merged["majorVersion"]) if "majorVersion" in merged else 1
        version = f"{major}.{_number(merged['minorVersion'])}"

    # A test drops the suite's APIs with `apiVersions: null`, and otherwise adds to them.
    if "capabilities" in test and test["capabilities"].value.get("apiVersions", []) is None:
        return version, ()
    return version, tuple(
        sorted({*_strings(of_suite, "apiVersions"), *_strings(of_test, "apiVersions")})
    )


def _objects(fields: Fields) -> Iterator[str]:
    """Yield the objects for `lookup` as JSON."""
    for node in _items(_fields(fields.get("kubernetesProvider")), "objects"):
        body = _fields(node)
        name = _text(_fields(body.get("metadata")), "name")
        if not (_text(body, "apiVersion") and _text(body, "kind") and name):
            raise node.error("expected an object with apiVersion, kind and metadata.name")
        yield json.dumps(_as_json(node), sort_keys=True)


def _expected_failure(test: Fields) -> str | None:
    """Return the message that a test expects, "" for any message, or None if it should render."""
    for node in _items(test, "asserts"):
        assertion = {} if node.value is None else node.entries()
        is_negated = "not" in assertion and assertion["not"].value is True
        kind = "notFailedTemplate" if is_negated else "failedTemplate"
        if kind in assertion:
            return _text(_fields(assertion[kind]), "errorMessage")
    return None


def _slug(title: str) -> str:
    """Shorten a title to its first words, joined by dashes."""
    words = [word for word in re.findall(r"[a-z0-9]+", title.lower()) if word not in _FILLER_WORDS]
    slug = "-".join(words) or "test"
    if len(slug) <= _MAX_TITLE_LENGTH:
        return slug
    return slug[: _MAX_TITLE_LENGTH + 1].rsplit("-", 1)[0]


def _with_unique_names(cases: Iterable[Case]) -> Iterator[Case]:
    """Number the cases whose name is taken."""
    taken = set[str]()
    for case in cases:
        name, numbers = case.name, count(2)
        while name in taken:
            name = f"{case.name}-{next(numbers)}"
        taken.add(name)
        yield replace(case, name=name)


def _join(first: Case, second: Case) -> Case:
    """Join two cases with equal values and options into one that selects the templates of both."""
    templates: tuple[str, ...] = ()
    if first.templates and second.templates:
        templates = tuple(dict.fromkeys(first.templates + second.templates))

    excluded = tuple(name for name in first.excluded_templates if name in second.excluded_templates)
    return replace(first, templates=templates, excluded_templates=excluded)
