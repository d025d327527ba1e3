"""An unquoted scalar has the same type and value for chartproof as for Helm."""

import json
from itertools import product
from pathlib import Path

import pytest

from chartproof import yamlio
from chartproof.chart.helm.helm_sdk import parse_values
from chartproof.testing.snapshots.writer import to_yaml
from tests.support.helm import Helm
from tests.support.inline import write_chart

SIGNS = ("", "+", "-", "_", "-_")
PREFIXES = ("", "0", "0x", "0X", "0o", "0O", "0b", "0B", "0_x", "0b-", ".", "._", "1.", "1_0.")
DIGITS = ("", "0", "1", "17", "89", "1F", "1_0", "1__0", "1_", "_1", "7" * 21, "1" * 40, "f" * 16)
EXPONENTS = ("", "e3", "E-2", "e", "e1_0", "e_1", "e999", "p2")
OTHERS = (
    *("y", "N", "yEs", "On", "oN", "TRUE", "tRUE", "~", "Null", "nULL", "=", "<<", "inf", "nan"),
    *("+.nan", ".iNf", "12:30", "1:30.5", "2024-01-01", "2024-01-01T10:00:00Z", "1,000", "1.2.3"),
    *("0x8" + "0" * 15, "-0x8" + "0" * 15, "-0x8" + "0" * 14 + "1", "0x1" + "0" * 16),
    *("9" * 5000, "1\u0663"),
)
FORMS = sorted({*map("".join, product(SIGNS, PREFIXES, DIGITS, EXPONENTS)), *OTHERS} - {"-"})
TABLE = "".join(f"k{number}: {form}\n" for number, form in enumerate(FORMS))


def by_form(values: dict[str, object]) -> dict[str, str]:
    """Describe the value of each form. Helm turns every number into a float."""
    read = (values[f"k{number}"] for number in range(len(FORMS)))
    described = (repr(it + 0.0 if type(it) in (int, float) else it) for it in read)
    return dict(zip(FORMS, described, strict=True))


@pytest.mark.needs("helm3", "helm4")
def test_generated_forms_are_read_as_the_helm_cli_reads_them(helm: Helm, tmp_path: Path) -> None:
    template = "kind: Table\nread: {{ .Files.Get `table.yaml` | fromYaml | toJson }}"
    write_chart(tmp_path / "chart", {"table.yaml": TABLE, "templates/a.yaml": template})

    expected = json.loads(helm("template", tmp_path / "chart").partition("read: ")[2])

    assert by_form(yamlio.load(TABLE)) == by_form(expected)


def test_generated_forms_are_read_as_the_sdk_reads_them() -> None:
    assert by_form(yamlio.load(TABLE)) == by_form(parse_values(TABLE))


def test_text_that_looks_like_a_number_is_written_so_that_it_stays_text() -> None:
    texts = {"forms": FORMS}

    assert parse_values(yamlio.dump(texts)) == texts
    assert parse_values(to_yaml(texts)) == texts


@pytest.mark.parametrize(
    ("text", "value"), [("0X1F", 31), ("089", 89.0), ("1_000.5", 1000.5), ("!!float 1", 1.0)]
)
def test_number_keeps_its_type(text: str, value: float) -> None:
    assert repr(yamlio.load(text)) == repr(value)
