"""Untrusted text reaches a terminal escaped, and without passwords."""

from io import StringIO

import pytest
from rich.console import Console

from chartproof.errors import ChartproofError
from chartproof.lint.findings import Finding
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
def test_control_characters_are_escaped(text: str, shown: str) -> None:
    assert sanitize(text) == shown


def test_control_characters_in_a_finding_are_escaped() -> None:
    out = StringIO()
    finding = Finding(CLEAR, rule=CLEAR, object=CLEAR, field=CLEAR, template=CLEAR, hint=CLEAR)
    text = TextReport(console=Console(file=out, soft_wrap=True))
    text.add(None, [CLEAR], Report([finding], []))
    text.finish()
    assert "\x1b" not in out.getvalue()


@pytest.mark.parametrize(
    ("message", "expected"),
    [
        ("pip: https://user:token@mirror/simple failed", "pip: https://***@mirror/simple failed"),
        ("git push https://token@host/a.git", "git push https://***@host/a.git"),
        ("no value at a@b of https://host/a@b", "no value at a@b of https://host/a@b"),
        (CLEAR, r"\x1b[2J"),
    ],
)
def test_error_message_masks_passwords_and_escapes_control_characters(
    message: str, expected: str
) -> None:
    assert str(ChartproofError(message)) == expected
