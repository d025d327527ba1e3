"""The options that several commands share."""

from argparse import ArgumentParser
from pathlib import Path
lazy import csv

from chartproof.cli.parsing import between


def add_charts(parser: ArgumentParser) -> None:
    parser.add_argument(
        "charts",
        nargs="*",
        type=Path,
        metavar="CHART",
        help="Charts, or folders to search for charts; default: the current folder.",
    )


def add_changed_since(parser: ArgumentParser) -> None:
    parser.add_argument(
        "--changed-since",
        metavar="REVISION",
        help="Only the charts that changed since this git revision, and their dependents.",
    )


def add_jobs(parser: ArgumentParser, default: int | None = None) -> None:
    text = "How many charts to work on at once" + (f"; default: {default}." if default else ".")
    parser.add_argument("-j", "--jobs", type=between(1), default=default, metavar="N", help=text)


def add_cases(parser: ArgumentParser) -> None:
    add_repeatable(parser, "--case", metavar="CASE", text="Only this case; may be repeated.")


def add_output(parser: ArgumentParser, *formats: str, text: str) -> None:
    parser.add_argument(
        "-o", "--output", choices=("text", *formats), default="text", metavar="FORMAT", help=text
    )


def add_plain_http(parser: ArgumentParser) -> None:
    parser.add_argument("--plain-http", action="store_true", help="Use HTTP for the registry.")


def add_values(parser: ArgumentParser) -> None:
    parser.add_argument(
        "-f",
        "--values",
        action="extend",
        default=[],
        type=_split_files,
        metavar="FILE",
        help="Comma-separated values files, or - for standard input; may be repeated.",
    )
    add_repeatable(parser, "--set", metavar="KEY=VALUE", text="Set a value; may be repeated.")


def add_text_values(parser: ArgumentParser) -> None:
    add_repeatable(parser, "--set-string", metavar="KEY=VALUE", text="Set a value as a string.")
    add_repeatable(parser, "--set-file", metavar="KEY=FILE", text="Set a value from a file.")


def add_repeatable(parser: ArgumentParser, *flags: str, metavar: str, text: str) -> None:
    """Add an option whose values are collected in a list."""
    parser.add_argument(*flags, action="append", default=[], metavar=metavar, help=text)


def _split_files(option: str) -> list[Path]:
    """Parse `--values` like Helm: comma-separated files, and `-` for standard input."""
    names = next(csv.reader([option])) or [option]
    return [Path("/dev/stdin" if name == "-" else name) for name in names]
