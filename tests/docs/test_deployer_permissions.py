"""The docs list exactly the permissions that the chart's `lookup` calls need."""

import re
from itertools import product

import yaml

from devcluster import CHART
from tests.support.guide import read_page, section

LOOKUP = re.compile(r'\blookup "(?:(\w+)/)?v1" (\S+) \S+ (""|\S)')


def test_documented_rules_are_those_that_the_templates_need() -> None:
    text = "\n".join(path.read_text() for path in CHART.glob("**/templates/**/*.*"))
    needed = set()
    for group, kind, name in LOOKUP.findall(text):
        kinds = ("Secret", "ConfigMap") if kind == ".kind" else (kind.strip('"'),)
        needed |= {(group, f"{each.lower()}s", "list" if name == '""' else "get") for each in kinds}

    page = section(read_page("reference/limits.md"), "The deployer's permissions")
    (block,) = re.findall(r"(?s)```yaml\n(.*?)```", page)
    documented = {
        permission
        for rule in yaml.safe_load(block)["rules"]
        for permission in product(rule["apiGroups"], rule["resources"], rule["verbs"])
    }

    assert len(LOOKUP.findall(text)) == len(re.findall(r"[ (]lookup [\"$.]", text))
    assert documented == needed
