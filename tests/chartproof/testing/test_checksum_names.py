"""An object whose name ends in a checksum keeps its snapshot file, and no change is hidden."""

from pathlib import Path

import pytest

from tests.support.command_line import Run, runner
from tests.support.inline import write_chart

JOBS = """\
{{- $checksum := toJson .Values | sha256sum }}
{{- range list "migrate" "check" }}
---
kind: Job
metadata:
  name: {{ . }}-{{ print . $checksum | sha256sum | trunc 8 }}
spec:
  env:
    - {name: CHECKSUM, value: {{ quote $checksum }} }
  image: web
  queue: {{ $.Values.queue }}
  restartPolicy: Never
  waitsFor: --job=migrate-{{ print "migrate" $checksum | sha256sum | trunc 8 }}
  workingDir: /app
{{- end }}
"""


@pytest.fixture
def test(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> Run:
    """Run `chartproof test` in an empty folder."""
    monkeypatch.chdir(tmp_path)
    return runner(monkeypatch, capsys, "test")


def write(template: str, values: str = "") -> None:
    files = {"templates/all.yaml": template, "values.yaml": values, "values-prod.yaml": "a: 1"}
    write_chart(Path("chart"), files)


def jobs(*names: str) -> str:
    return "".join(f"---\nkind: Job\nmetadata:\n  name: {name}\n" for name in names)


@pytest.mark.parametrize(
    ("names", "files"),
    [
        (["a-0123abcd", "b-0123456789abcdef"], {"a-job", "b-job"}),
        (["release-name-shop-0123abcd"], {"shop-job"}),
        (["a-0123abc", "a0123abcd"], {"a-0123abc-job", "a0123abcd-job"}),
        (["a-0123abcd-b"], {"a-0123abcd-b-job"}),
        (["a-0123abcd", "a-4567abcd"], {"a-0123abcd-job", "a-4567abcd-job"}),
        (["a-0123abcd", "a"], {"a-0123abcd-job", "a-job"}),
    ],
)
def test_file_name_drops_a_final_checksum_unless_objects_collide(
    test: Run, names: list[str], files: set[str]
) -> None:
    write(jobs(*names))
    test("--update")

    assert {file.stem for file in Path("tests/chart/snapshots/default").iterdir()} == files


def test_change_of_only_the_checksum_fails_and_shows_both_names(test: Run) -> None:
    write(jobs("a-0123abcd"))
    test("--update")
    write(jobs("a-4567abcd"))

    code, out, _ = test()

    assert code == 1
    assert "-   name: a-0123abcd\n  +   name: a-4567abcd" in out


@pytest.mark.parametrize("suffix", ["randNumeric 8", "now | unixEpoch", "uuidv4 | sha256sum"])
def test_advised_mask_matches_a_random_name_that_looks_like_a_checksum(
    test: Run, suffix: str
) -> None:
    write(jobs(f"a-{{{{ {suffix} }}}}"))
    mask = "masks:\n- object: Job/a-*\n  paths: [/metadata/name]"
    assert mask in test("--update").out

    Path("chart/chartproof.yaml").write_text(mask)

    assert (test("--update").code, test().code) == (0, 0)


def test_log_shows_an_edit_and_each_kind_of_checksum_once(test: Run) -> None:
    write(JOBS, "queue: orders")
    test("--update")
    write(JOBS, "queue: mails")

    added = [line.split()[1] for line in test().out.splitlines() if line.startswith("  + ")]

    assert sorted(added) == ["name:", "queue:", "value:"]


@pytest.mark.parametrize(
    "field",
    [
        "image: web:main-%s",
        "image: registry/a-%s",
        "env: [{name: ACCOUNT, value: abcdabcd%s}]",
        "env: [{name: CHECKSUM, value: off-%s}]",
        "env: [{name: GIT_COMMIT_HASH, value: abcdabcd%s}]",
        "secretName: external-%s",
    ],
)
def test_log_shows_each_case_of_a_value_that_only_looks_like_a_checksum(
    test: Run, field: str
) -> None:
    suffix = "{{ toJson .Values | sha256sum | trunc 8 }}"
    template = jobs(f"a-{suffix}") + f"spec:\n  {field % suffix}"
    write(template)
    test("--update")
    write(template, "b: 2")

    assert test().out.count("@ spec.") == 2


def test_log_shows_each_rename_that_changes_a_date_or_an_account_number(test: Run) -> None:
    write(jobs("data-20260101", "aws-111111111111"))
    test("--update")
    write(jobs("data-20270202", "aws-222222222222"))

    out = test().out

    assert "+   name: data-20270202" in out
    assert "+   name: aws-222222222222" in out
