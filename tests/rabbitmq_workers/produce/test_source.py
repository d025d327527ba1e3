"""Loading sources, and the errors for invalid ones."""

from __future__ import annotations

import os
from itertools import islice
from pathlib import Path

import pytest

from rabbitmq_workers import Publishing
from rabbitmq_workers.errors import ConfigError
from rabbitmq_workers.produce import source
from tests.rabbitmq_workers.places import with_source_line

LARGEST = 100


def read(spec: str, start: int = 1, count: int = 3) -> list[object]:
    return list(islice(source.load(spec, LARGEST).open(start), count))


def test_counter_source_counts_from_start_position() -> None:
    assert read("counter", count=2) == [b"Hello World 1!", b"Hello World 2!"]
    assert read("counter", start=7, count=1) == [b"Hello World 7!"]


def test_each_line_of_a_file_is_a_message_without_its_line_break(tmp_path: Path) -> None:
    file = tmp_path / "lines"
    file.write_bytes(b"one\n\nthree\r\nno break")
    assert read(f"lines:{file}", count=9) == [b"one", b"", b"three\r", b"no break"]
    assert read(f"lines:{file}", start=3, count=9) == [b"three\r", b"no break"]
    assert read(f"lines:{file}", start=5) == []


def test_resuming_past_end_of_truncated_file_raises_config_error(tmp_path: Path) -> None:
    file = tmp_path / "lines"
    file.write_bytes(b"one\n")
    with pytest.raises(ConfigError, match="it has 1 lines, and 5 were published before"):
        read(f"lines:{file}", start=6)


def test_overlong_line_is_read_only_just_past_size_limit(tmp_path: Path) -> None:
    file = tmp_path / "lines"
    file.write_bytes(b"x" * 10_000)
    [first] = read(f"lines:{file}", count=1)
    assert isinstance(first, bytes)
    assert LARGEST < len(first) <= LARGEST + 2


def test_stdin_source_is_not_resumable() -> None:
    assert not source.load("lines:-", LARGEST).has_position


def test_only_regular_file_source_is_resumable(tmp_path: Path) -> None:
    os.mkfifo(tmp_path / "pipe")
    (tmp_path / "file").touch()
    pipe, file = (source.load(f"lines:{tmp_path / name}", LARGEST) for name in ("pipe", "file"))
    assert (pipe.has_position, file.has_position) == (False, True)


def test_generator_source_yields_messages_and_is_not_resumable() -> None:
    assert read("sources:three") == ["one", b"two", Publishing("three", id="own-3")]
    assert not source.load("sources:three", LARGEST).has_position


def test_source_without_signature_is_called_without_arguments() -> None:
    assert list(source.from_function(set, "trial:it").open(1)) == []


def test_function_source_with_start_parameter_is_resumable() -> None:
    assert read("sources:numbers", start=41, count=2) == ["41", "42"]
    assert source.load("sources:numbers", LARGEST).has_position


@pytest.mark.parametrize(
    ("spec", "problem"),
    [
        ("conter", "there is no such source; did you mean counter?"),
        (
            "kafka",
            "there is no such source; expected counter, lines:PATH, lines:- or module:function",
        ),
        (
            "lines:/no/such",
            "No such file or directory; expected counter, lines:PATH, lines:- or module:function",
        ),
        (
            "lines:",
            "No such file or directory; expected counter, lines:PATH, lines:- or module:function",
        ),
        ("sources:thre", "module 'sources' has no 'thre'; did you mean 'three'? (sources.py)"),
        (
            "sources:needy",
            "it takes (start, table); expected nothing, or start: int"
            " (sources.py: def needy(start: int, table: str) -> Iterator[str]:)",
        ),
        (
            "sources:later",
            "it is asynchronous; expected a plain generator"
            " (sources.py: async def later() -> AsyncIterator[str]:)",
        ),
        (
            "sources:text",
            "it returned str; expected a generator of messages (sources.py: def text() -> str:)",
        ),
        (
            "sources:number",
            "it returned int; expected a generator of messages (sources.py: def number() -> int:)",
        ),
        (
            "sources:no_database",
            'it raised OSError: no database (sources.py: raise OSError("no database"))',
        ),
    ],
)
def test_invalid_source_spec_raises_descriptive_config_error(spec: str, problem: str) -> None:
    with pytest.raises(ConfigError) as caught:
        read(spec)
    assert with_source_line(caught.value) == f"MQ_SOURCE={spec}: {problem}"


def test_file_deleted_before_open_raises_config_error(tmp_path: Path) -> None:
    file = tmp_path / "lines"
    file.touch()
    loaded = source.load(f"lines:{file}", LARGEST)
    file.unlink()
    with pytest.raises(ConfigError, match="No such file"):
        loaded.open(1)
