"""Parsing a command line. Each command is a function, whose docstring is its help."""

from argparse import ArgumentParser, ArgumentTypeError, HelpFormatter, Namespace
from collections.abc import Callable, Iterator, Mapping, Sequence
from math import inf
lazy import textwrap

from chartproof.errors import InputError

Commands = Mapping[Callable[[Namespace], None], Callable[[ArgumentParser], None]]
"""Each command, with the function that adds the command's arguments to a parser."""


class _Paragraphs(HelpFormatter):
    """Wraps each paragraph of a description. argparse would join the paragraphs."""

    def _fill_text(self, text: str, width: int, indent: str) -> str:  # noqa: ARG002 - argparse's
        paragraphs = text.strip().split("\n\n")
        return "\n\n".join(textwrap.fill(it, width, break_on_hyphens=False) for it in paragraphs)


def add_commands(parser: ArgumentParser, commands: Commands) -> None:
    """List the commands in a program's parser, for its help and its errors."""
    listed = parser.add_subparsers(title="commands", metavar="COMMAND")
    for command, add_arguments in commands.items():
        summary = str(command.__doc__).partition("\n")[0]
        add_arguments(listed.add_parser(command.__name__, help=summary))


def run_command(program: str, commands: Commands, words: Sequence[str]) -> bool:
    """Run the command that the first word names, or return False if the word names none.

    The command gets a parser of its own, because a subparser allows no options between arguments.
    Raises InputError for an unknown argument, and exits with 2 for an invalid one.
    """
    command = next((it for it in commands if words and it.__name__ == words[0]), None)
    if command is None:
        return False

    name = f"{program} {command.__name__}"
    parser = ArgumentParser(
        name, description=command.__doc__, formatter_class=_Paragraphs, allow_abbrev=False
    )
    commands[command](parser)

    arguments, unknown = parser.parse_known_intermixed_args([*_join_values(parser, words[1:])])
    if unknown:
        # argparse would also print the value of a misspelled option, which may be a password.
        raise InputError(f"{unknown[0].partition('=')[0]}: unknown argument. See `{name} --help`")

    command(arguments)
    return True


def _join_values(parser: ArgumentParser, words: Sequence[str]) -> Iterator[str]:
    """Turn `--password -x` into `--password=-x`. argparse would take that value for an option."""
    remaining = iter(words)
    for word in remaining:
        option = parser._option_string_actions.get(word)
        value = next(remaining, None) if option and option.nargs is None else None
        yield word if value is None else f"{word}={value}"


def between(lowest: int, highest: float = inf, kind: type = int) -> Callable[[str], float]:
    """Return the `type` of an argument that is a number in a range."""

    def number(text: str) -> float:
        value: float = kind(text)
        if not lowest <= value <= highest:
            expected = f"{lowest} or more" if highest == inf else f"{lowest} to {highest}"
            raise ArgumentTypeError(f"expected {expected}, found {text}")
        return value

    return number
