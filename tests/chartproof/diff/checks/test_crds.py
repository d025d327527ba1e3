"""`diff` names what a CRD stops accepting, and reports a harmless change in one line."""

from pathlib import Path

import pytest

from chartproof.diff import Level, Verdict, compare_charts
from tests.chartproof.diff.planted import text_of
from tests.support.inline import write_chart
from tests.support.inline_crds import TEXT, Schema, crd, record, version

OPEN = {"x-kubernetes-preserve-unknown-fields": True}
PORT = {"x-kubernetes-int-or-string": True, "anyOf": [{"type": "integer"}, TEXT]}

in_both_folders = pytest.mark.parametrize("folder", ["crds", "templates"])


def list_of(items: Schema) -> Schema:
    return {"type": "array", "items": items}


def map_of(values: Schema) -> Schema:
    return {"type": "object", "additionalProperties": values}


def compare(tmp_path: Path, folder: str, old: str, new: str, new_folder: str = "") -> Verdict:
    before = write_chart(tmp_path / "old", {f"{folder}/a.yaml": old})
    after = write_chart(tmp_path / "new", {f"{new_folder or folder}/a.yaml": new})
    return compare_charts(before, after)


def majors(verdict: Verdict) -> list[str]:
    changes = (change for change in verdict.changes if change.level is Level.MAJOR)
    return [f"{change.field}: {change.message}" for change in changes]


@in_both_folders
@pytest.mark.parametrize(
    ("old", "new", "says"),
    [
        (record(a=TEXT, b=TEXT), record(a=TEXT), ".b: is removed"),
        (record(description=TEXT), {"type": "object"}, ".description: is removed"),
        (list_of(record(a=TEXT)), list_of(record()), ".[].a: is removed"),
        (map_of(record(a=TEXT)), map_of(record()), ".*.a: is removed"),
        (record() | OPEN, record(), ": unknown keys are now rejected"),
        (TEXT, {"type": "integer"}, ": type is integer instead of string"),
        (PORT, TEXT, ": type is string instead of integer or string"),
        (TEXT | {"enum": ["a", "b"]}, TEXT | {"enum": ["a"]}, ": enum is a instead of a or b"),
        (record(a=TEXT), record(a=TEXT) | {"required": ["a"]}, ".a: is now required"),
    ],
)
def test_narrowed_field_is_major_and_named(
    tmp_path: Path, folder: str, old: Schema, new: Schema, says: str
) -> None:
    (major,) = majors(compare(tmp_path, folder, crd(version(old)), crd(version(new))))
    assert major.startswith(f"versions[v1].spec{says}")


@in_both_folders
@pytest.mark.parametrize(
    ("old", "new"),
    [
        (record(a=TEXT), record(a=TEXT, b=record(c=TEXT) | {"required": ["c"]})),
        (record(a=TEXT), record(a=TEXT | {"description": "Reworded."})),
        (record(a=TEXT), record() | OPEN),
        (record(a=TEXT), map_of(TEXT)),
        (record(), record(a=TEXT | {"default": "b"}) | {"required": ["a"]}),
        (TEXT, PORT),
    ],
)
def test_harmless_change_takes_one_line(
    tmp_path: Path, folder: str, old: Schema, new: Schema
) -> None:
    verdict = compare(tmp_path, folder, crd(version(old)), crd(version(new)))
    (change,) = verdict.changes
    assert change.level < Level.MAJOR
    assert not change.fields


@in_both_folders
@pytest.mark.parametrize(("was_served", "count"), [(True, 1), (False, 0)])
def test_dropped_version_is_major_if_it_was_served(
    tmp_path: Path, folder: str, was_served: bool, count: int
) -> None:
    old = crd(version(TEXT, "v1beta1", served=was_served), version(TEXT))
    assert len(majors(compare(tmp_path, folder, old, crd(version(TEXT))))) == count


@in_both_folders
def test_changed_scope_is_major(tmp_path: Path, folder: str) -> None:
    verdict = compare(tmp_path, folder, crd(version(TEXT)), crd(version(TEXT), scope="Cluster"))
    (major,) = majors(verdict)
    assert major.startswith("spec.scope: ")


def test_field_lost_in_a_move_to_the_templates_is_named(tmp_path: Path) -> None:
    old, new = crd(version(record(a=TEXT))), crd(version(record()))
    verdict = compare(tmp_path, "crds", old, new, new_folder="templates")
    assert majors(verdict) == ["versions[v1].spec.a: is removed"]


def test_field_of_a_type_that_is_embedded_twice_is_named_once(tmp_path: Path) -> None:
    old, new = (
        crd(version(record(web=record(pod=pod), db=record(pod=pod))))
        for pod in (record(a=TEXT), record())
    )
    report = text_of(compare(tmp_path, "crds", old, new))
    assert "spec.web.pod.a: is removed, here and in 1 similar place\n" in report
    assert "spec.db" not in report


@pytest.mark.parametrize(
    ("name", "parts", "levels"),
    [
        ("v1alpha1", ["spec"], [Level.MINOR]),
        ("v1beta1", ["spec"], [Level.MAJOR]),
        ("v1", ["status"], [Level.MINOR]),
        ("v1", ["status", "template"], [Level.MAJOR, Level.MINOR]),
    ],
)
def test_lost_field_is_minor_only_in_the_status_or_an_alpha_version(
    tmp_path: Path, name: str, parts: list[str], levels: list[Level]
) -> None:
    def with_owner(owner: Schema) -> str:
        schema = record(**{part: record(owner=owner) for part in parts})
        return crd({"name": name, "served": True, "schema": {"openAPIV3Schema": schema}})

    verdict = compare(tmp_path, "templates", with_owner(record(a=TEXT)), with_owner(record()))

    assert [it.level for it in verdict.changes if "is removed" in it.message] == levels
