"""Loading chartproof.yaml."""

import os
import re
from collections.abc import Collection, Iterator, Mapping
from dataclasses import replace
from fnmatch import fnmatchcase
from pathlib import Path

from chartproof.chart.config.cases import Case, ci_cases
from chartproof.chart.config.environments import KEYS, Environments
from chartproof.chart.config.matrix import expand
from chartproof.chart.config.near_misses import check_settings_names, find_near_misses, refusal
from chartproof.chart.config.node import Node
from chartproof.chart.config.settings import SETTINGS, apply, read_masks
from chartproof.encryption import find_decrypted
from chartproof.errors import InputError, nearest
from chartproof.workspace import SETTINGS_FILE, Workspace

DEFAULTS = "defaults"
"""The name of the case that has only the chart's own values."""
NO_VALUES = "no-values"
"""That case's name if the chart has a case called `default`, which `defaults` would resemble."""

_SECTIONS = ("cases", "chart", "defaults", "environments", "masks", "snapshots", "waivers")
_SHARED_SECTIONS = ("defaults", "environments", "exclude", "masks", "snapshots", "waivers")
_DEFAULT_KEYS = ("release", "namespace", "kubeVersion", "apiVersions", "objects")
_CASE_KEYS = (*SETTINGS, "matrix")
_VALUE_KEYS = {"values", "set"}
"""A case needs one of these keys, unless its values come from ci/ or an environment's file."""
_RESERVED_NAMES = ("default", DEFAULTS)
"""The names that `test` and `lint` give to the case with only the chart's default values."""
_CASE_NAME = re.compile(r"[^./\\\x00-\x1f\x7f][^/\\\x00-\x1f\x7f]*")


def sections(folder: Path) -> Mapping[str, Node]:
    """Return the sections of a chart's chartproof.yaml, or {} if it doesn't exist.

    Raises InputError with the file, line and YAML path.
    """
    return _read_sections(folder, _SECTIONS)


def shared_sections(folder: Path) -> Mapping[str, Node]:
    """Return the sections of the repository's shared chartproof.yaml, or {} if there is none.

    The file is in `folder` or above it. Raises InputError with the file, line and YAML path.
    """
    root = Workspace(folder).settings_folder
    if root is None:
        return {}

    if not folder.is_absolute():
        root = Path(os.path.relpath(root))
    return _read_sections(root, _SHARED_SECTIONS)


def _read_sections(folder: Path, known: Collection[str]) -> Mapping[str, Node]:
    file = Workspace(folder).find(folder / SETTINGS_FILE)
    return Node.read(file).fields(known) if file else {}


def published_chart(folder: Path) -> Node | None:
    """Return the setting `chart`, or None if `folder` is an ordinary chart.

    The setting makes `folder` a values folder, which holds only values for one published chart.
    Raises InputError with the file, line and YAML path.
    """
    return sections(folder).get("chart")


def base_case(folder: Path, name: str = DEFAULTS) -> Case:
    """Return a case with only the `defaults` and `masks` of the repository and the chart.

    In a values folder, every case is an environment. So the case also has values.yaml, which isn't
    part of the rendered chart, and the settings under `environments`.
    Raises InputError with the file, line and YAML path.
    """
    case = Case(name)
    for fields in (shared_sections(folder), sections(folder)):
        if "defaults" in fields:
            case = apply(case, fields["defaults"].fields(_DEFAULT_KEYS))
        if "masks" in fields:
            case = replace(case, masks=(*case.masks, *read_masks(fields["masks"])))

    if not published_chart(folder):
        return case
    values = Workspace(folder).find(folder / "values.yaml")
    return environments_of(folder).shared_case(replace(case, files=(values,) if values else ()))


def environments_of(folder: Path) -> Environments:
    """Return a chart's environments. Its own settings replace the repository's, key by key.

    Only the two `exclude` lists add up, because the repository's may keep out a file of passwords.
    Raises InputError with the file, line and YAML path.
    """
    section: dict[str, Node] = {}
    excluded: list[str] = []
    for fields in (shared_sections(folder), sections(folder)):
        if "environments" in fields:
            section |= fields["environments"].fields(KEYS)
        if "exclude" in section:
            excluded += section.pop("exclude").strings()
    return Environments(folder, section, excluded)


def cases_by_name(folder: Path) -> dict[str, Case]:
    """Return the cases in a chart's ci/ and chartproof.yaml, and its environments.

    Raises InputError with the file, line and YAML path.
    """
    file, fields = folder / SETTINGS_FILE, sections(folder)
    base = base_case(folder)
    entries = fields["cases"].entries() if "cases" in fields else {}
    environments = environments_of(folder)
    shared = base if published_chart(folder) else environments.shared_case(base)
    named_files = [folder / it for node in entries.values() for it in _values_files(node)]

    def has_other_use(file: Path) -> bool:
        return (
            file in (*named_files, *shared.files)
            or environments.is_excluded(file.relative_to(folder).as_posix())
            or environments.matches_any([folder.resolve() / file.relative_to(folder)])
        )

    known = {
        name: replace(base, name=name, files=(*base.files, *case.files), home=case.home)
        for name, case in ci_cases(folder, has_other_use).items()
    }

    declared_files = [file for case in known.values() for file in case.files]
    if not published_chart(folder):
        # Naming a file turns it into an ordinary case, whose Secrets aren't masked.
        declared_files += named_files

    for case in environments.cases(shared, declared_files):
        name = case.files[-1].stem if case.name in {*known, *_RESERVED_NAMES} else case.name
        if name in known:
            raise InputError(f"{case.home}: another case has the name {name}; rename the file")
        known[name] = replace(case, name=name)

    cases: dict[str, Case] = {}
    for case in _build_cases(known, entries, replace(base, home=file)):
        if not _CASE_NAME.fullmatch(case.name):
            raise InputError(
                f"{case.home}: case {case.name!r}: expected a folder name for its"
                " snapshots, with no slash or leading dot"
            )
        if case.name in cases:
            raise InputError(f"{file}: two cases have the name {case.name}")
        cases[case.name] = case

    return dict(sorted(cases.items()))


def load_cases(folder: Path) -> list[Case]:
    """Return the cases of the chart in `folder`, sorted by name. Raises InputError."""
    cases = [*cases_by_name(folder).values()]
    check_files(folder, cases)
    check_names(folder, cases)
    return cases


def all_cases(folder: Path) -> list[Case]:
    """Return the cases that every command checks, the defaults first. Raises InputError."""
    cases = defined_cases(folder)
    check_files(folder, cases)
    check_names(folder, cases)
    return cases


def defined_cases(folder: Path) -> list[Case]:
    """Like `all_cases`, but without `check_files`: nobody can correct an earlier revision.

    A values folder with environments has no case for the defaults, because nobody deploys them.
    """
    cases = cases_by_name(folder)
    name = NO_VALUES if "default" in cases else DEFAULTS
    defaults = base_case(folder, "values.yaml" if name in cases else name)

    deployable = (case for case in cases.values() if not case.expected_failure)
    if published_chart(folder) and any(case.files != defaults.files for case in deployable):
        return [*cases.values()]
    return [defaults, *cases.values()]


def check_files(folder: Path, cases: Collection[Case]) -> None:
    """Raise InputError for a misnamed file, or if a case would reveal an encrypted file."""
    check_settings_names(folder)
    used = {file for case in cases for file in (*case.files, *case.object_files)}

    if published_chart(folder):
        values = folder / "values.yaml"
        for file in find_near_misses(values):
            if file not in used and not environments_of(folder).is_excluded(file.name):
                raise refusal(file, values.name)

    for file in find_decrypted(sorted(used)):
        raise InputError(
            f"{file}: is stored encrypted, but snapshots and reports would show its values."
            " Use it in no case, and give the case a file with made-up secrets instead"
        )


def check_names(folder: Path, cases: Collection[Case]) -> None:
    """Raise InputError for a values file that only its spelling keeps from being one of `cases`."""
    environments = environments_of(folder)
    users = (*cases, environments.shared_case(Case(DEFAULTS)))
    used = [file for case in users for file in (*case.files, *case.object_files)]

    for file, pattern in environments.misnamed(used):
        raise InputError(
            f"{file}: isn't tested, because its name doesn't match {pattern}. Rename the file."
            " If it is for another tool, list it under environments.exclude in chartproof.yaml"
        )


def load_case(folder: Path, name: str) -> Case:
    """Return a case of the chart in `folder`. Raises InputError if it doesn't exist."""
    cases = {case.name: case for case in all_cases(folder)}
    if name in cases:
        return cases[name]

    near = nearest(name, cases)
    hint = f", did you mean {near}?" if near else f", it has {', '.join(cases)}"
    raise InputError(f"{folder / 'ci'}: no case {name!r}{hint}")


def _values_files(case: Node) -> Iterator[str]:
    """Yield the values files that a case names, also in its matrix."""
    settings = case.fields(_CASE_KEYS)
    choices = [settings["values"]] if "values" in settings else []
    if axis := _axes(settings).get("values"):
        choices += axis.entries().values() if isinstance(axis.value, dict) else axis.items()

    for choice in choices:
        yield from (item.value for item in choice.each() if isinstance(item.value, str))


def _build_cases(
    known: Mapping[str, Case], entries: Mapping[str, Node], base: Case
) -> Iterator[Case]:
    """Yield all cases, with the settings of their `entries` in chartproof.yaml applied.

    The `known` cases come from values files. Any other entry defines a new case, starting from
    `base`.
    """
    declared = {name: node.fields(_CASE_KEYS) for name, node in entries.items()}
    for name, case in known.items():
        patterns = [layer for pattern, layer in declared.items() if _is_pattern_for(pattern, name)]
        yield from _apply_layers(case, [*patterns, declared.get(name, {})])

    for name, settings in declared.items():
        if "*" in name:
            if not any(fnmatchcase(case, name) for case in known):
                raise entries[name].error("matches no file in ci/")
        elif name not in known:
            if _VALUE_KEYS.isdisjoint([*settings, *_axes(settings)]):
                raise entries[name].error(_describe_missing_values(name, known, base))
            yield from _apply_layers(replace(base, name=name), [settings])


def _describe_missing_values(name: str, known: Collection[str], base: Case) -> str:
    near = nearest(name, known)
    if base.is_environment:  # only in a values folder
        hint = f". Or did you mean {near}?" if near else ""
        return (
            f"has no values. Add the file values-{name}.yaml, or remove this entry{hint}\n"
            "If you renamed the file, rename the entry too, so that `diff` still compares it.\n"
            "The file may be empty, but not encrypted, excluded or ignored by git."
        )

    hint = f", did you mean {near}?" if near else "; use values: {} for the defaults"
    return f"has no values, and no ci/{name}-values.yaml{hint}"


def _is_pattern_for(pattern: str, name: str) -> bool:
    return "*" in pattern and fnmatchcase(name, pattern)


def _axes(settings: Mapping[str, Node]) -> Mapping[str, Node]:
    return settings["matrix"].entries() if "matrix" in settings else {}


def _apply_layers(case: Case, layers: list[Mapping[str, Node]]) -> Iterator[Case]:
    """Apply layers of settings to a case in order, then expand the last matrix."""
    matrix = None
    for layer in layers:
        matrix = layer.get("matrix", matrix)
        case = apply(case, {name: node for name, node in layer.items() if name != "matrix"})
    yield from expand(case, matrix)
