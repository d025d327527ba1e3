"""Every value in values.yaml has an effect.

An unused value is usually a typo or a leftover from a deleted template. The rule changes each
value, renders the cases again and compares all output, including the notes but not random lines. It
changes many values per render when it can distinguish their effects.

If a value has no effect, the rule retries with the neighboring flags enabled. A value that works
only then gets a note: no case uses it, so snapshots and other rules never see its output.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from dataclasses import replace

from chartproof.lint.findings import Finding, Severity
from chartproof.lint.probe.output import Output
from chartproof.lint.probe.search import Search
from chartproof.lint.probe.subject import Subject, paths, reservation, with_value
from chartproof.lint.study import Study
from chartproof.paths import FieldPath, dig, dotted

SEVERITIES = (Severity.WARNING, Severity.NOTE)

_ALLOWED_BYTES = 6_000_000


def check_chart(study: Study) -> Iterator[Finding]:
    """Find values without an effect."""
    subject, allowance = study.subject, study.allowance(_ALLOWED_BYTES)
    unread = [
        path for path, value in paths(subject.values) if not (value and isinstance(value, dict))
    ]
    tried, read, undecided = 0, set[FieldPath](), list[FieldPath]()
    # The case that writes most leaves the least for the others.
    for output in sorted(study.outputs, key=lambda output: -len(output.lines or ())):
        search = Search(subject, output, allowance)
        tried += len(unread)
        read |= search.shown(unread)
        undecided += search.undecided
        unread = [path for path in unread if path not in read]
    for path in unread if study.outputs else ():
        if path in undecided:
            continue
        if allowance.may_render(subject.size):
            yield _judged(subject, study.outputs[0], path, read)
        else:
            undecided.append(path)
    left_out = sum(path not in read for path in undecided)
    yield from reservation(tried - left_out, left_out)


def _judged(subject: Subject, output: Output, path: FieldPath, read: set[FieldPath]) -> Finding:
    """Tell a value that no case uses from one that no template reads."""
    name = dotted(path)
    flags = list(_flags_off(subject, path))
    if flags and _shows_with(flags, output, path):
        message = f"no case uses {name}: none switches on {' or '.join(map(dotted, flags))}"
    elif _is_mentioned(subject, path, read):
        message = f"no case shows what {name} does"
    else:
        dead = f"no template reads {name}: changing it changes no output"
        return subject.finding(path, dead, Severity.WARNING)
    return subject.finding(path, message, Severity.NOTE)


def _flags_off(subject: Subject, path: FieldPath) -> Iterator[FieldPath]:
    """Give the flags that are off, beside the value and beside the maps it is in."""
    for depth in range(len(path)):
        for key, value in dig(subject.values, *path[:depth]).items():
            if value is False:
                yield (*path[:depth], key)


def _shows_with(flags: list[FieldPath], output: Output, path: FieldPath) -> bool:
    """Switch flags on, and tell whether the value has an effect then."""
    values = output.values
    for flag in flags:
        values = with_value(values, flag, True)
    switched_on = replace(output, values=values, known=None)
    return switched_on.follows([path])


def _is_mentioned(subject: Subject, path: FieldPath, read: set[FieldPath]) -> bool:
    """Tell whether a template names the value, or a map around it that no case shows anything of.

    Of a map with other values that have an effect, this one would have one too if it were read,
    unless a template takes the map as a whole and names the value only behind a flag. What is a
    subchart's is also looked for there.
    """
    is_beside_one_read = any(other[:-1] == path[:-1] for other in read)
    places = [(path, subject.templates)]
    if path[0] in subject.subcharts:
        places.append((path[1:], subject.templates_of(str(path[0]))))
    is_empty = dig(subject.values, *path) in ({}, [])
    for own, templates in places:
        around = [depth for depth in range(1, len(own)) if _is_named(own[:depth], templates)]
        if _is_named(own, templates) or (is_empty and _is_named(own, templates, r"\.\w")):
            return True
        if around and (not is_beside_one_read or _is_taken(str(own[-1]), templates)):
            return True
        if any(_is_named(own[depth:], templates) for depth in around):
            return True  # the map is laid over the values themselves
    return False


def _is_named(path: FieldPath, templates: Sequence[str], end: str = r"(?![\w.])") -> bool:
    name = re.escape(".".join(map(str, path)))
    return _occurs(rf"\.Values\.{name}{end}", templates)


def _is_taken(key: str, templates: Sequence[str]) -> bool:
    """Tell whether a template reads `key` off something other than the values themselves."""
    name = re.escape(key)
    return _occurs(rf"(?<![\w.$])(?!\$?\.Values\.)[\w.$]*\.{name}(?!\w)|\"{name}\"", templates)


def _occurs(pattern: str, templates: Sequence[str]) -> bool:
    words = re.compile(pattern)
    return any(words.search(text) for text in templates)
