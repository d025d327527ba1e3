"""What a chart, a registry or a program says reaches a terminal as text, and without passwords."""

from io import StringIO

import pytest
from rich.console import Console

from chartproof.chart.findings import Finding
from chartproof.errors import ChartproofError
from chartproof.lint.report_text import TextReport
from chartproof.lint.run import Report
from chartproof.terminal import sanitize

CLEAR = "\x1b[2J"


@pytest.mark.parametrize(
    ("text", "shown"),
    [
        (f"a{CLEAR}b", r"a\x1b[2Jb"),
        ("\x9b2J\r\x07", r"\x9b2J\r\x07"),
        ("\u202etxt", r"\u202etxt"),
        ("a\tb\nc é 漢", "a\tb\nc é 漢"),
    ],
)
def test_what_a_terminal_would_obey_is_shown(text: str, shown: str) -> None:
    assert sanitize(text) == shown


def test_a_finding_cannot_wipe_the_terminal() -> None:
    out = StringIO()
    finding = Finding(CLEAR, rule=CLEAR, object=CLEAR, field=CLEAR, template=CLEAR, hint=CLEAR)
    text = TextReport(console=Console(file=out, soft_wrap=True))
    text.add(None, [CLEAR], Report([finding], []))
    text.finish()
    assert "\x1b" not in out.getvalue()


@pytest.mark.parametrize(
    ("said", "told"),
    [
        ("pip: https://user:token@mirror/simple failed", "pip: https://***@mirror/simple failed"),
        ("git push https://token@host/a.git", "git push https://***@host/a.git"),
        ("no value at a@b of https://host/a@b", "no value at a@b of https://host/a@b"),
        (CLEAR, r"\x1b[2J"),
    ],
)
def test_an_error_tells_no_password_and_gives_no_order(said: str, told: str) -> None:
    assert str(ChartproofError(said)) == told
