"""The text, JSON and Markdown reports agree, are reproducible, and show no secrets."""

import json
import re
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest
from markdown_it import MarkdownIt

from chartproof.comparison import FieldChange
from chartproof.diff import Verdict
from chartproof.diff.cases.selection import Skipped
from chartproof.diff.change import Change, Level
from chartproof.diff.report.markdown import format_markdown
from chartproof.diff.report.text import format_json
from chartproof.diff.report.wording import format_difference
from tests.chartproof.diff.planted import planted, text_of

SECRETS = ("swordfish", "excalibur", "c3dvcmRmaXNo")


@pytest.mark.parametrize("name", ["sealed-secret", "plain-password", "random-password"])
def test_reports_hide_secrets_in_every_format(name: str, tmp_path: Path) -> None:
    verdict = planted(name).compare(tmp_path)
    for report in (text_of(verdict), format_markdown(verdict), format_json(verdict)):
        assert not [secret for secret in SECRETS if secret in report]


@pytest.mark.parametrize("name", ["broken-template", "in-one-case", "random-password"])
def test_reports_do_not_depend_on_the_run_or_the_folder(name: str, tmp_path: Path) -> None:
    one, other = (planted(name).compare(tmp_path / side) for side in ("one", "other"))
    for write in (text_of, format_markdown, format_json):
        assert write(one) == write(other)
        assert str(tmp_path) not in write(one)


def test_json_omits_the_missing_side_of_a_difference(tmp_path: Path) -> None:
    report = json.loads(format_json(planted("removed-value").compare(tmp_path)))
    assert report["old"] == {"name": "shop", "version": "1.0.0", "appVersion": None}
    assert (report["level"], report["neededVersion"]) == ("major", "2.0.0")
    assert (report["isBumpEnough"], report["isRefused"]) == (False, False)
    removed = report["changes"][0]
    assert (removed["rule"], removed["subject"], removed["field"]) == (
        "value-removed",
        "values",
        "retries",
    )
    assert removed["differences"] == [{"path": "retries", "old": 3}]
    assert report["changes"][1]["cases"] == ["defaults"]


def test_json_lists_skipped_cases(tmp_path: Path) -> None:
    report = json.loads(format_json(planted("in-one-case").compare(tmp_path)))
    assert report["cases"] == ["defaults", "plain", "tls"]
    assert report["skipped"] == [
        {"case": "color", "reason": "values at color: unknown key, expected one of: tag, tls"}
    ]


MARKDOWN = """\
<!-- chartproof diff shop -->
### shop 1.0.0 → 1.1.0: major

- verdict: major (1 major, 1 patch)
- version 1.1.0 is too low: the changes need 2.0.0 or newer

| level | subject | change | cases |
|---|---|---|---|
| major | `Service/web spec.ports` | no longer exposes 80/TCP; new: 8080/TCP | all |

<details><summary>1 patch</summary>

| level | subject | change | cases |
|---|---|---|---|
| patch | `Service/web` | changes in place | all |

</details>

<details><summary>Service/web: changes in place</summary>

```diff
@ spec.ports[http].port
- 80
+ 8080
```

</details>

"""


def test_markdown_folds_patches_and_differences(tmp_path: Path) -> None:
    assert format_markdown(planted("removed-port").compare(tmp_path)) == MARKDOWN


def with_change(verdict: Verdict, **fields: Any) -> Verdict:
    change = Change("object-changes", Level.PATCH, "ConfigMap/web", "changes in place")
    return replace(verdict, changes=[replace(change, **fields)])


def test_markdown_fence_is_longer_than_any_backticks_inside(tmp_path: Path) -> None:
    verdict = with_change(
        planted("only-comments").compare(tmp_path),
        message="a | b\n<!-- `c` @all",
        field="data.a|b`c`",
        fields=(FieldChange(("data", "x"), "```\n</details>", "````\n</details>"),),
    )
    report = format_markdown(verdict)
    fences = re.findall(r"^`{3,}(?:diff)?$", report, re.MULTILINE)
    assert fences == ["`````diff", "`````"]


HOSTILE = [
    "--><img src=x onerror=alert(1)><!--",
    "<!-- chartproof diff other -->",
    "![a](https://example.org/a.png) [b](https://example.org) www.example.org",
    "@octocat @org/team #12 :tada: &#64;octocat",
    "a\n\n# heading\r\r<script>\n```\n::error::x",
    "`a` ``b`` **c** ~~d~~ $e$ \\|<b>f</b>|",
    "</summary></details><h1>a</h1>",
]


def with_text_everywhere(verdict: Verdict, text: str) -> Verdict:
    chart = replace(verdict.new, metadata={"name": text, "version": text})
    fields = (FieldChange(("data", text), text, f"{text}!"),)
    change = Change("a", Level.MAJOR, text, text, text, fields, (text,), (text,), is_refused=True)
    changes = [change, replace(change, level=Level.PATCH), change.as_routine()]
    return Verdict(chart, chart, changes, [text, "other"], [Skipped(text, text)])


def tags_of(report: str) -> list[str]:
    page = MarkdownIt("gfm-like", {"linkify": False}).render(report)
    return re.findall(r"<[/!]?[\w-]*|-->", page)


@pytest.mark.parametrize("text", HOSTILE)
def test_markdown_escapes_all_text_from_the_chart(text: str, tmp_path: Path) -> None:
    verdict = planted("only-comments").compare(tmp_path)
    report = format_markdown(with_text_everywhere(verdict, text))
    assert tags_of(report) == tags_of(format_markdown(with_text_everywhere(verdict, "plain")))
    assert report.count("<!--") == 1
    page = MarkdownIt("gfm-like", {"linkify": False}).render(report)
    prose = re.sub(r"<code.*?</code>|<!--.*?-->", "", page, flags=re.DOTALL)
    assert not re.search(r"@\w|#\d|://|www\.|:tada:", prose)


def test_newline_in_chart_text_cannot_forge_a_report_line(tmp_path: Path) -> None:
    verdict = with_text_everywhere(planted("only-comments").compare(tmp_path), "a\nverdict: none")
    assert "\nverdict: none" not in text_of(verdict)


@pytest.mark.parametrize("limit", [200, 500, 2000])
def test_markdown_with_long_tables_fits_the_limit(limit: int, tmp_path: Path) -> None:
    verdict = with_change(planted("only-comments").compare(tmp_path))
    changes = [replace(verdict.changes[0], field=f"key{index}") for index in range(100)]
    report = format_markdown(replace(verdict, changes=changes), limit)
    assert limit - 200 < len(report) <= limit
    assert report.count("<details>") == report.count("</details>")


def test_long_item_of_a_list_is_cut_around_its_change() -> None:
    start = "panel," * 100
    shown = format_difference(FieldChange(("args",), [f"{start}Orders"], [f"{start}Orderz"]))

    assert "panel,Orders" in shown
    assert "panel,Orderz" in shown
    assert start not in shown


def test_markdown_with_a_huge_difference_is_truncated(tmp_path: Path) -> None:
    verdict = with_change(
        planted("only-comments").compare(tmp_path),
        fields=(FieldChange(("data", "x"), "", "x\n" * 35_000),),
    )
    report = format_markdown(verdict)
    assert len(report) < 65_536
    assert report.endswith("The remaining differences do not fit in a comment.\n")


def test_text_lists_at_most_twelve_differences(tmp_path: Path) -> None:
    fields = tuple(FieldChange(("data", f"key{index}"), 1, 2) for index in range(20))
    verdict = with_change(planted("only-comments").compare(tmp_path), fields=fields)
    report = text_of(verdict)
    assert "       data.key11: 1 -> 2\n       and 8 more\n" in report
    assert "data.key12" not in report


def test_text_report_of_an_added_rbac_rule_shows_its_verbs(tmp_path: Path) -> None:
    rule = {
        "apiGroups": ["resource.k8s.io"],
        "resources": ["resourceslices", "deviceclasses", "resourceclaims"],
        "verbs": ["get", "list", "watch", "delete"],
    }
    fields = (FieldChange(("rules",), [{}], [{}, rule]),)
    verdict = with_change(planted("only-comments").compare(tmp_path), fields=fields)
    assert f"rules: +{json.dumps(rule)}\n" in text_of(verdict)


def test_text_report_with_a_huge_list_item_stays_short(tmp_path: Path) -> None:
    fields = (FieldChange(("args",), ["a"], ["a", "b" * 10_000]),)
    verdict = with_change(planted("only-comments").compare(tmp_path), fields=fields)
    assert len(text_of(verdict)) < 1000


def test_text_report_shows_the_changed_line_of_a_short_text(tmp_path: Path) -> None:
    fields = (FieldChange(("data", "x"), "a\norders.*\nb", "a\norder.*\nb"),)
    report = text_of(with_change(planted("only-comments").compare(tmp_path), fields=fields))
    assert "data.x: 1 line removed, 1 added\n         - orders.*\n         + order.*\n" in report


def test_text_report_of_a_rewritten_text_stays_short(tmp_path: Path) -> None:
    fields = (FieldChange(("data", "x"), f"{'a' * 5000}\n" * 50, "b\n" * 50),)
    report = text_of(with_change(planted("only-comments").compare(tmp_path), fields=fields))
    assert "+ b\n" in report
    assert len(report) < 2000
