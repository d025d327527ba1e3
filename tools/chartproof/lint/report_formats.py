"""Machine-readable lint reports."""

import json
import re
from collections import Counter
from collections.abc import Callable, Mapping, Sequence
from dataclasses import fields
from pathlib import Path
from typing import Any
from urllib.parse import quote
from xml.etree import ElementTree as Xml

from chartproof.lint.explanations import EXPLAINED
from chartproof.lint.findings import Finding, Severity
from chartproof.lint.report_text import describe
from chartproof.lint.waivers import Waived
from chartproof.terminal import sanitize

_NOT_XML = r"[\x00-\x08\x0b\x0c\x0e-\x1f\ud800-\udfff\ufffe\uffff]"
"""The characters that XML 1.0 forbids."""

_SARIF_SCHEMA = "https://json.schemastore.org/sarif-2.1.0.json"


def as_json(findings: Sequence[Finding], waived: Sequence[Waived] = ()) -> str:
    """Return the findings as a JSON list. Each has a key `waived`: the waiver's reason, or null."""
    objects = [
        *({**_public_fields(finding), "waived": None} for finding in findings),
        *({**_public_fields(finding), "waived": reason} for finding, reason in waived),
    ]
    return json.dumps(objects, indent=2)


def as_sarif(findings: Sequence[Finding], _: Sequence[Waived] = ()) -> str:
    """Write a SARIF 2.1.0 log with the rules' documentation.

    Leave out waived findings, because GitHub opens an alert even for a suppressed result.
    """
    rules = [
        {
            "id": rule.id,
            "shortDescription": {"text": rule.documentation.partition("\n")[0]},
            "help": {"text": rule.documentation},
            "defaultConfiguration": {"level": str(rule.severities[0])},
        }
        for rule in EXPLAINED.values()
    ]

    results = [_sarif_result(finding) for finding in findings]
    run = {"tool": {"driver": {"name": "chartproof", "rules": rules}}, "results": results}
    return json.dumps({"$schema": _SARIF_SCHEMA, "version": "2.1.0", "runs": [run]}, indent=2)


def _sarif_result(finding: Finding) -> dict[str, Any]:
    """Return a result with a file and a line. GitHub rejects a whole log if one has no location."""
    path = Path(finding.template)
    uri = path.as_uri() if path.is_absolute() else quote(path.as_posix())
    place = {"artifactLocation": {"uri": uri}, "region": {"startLine": finding.line or 1}}

    location: dict[str, Any] = {"physicalLocation": place}
    if finding.object:
        location["logicalLocations"] = [{"fullyQualifiedName": finding.object, "kind": "object"}]
    return {
        "ruleId": finding.rule,
        "level": str(finding.severity),
        "message": {"text": describe(finding)},
        "locations": [location],
    }


def as_junit(findings: Sequence[Finding], waived: Sequence[Waived] = ()) -> str:
    """Write a test per finding. Errors and warnings fail, notes pass, waived ones are skipped."""
    counts = {
        "tests": len(findings) + len(waived),
        "failures": sum(finding.severity is not Severity.NOTE for finding in findings),
        "skipped": len(waived),
    }
    numbers = {name: str(count) for name, count in counts.items()}
    suite = Xml.Element("testsuite", {"name": "chartproof lint", **numbers})

    names = Counter[tuple[str, str]]()
    for finding in findings:
        test = _junit_test(suite, finding, names)
        attributes = {"type": str(finding.severity), "message": finding.message}
        if finding.severity is Severity.NOTE:
            Xml.SubElement(test, "system-out").text = describe(finding)
        else:
            Xml.SubElement(test, "failure", attributes).text = describe(finding)
    for finding, reason in waived:
        test = _junit_test(suite, finding, names)
        Xml.SubElement(test, "skipped", {"message": f"waived: {reason}"}).text = describe(finding)

    xml = Xml.tostring(suite, encoding="unicode", xml_declaration=True)
    return re.sub(_NOT_XML, "\N{REPLACEMENT CHARACTER}", xml)


def _junit_test(
    suite: Xml.Element, finding: Finding, names: Counter[tuple[str, str]]
) -> Xml.Element:
    """Add a test with a name of its own, because GitLab drops a test that repeats a name.

    The name has no line number, because GitLab also compares the names of two pipelines.
    """
    subject = f"{finding.object} {finding.field}".strip()
    name = f"{finding.template}: {subject}" if subject else finding.template

    names[finding.rule, name] += 1
    if (count := names[finding.rule, name]) > 1:
        name = f"{name} ({count})"
    return Xml.SubElement(suite, "testcase", {"classname": finding.rule, "name": name})


def as_github(findings: Sequence[Finding], _: Sequence[Waived] = ()) -> str:
    """Write a GitHub Actions annotation for each finding that isn't waived.

    GitHub shows only ten annotations of each severity, and its log has only their messages. So
    each message repeats the finding's file, line and rule.
    """
    return "\n".join(map(_annotation, findings))


def _annotation(finding: Finding) -> str:
    command = "notice" if finding.severity is Severity.NOTE else str(finding.severity)
    properties = {"file": finding.template, "line": str(finding.line or ""), "title": finding.rule}
    listed = ",".join(f"{name}={_escape_property(it)}" for name, it in properties.items() if it)
    return f"::{command} {listed}::{_escape_for_github(describe(finding))}"


def _escape_property(text: str) -> str:
    return _escape_for_github(text).replace(":", "%3A").replace(",", "%2C")


def _escape_for_github(text: str) -> str:
    return sanitize(text.replace("%", "%25").replace("\r", "%0D").replace("\n", "%0A"))


FORMATS: Mapping[str, Callable[[Sequence[Finding], Sequence[Waived]], str]] = {
    "json": as_json,
    "sarif": as_sarif,
    "junit": as_junit,
    "github": as_github,
}


def _public_fields(finding: Finding) -> dict[str, object]:
    return {field.name: getattr(finding, field.name) for field in fields(finding) if field.repr}
