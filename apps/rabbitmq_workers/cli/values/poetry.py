"""Translates Poetry's own notation into standard requirements."""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Any

from packaging.specifiers import SpecifierSet
from packaging.version import Version

CLAUSE = re.compile(r"(\^|~=?|[<>]=?|!=|={0,3})\s*([^\s,<>=!^~]+)")


def to_requirement(name: str, entry: Mapping[str, Any]) -> str:
    """Return an entry of tool.poetry.dependencies without its source. Raises ValueError."""
    extras = ",".join(entry.get("extras", []))
    line = f"{name}[{extras}]{to_specifiers(entry.get('version', '*'))}"

    markers = []
    for specifier in sorted(to_specifiers(entry.get("python", "*")), key=str):
        has_patch = specifier.version.count(".") > 1
        variable = "python_full_version" if has_patch else "python_version"
        markers.append(f"{variable} {specifier.operator} '{specifier.version}'")
    if "platform" in entry:
        markers.append(f"sys_platform == '{entry['platform']}'")
    if "markers" in entry:
        markers.append(f"({entry['markers']})")

    if not markers:
        return line
    return f"{line}; {' and '.join(markers)}"


def to_specifiers(constraint: str) -> SpecifierSet:
    """Translate a constraint such as `^1.2`. Raises ValueError, also for alternatives with `|`."""
    clauses = []
    for operator, version in CLAUSE.findall(constraint):
        if operator in ("^", "~"):
            clauses += [f">={version}", f"<{_upper_bound(operator, Version(version))}"]
        elif operator in ("", "="):
            clauses.append(f"=={version}")
        else:
            clauses.append(operator + version)
    return SpecifierSet(",".join(clause for clause in clauses if clause != "==*"))


def _upper_bound(operator: str, version: Version) -> str:
    """`^` keeps the first number that isn't zero, and `~` the first two."""
    numbers = version.release
    last = len(numbers) - 1
    if operator == "~":
        kept = min(1, last)
    else:
        kept = next((index for index, number in enumerate(numbers) if number), last)
    return ".".join(map(str, [*numbers[:kept], numbers[kept] + 1]))
