"""Documentation for every finding id, including the checks that aren't rule modules."""

from collections.abc import Mapping
from difflib import ndiff
from importlib.resources import files
from typing import Any

from chartproof import yamlio
from chartproof.lint.findings import Severity
from chartproof.lint.rules import RULES, Documented
from chartproof.lint.waivers import UNUSED
from chartproof.paths import fields

CHART_LOADS = Documented(
    "chart-loads",
    """The chart can be read, and Helm would read the same files.

If one of several charts can't be loaded, that is an error, and the others are still checked.

chartproof leaves out the files that git ignores, but Helm includes them when it installs from the
folder. That is a note, or a warning if they change the output or could overflow the release's
Secret. A `file://` dependency whose source isn't in the repository gets a note too: its copy in
charts/ is used, and may be out of date. So does an environment that is encrypted. A pattern for
environments that matches no file is a warning, or a note if it is shared.

In a values folder, a YAML file with `values` in its name gets a warning if no case uses the file.
Any other YAML file in a chart's ci/ gets a note if no case uses the file. To accept either kind of
file, list it under `environments.exclude`.""",
    tuple(Severity),
)
VALUES_ARE_ACCEPTED = Documented(
    "values-are-accepted",
    """The chart accepts the values of every case.

The values must match values.schema.json and pass every `required` and `fail`. Other rules can't
check a rejected case.

A chart may require values on purpose. Its rejected defaults are only a note if one of your cases
supplies those values. If you have written no case, and lint can make the values up, you get a
warning that names the values to put into ci/default-values.yaml.""",
    tuple(Severity),
)
TEMPLATES_RENDER = Documented(
    "templates-render",
    """Every template renders valid YAML in every case.

The finding gives the template's file and line, or the invalid line of output. Other rules can't
check a case that doesn't render. You get only a warning if the template fails in a generated case
that empties a default list.""",
    (Severity.ERROR, Severity.WARNING),
)
VALUE_IS_HONORED = Documented(
    "value-is-honored",
    """A value takes effect everywhere that it clearly should.

This finds an object that ignores `namespaceOverride` while others follow it, an image that follows
`repository` but not the `registry` beside it, and a setting such as `tolerations` that templates
test but never use. A reference that doesn't follow a changed name or port is an error of the rule
for that reference. These checks need the generated cases.""",
    (Severity.WARNING,),
)
CASE_FAILS_AS_EXPECTED = Documented(
    "case-fails-as-expected",
    """A case with `expectFailure` in chartproof.yaml fails with that message.

If it renders, or fails for another reason, the validation it tests no longer works. No other
rules run on these cases.""",
    (Severity.ERROR,),
)
HELM_LINT = Documented(
    "helm-lint",
    """`helm lint` reports no problems.

These are Helm's own checks, mostly of Chart.yaml. They run for the first case, and for each case
that renders a new template.

They keep Helm's severities, and INFO becomes a note. So do the warnings about a version like v1.2,
an indented first line and an invalid name: other rules report what really fails. A version
without quotes is a warning, because Helm installs the chart. A chart with subcharts or CRDs needs
no templates/.""",
    tuple(Severity),
)
WAIVER_IS_USED = Documented(
    UNUSED,
    """Every waiver in chartproof.yaml matches a finding.

An unused waiver is a typo or a leftover, and could hide a future problem. This check runs only
when you lint all cases, without `--case`, `-f` or `--set`.""",
    (Severity.WARNING,),
)

EXPLAINED: Mapping[str, Documented] = {
    check.id: check
    for check in (
        CHART_LOADS,
        VALUES_ARE_ACCEPTED,
        TEMPLATES_RENDER,
        CASE_FAILS_AS_EXPECTED,
        *RULES.values(),
        VALUE_IS_HONORED,
        HELM_LINT,
        WAIVER_IS_USED,
    )
}
"""All rules and built-in checks, by id."""


def examples() -> dict[str, Any]:
    """Return the contents of examples.yaml, by rule id."""
    return fields(yamlio.load(files(__package__).joinpath("examples.yaml").read_text("utf-8")))


def explanation(rule: str) -> str:
    """Return a rule's documentation and example. Raises KeyError for an unknown id."""
    lines = [rule, "", EXPLAINED[rule].documentation]
    if example := examples().get(rule):
        lines += ["", "Example (- is the mistake, + the fix):"]
        for name, text in example["files"].items():
            fixed = text.replace(example["was"], example["is"])
            diff = ndiff(text.splitlines(), fixed.splitlines())
            lines += ["", f"  # {name}", *(line for line in diff if not line.startswith("?"))]
    return "\n".join(lines)
