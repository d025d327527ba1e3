"""Parses comments for Bitnami's readme-generator 2.7: `## @param path [modifiers] text`.

Tags may appear anywhere. `@section` starts a section, with an optional introduction between
`@descriptionStart` and `@descriptionEnd`. `@skip` hides a value and its children, and `@extra`
describes a map or an unset value. The modifiers change the default that the table shows.
"""

import re
from dataclasses import dataclass, field

from chartproof.docs.comments import Comments, Note, Problem
from chartproof.errors import nearest

_TAG = re.compile(
    r"^##\s*@(?P<tag>param|extra|skip|section|descriptionStart|descriptionEnd)\b(?P<rest>.*)$"
)
_ARGUMENTS = re.compile(r"^\s*(?P<path>\S+)\s*(?:\[(?P<modifiers>.*?)\])?\s*(?P<text>.*)$")
_TYPE_MODIFIERS = {
    "array": ("list", "`[]`"),
    "object": ("object", "`{}`"),
    "string": ("string", '`""`'),
}
_NULLABLE, _DEFAULT = "nullable", "default:"


@dataclass
class Tags:
    """The parsed tags of a file."""

    notes: dict[str, Note] = field(default_factory=dict)
    """By unquoted path."""
    intros: dict[str, str] = field(default_factory=dict)
    """Section introductions, by title."""
    problems: list[Problem] = field(default_factory=list)


def parse_tags(comments: Comments) -> Tags:
    """Read the tags of a file."""
    tags = Tags()
    section = ""
    is_intro = False

    for number, line in enumerate(comments.lines, start=1):
        if not comments.is_comment(number - 1):
            continue

        tagged = _TAG.match(line.strip())
        if tagged:
            tag, rest = tagged["tag"], tagged["rest"].strip()
        else:
            tag, rest = None, line.strip().lstrip("#").strip()

        match tag:
            case "section":
                section, is_intro = rest, False
            case "descriptionStart":
                is_intro = True
                tags.intros[section] = rest
            case "descriptionEnd":
                is_intro = False
            case "param" | "extra" | "skip":
                _add_note(tags, tag, rest, section, number)
            case _ if is_intro:
                tags.intros[section] = f"{tags.intros[section]}\n{rest}".strip()
    return tags


def _add_note(tags: Tags, tag: str, rest: str, section: str, line: int) -> None:
    arguments = _ARGUMENTS.match(rest)
    if arguments is None:
        tags.problems.append(Problem(line, f"@{tag} needs a value path"))
        return

    kind, default = "", ""
    for raw_modifier in (arguments["modifiers"] or "").split(","):
        modifier = raw_modifier.strip()
        if modifier in _TYPE_MODIFIERS:
            kind, default = _TYPE_MODIFIERS[modifier]
        elif modifier.startswith(_DEFAULT):
            default = f"`{modifier.removeprefix(_DEFAULT).strip()}`"
        elif modifier == _NULLABLE:
            default = ""  # Overrides earlier modifiers, and shows the real value.
        elif modifier:
            near = nearest(modifier, [*_TYPE_MODIFIERS, _NULLABLE, "default: TEXT"])
            hint = f"; did you mean {near}?" if near else ""
            tags.problems.append(Problem(line, f"unknown modifier {modifier!r}{hint}"))

    tags.notes[arguments["path"]] = Note(
        description=arguments["text"],
        type=kind,
        default=default,
        section=section,
        is_ignored=tag == "skip",
        is_extra=tag == "extra",
        line=line,
    )
