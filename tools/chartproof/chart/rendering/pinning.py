"""Rewrites a chart so that its random functions give chosen, repeatable results.

Helm's SDK can't replace a template function, so each call is piped into a named template. The
functions are those of Sprig 3.3 that read the clock, a random source or Go's map order. `date` and
`htmlDate` count too, because they read the machine's time zone.
"""

import json
import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, replace
from datetime import UTC, date, datetime, timedelta
from functools import cache, lru_cache
from itertools import count
from typing import Any
lazy from importlib.resources import files

from chartproof.chart.chart import Chart, with_files
from chartproof.chart.helm.helm_sdk import ValuesRefusedError
from chartproof.chart.helm.options import RenderOptions
from chartproof.chart.rendering.release import Release
from chartproof.chart.rendering.render import ValuesError, render
from chartproof.chart.templates.lexer import STRING, actions
from chartproof.errors import ChartproofError
from chartproof.paths import leaves


@dataclass(frozen=True)
class Draw:
    """One repeatable set of results for all random functions. Different draws give different ones.

    In an early draw, `now` is 400 days ago, and every call gets its own result. In a late draw,
    `now` is today, and a result depends only on the call's arguments. Two versions of a chart
    therefore get the same results from a late draw, even if calls were added or moved.

    `variant` (0 or 1) changes the generated values, but neither the time nor the order of maps.
    """

    is_late: bool
    variant: int = 0
    day: date | None = None
    """The date to use instead of today."""


EARLY = Draw(is_late=False)
LATE = Draw(is_late=True)
FIXED = Draw(is_late=True, day=date(2020, 1, 1))
"""A draw that is the same on every day."""

_STRINGS = ("randAlphaNum", "randAlpha", "randAscii", "randNumeric", "randBytes")
_CERTIFICATES = (
    "genCA",
    "genCAWithKey",
    "genSelfSignedCert",
    "genSelfSignedCertWithKey",
    "genSignedCert",
    "genSignedCertWithKey",
)
_AFTER_CALL = {
    **dict.fromkeys(_STRINGS, "list {seed} `{name}` | include `chartproof.string`"),
    "shuffle": "include `chartproof.shuffle`",
    "keys": "include `chartproof.list` | fromJsonArray | toStrings",
    "values": "include `chartproof.list` | fromJsonArray",
}
"""Functions that still run, each with the pipeline that makes its result repeatable."""
_INSTEAD_OF_CALL = {
    **dict.fromkeys(
        _CERTIFICATES, "list {seed} `{name}` | include `chartproof.certificate` | fromJson"
    ),
    "buildCustomCert": "include `chartproof.buildCustomCert` | fromJson",
    "genPrivateKey": "list {seed} | include `chartproof.genPrivateKey`",
    "bcrypt": "include `chartproof.bcrypt`",
    "htpasswd": "include `chartproof.htpasswd`",
    "encryptAES": "include `chartproof.encryptAES`",
    "randInt": "include `chartproof.randInt` | atoi",
    "ago": "include `chartproof.ago`",
    "date": "include `chartproof.date`",
    "htmlDate": "concat (list `2006-01-02`) | include `chartproof.date`",
    "tpl": "include `chartproof.tpl`",
}
"""Functions that don't run, each with the pipeline that gets its arguments as a list instead."""
_WITHOUT_ARGUMENTS = {
    "now": "(include `chartproof.now` 0 | toDate `2006-01-02 15:04:05 MST`)",
    "uuidv4": "(include `chartproof.uuidv4` {seed})",
}
_RANDOM = frozenset({*_AFTER_CALL, *_INSTEAD_OF_CALL, *_WITHOUT_ARGUMENTS} - {"tpl"})
_RANDOM_NAME = re.compile(rf"(?<![\w.$])(?:{'|'.join(sorted(_RANDOM))})\b")
_LEXEME = re.compile(rf"/\*.*?\*/|{STRING}|[.$]?\w+|\s-\}}\}}$|\}}\}}$|.", re.DOTALL)
_COMMAND_END = re.compile(r"[|)]|(?:\s-)?\}\}")
_WHITESPACE = re.compile(r"\s+", re.ASCII)
_ACTION_IN_GO = rf"(?s)\{{\{{(?:/\*.*?\*/|{STRING}|.)*?\}}\}}"
"""Matches a whole action or comment. Go can't compile the lexer's pattern, which looks ahead."""
_HELPERS = "templates/_chartproof_pinning.tpl"
_AGE = timedelta(days=400, hours=13, minutes=1, seconds=1)
"""How far back an early draw's clock is. The odd offset changes every part of a timestamp."""


def render_pinned(
    chart: Chart,
    values: Mapping[str, Any],
    options: RenderOptions,
    draw: Draw,
    *,
    trusts_refusals: bool = False,
) -> Release:
    """Render like `render`, but take random results from `draw`. Raises the same errors.

    If the rewritten chart fails, render the original, so that the error describes the user's
    templates. Callers that never show the error can set `trusts_refusals`: it skips the second
    render when the chart rejects the values with `fail` or `required`.
    """
    pinned = pin(chart, values, draw)
    if pinned is chart:
        return render(chart, values, options)

    try:
        return replace(render(pinned, values, options), chart=chart)
    except ChartproofError as error:
        # The schema rejected the values before any template ran, so the rewrite isn't the cause.
        if isinstance(error.__cause__, ValuesRefusedError):
            raise
        # A `fail` whose message starts with "chartproof: " comes from pinning.tpl, not from the
        # chart. It stands for an error that the real function would raise.
        is_refusal = isinstance(error, ValuesError) and "chartproof: " not in str(error)
        if trusts_refusals and is_refusal:
            raise
        return render(chart, values, options)


def pin(chart: Chart, values: Mapping[str, Any], draw: Draw) -> Chart:
    """Return the rewritten chart, or the same chart if nothing in it is random."""
    return _pin(chart, draw, frozenset(_random_actions(values)))


@lru_cache(maxsize=12)
def _pin(chart: Chart, draw: Draw, in_values: frozenset[str]) -> Chart:
    for_tpl = sorted(in_values | _actions_for_tpl(chart))
    rewriter = _Rewriter(draw, _RANDOM | {"tpl"} if for_tpl else _RANDOM)
    rewritten = chart.with_actions(rewriter.rewrite)
    if rewritten is chart:
        return chart

    replacements = {
        _WHITESPACE.sub(" ", action): pinned
        for action in for_tpl
        if (pinned := rewriter.rewrite(action)) != action
    }
    return with_files(rewritten, {f"{chart.name}/{_HELPERS}": _helpers(draw, replacements)})


@lru_cache(maxsize=8)
def _actions_for_tpl(chart: Chart) -> frozenset[str]:
    """Return the actions with random calls that `tpl` may evaluate.

    Search the files that aren't templates, the default values, and the templates' string literals.
    """
    if not any("tpl" in text for text in chart.templates.values()):
        return frozenset()
    others = [text for name, text in chart.files.items() if name not in chart.templates]
    strings = [
        string.replace('\\"', '"')
        for text in chart.templates.values()
        for action in actions(text)
        if "{{" in action.rest
        for string in re.findall(STRING, action.text)
    ]
    return frozenset(_random_actions([others, chart.values, strings]))


def _random_actions(tree: Any) -> Iterator[str]:
    """Yield the actions that may call a random function, from every string in a tree."""
    for _, text in leaves(tree):
        if isinstance(text, str) and "{{" in text:
            yield from (action.text for action in actions(text) if _RANDOM_NAME.search(action.text))


class _Rewriter:
    """Rewrites the calls of `functions`. In an early draw, each call's number seeds its result."""

    def __init__(self, draw: Draw, functions: frozenset[str]) -> None:
        self._draw = draw
        self._functions = functions
        self._name = re.compile("|".join(functions))
        self._calls = count()

    def rewrite(self, action: str) -> str:
        """Rewrite one `{{ ... }}`. Keep its line breaks, so that line numbers stay valid."""
        if not self._name.search(action):
            return action

        output: list[str] = []
        suffixes = [""]  # what to append to the current command, for each open parenthesis
        for lexeme in _LEXEME.findall(action):
            if _COMMAND_END.fullmatch(lexeme):
                output.append(suffixes[-1])
                suffixes[-1] = ""

            if lexeme == "(":
                suffixes.append("")
            elif lexeme == ")" and len(suffixes) > 1:
                suffixes.pop()

            replacement, suffix = lexeme, ""
            if lexeme in self._functions:
                replacement, suffix = self._rewrite_call(lexeme)
            suffixes[-1] += suffix
            output.append(replacement)
        return "".join(output)

    def _rewrite_call(self, name: str) -> tuple[str, str]:
        """Return what replaces a function's name, and what follows its arguments."""
        seed = "(list 0 0)" if self._draw.is_late else f"(list {next(self._calls)} .)"
        if name in _WITHOUT_ARGUMENTS:
            return _WITHOUT_ARGUMENTS[name].format(seed=seed), ""
        if name in _AFTER_CALL:
            return name, f" | {_AFTER_CALL[name].format(seed=seed, name=name)}"
        return "list", f" | {_INSTEAD_OF_CALL[name].format(seed=seed, name=name)}"


def _helpers(draw: Draw, replacements: Mapping[str, str]) -> bytes:
    """Return the named templates that the rewritten calls include."""
    noon = datetime.fromisoformat(f"{draw.day or _today()} 12:00:00")
    settings = {
        "late": "true" if draw.is_late else "",
        "variant": str(draw.variant),
        "number": str(2 * draw.variant + draw.is_late + 1),
        "now": f"{noon if draw.is_late else noon - _AGE} UTC",
        "action": _ACTION_IN_GO,
        "replacements": json.dumps(replacements),
    }
    defines = "".join(
        f'{{{{ define "chartproof.{name}" }}}}{{{{ {json.dumps(text)} }}}}{{{{ end }}}}\n'
        for name, text in settings.items()
    )
    return defines.encode() + files(__package__).joinpath("pinning.tpl").read_bytes()


@cache
def _today() -> date:
    """Return today's date. It is cached, so that it stays the same if the run passes midnight."""
    return datetime.now(UTC).date()
