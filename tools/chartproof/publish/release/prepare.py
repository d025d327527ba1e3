"""Updates Chart.yaml and the changelog for a release commit."""

import json
from datetime import date
from pathlib import Path
from textwrap import indent

import yaml

from chartproof import yamlio
from chartproof.errors import InputError
from chartproof.publish.release.changelog import Changelog
from chartproof.semver import Version

CHANGES = "artifacthub.io/changes"
PRERELEASE = "artifacthub.io/prerelease"


def prepare(chart: Path, changelog: Path, version: str, day: date) -> list[Path]:
    """Set the version, date the changelog, and return the changed files. This is idempotent.

    Raises InputError if the changelog has no entries, or if Chart.yaml can't be edited.
    """
    log = Changelog.read(changelog)
    name = version if log.has(version) else "Unreleased"
    changes = log.changes(name)
    if not changes:
        raise InputError(f"{changelog}: ## [{name}] has no entry; what does {version} change?")
    file, read = chart / "Chart.yaml", Version.strict(version)
    text = before = yamlio.text_of(file)
    listed = yamlio.dump([{"kind": it.kind, "description": it.description} for it in changes])
    try:
        text = annotated(versioned(text, version), CHANGES, listed)
        is_known = PRERELEASE in (yamlio.load(text).get("annotations") or {})
        if read.is_prerelease or (read.numbers[0] and is_known):
            text = annotated(text, PRERELEASE, str(read.is_prerelease).lower())
    except ValueError as error:
        raise InputError(f"{file}: {error}") from error
    edits = {file: text} if text != before else {}
    if name != version:
        edits[changelog] = log.dated(version, day)
    for path, content in edits.items():
        path.write_text(content, "utf-8")
    return list(edits)


def versioned(text: str, version: str) -> str:
    """Replace the version in the text of Chart.yaml."""
    for key, value in _fields(text):
        if key.value == "version" and isinstance(value, yaml.ScalarNode):
            return text[: value.start_mark.index] + version + text[value.end_mark.index :]
    raise ValueError("it has no version")


def annotated(text: str, name: str, value: str) -> str:
    """Set an annotation in the text of Chart.yaml, preserving comments and order.

    Raises ValueError if `annotations` is not a block mapping.
    """
    lines = text.removesuffix("\n").split("\n")
    notes = next((pair for pair in _fields(text) if pair[0].value == "annotations"), None)
    first = end = len(lines)
    column = 2
    if notes is None:
        lines.append("annotations:")
        first = end = first + 1
    elif isinstance(notes[1], yaml.MappingNode) and not notes[1].flow_style:
        first = end = notes[1].start_mark.line
        column = notes[1].start_mark.column
        for key, old in notes[1].value:
            if key.value == name:
                # A block scalar ends at the start of the next line.
                first, end = key.start_mark.line, old.end_mark.line + bool(old.end_mark.column)
    elif notes[1].tag == "tag:yaml.org,2002:null":
        first = end = notes[0].start_mark.line + 1
    else:
        raise ValueError("annotations: expected a mapping with a line for each entry")
    margin = " " * column
    scalar = f"|\n{indent(value, margin + '  ')}" if "\n" in value else json.dumps(value)
    lines[first:end] = [f"{margin}{name}: {scalar}".rstrip("\n")]
    return "\n".join(lines) + "\n"


def _fields(text: str) -> list[tuple[yaml.Node, yaml.Node]]:
    root = yaml.compose(text, Loader=yaml.SafeLoader)
    return root.value if isinstance(root, yaml.MappingNode) else []
