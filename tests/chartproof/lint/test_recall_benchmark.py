"""The benchmark of real bugs counts a finding only if the bug's fix makes it disappear."""

from collections import Counter
from pathlib import Path

from tests.benchmarks.page import PAGE
from tests.benchmarks.recall.corpus import SEEN, UNSEEN, Fix, read_fixes
from tests.benchmarks.recall.linters import Alarm, removed_alarms
from tests.support.clones import commit


def test_page_gives_the_size_of_each_group() -> None:
    fixes = read_fixes()
    sizes = Counter(fix.group for fix in fixes)

    assert f"| of {sizes[SEEN]} seen | of {sizes[UNSEEN]} unseen |" in PAGE.read_text()
    assert sizes[SEEN] + sizes[UNSEEN] == len({fix.commit for fix in fixes}) == 40


def test_fixed_chart_gets_neither_the_test_nor_the_version_of_its_fix(tmp_path: Path) -> None:
    clone = tmp_path / "owner" / "name"
    (clone / "ci").mkdir(parents=True)
    for text, case in (("broken", "old"), ("fixed", "new")):
        for name in ("Chart.yaml", "values.yaml", f"ci/{case}-values.yaml"):
            (clone / name).write_text(text)
        commit(clone)

    fix = Fix("owner/name", "HEAD", ".", SEEN, "a bug")
    broken, fixed = fix.unpack_both(tmp_path, tmp_path / "unpacked")

    assert (broken / "values.yaml").read_text() == "broken"
    assert (fixed / "values.yaml").read_text() == "fixed"
    assert (fixed / "Chart.yaml").read_text() == "broken"
    assert [file.name for file in (fixed / "ci").iterdir()] == ["old-values.yaml"]


def test_alarm_that_only_moves_to_another_line_is_not_removed() -> None:
    texts = {
        "broken": ["a.yaml:3: stays", "a.yaml:9: goes", "quotes\n    99 |  {{ tpl . }}"],
        "fixed": ["a.yaml:4: stays", "quotes\n   101 |  {{ tpl . }}"],
    }

    def lint(chart: Path) -> set[Alarm]:
        return {Alarm.about(chart, "error", f"{chart}/{text}") for text in texts[chart.name]}

    removed = removed_alarms(lint, Path("broken"), Path("fixed"))

    assert removed == [Alarm("error", "/a.yaml:N: goes")]
