"""A rendered YAML document, parsed lazily."""

import pickle
import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field, replace
from functools import cached_property, lru_cache
from pathlib import Path
from typing import Any

import yaml

from chartproof import yamlio
from chartproof.chart.chart import Chart
from chartproof.errors import ChartproofError, Place
from chartproof.paths import FieldPath, Item, dig, fields, format_path
lazy from chartproof.chart.templates import source_map

HOOK = "helm.sh/hook"
# The pattern starts with a literal, which Python finds much faster than a line's start.
_PLAIN_KIND = re.compile(r"kind:(?<=^kind:)[ \t]*([A-Za-z]+)[ \t]*$", re.MULTILINE)


class ManifestError(ChartproofError):
    """A template's output isn't a valid YAML mapping.

    Documents are parsed on first use. To find invalid ones at once, call `Release.parse`.

    Example:
        >>> Manifest("shop/templates/service.yaml", "- a list", chart).body
        Traceback (most recent call last):
        chartproof.chart.rendering.manifest.ManifestError: ...its output is not a YAML object...
    """


@dataclass(frozen=True)
class Manifest:
    """A rendered document and its source.

    `source` is Helm's name for the template, `<chart name>/templates/...`. `prefixes` are removed
    from the object's name to form its `short_name`.

    Example:
        >>> service = release.get("Service", "shop")
        >>> service.name, service.template
        ('release-name-shop', 'templates/service.yaml')
        >>> service.body["spec"]["type"]
        'ClusterIP'
    """

    source: str
    text: str
    chart: Chart = field(repr=False, compare=False)
    release_namespace: str = "default"
    prefixes: Sequence[str] = ()

    @cached_property
    def body(self) -> dict[str, Any]:
        """The parsed object, or {} if there are only comments. Raises ManifestError."""
        body: dict[str, Any] = pickle.loads(self.pickled_body)  # noqa: S301 - our own pickle
        return body

    @cached_property
    def pickled_body(self) -> bytes:
        """The parsed object as a pickle, which equal documents share. Raises ManifestError."""
        try:
            # Helm appends a newline to each document, which a final block scalar keeps.
            return _parse_and_pickle(f"{self.text}\n")
        except yaml.YAMLError as error:
            raise self._invalid_yaml() from error

    def _invalid_yaml(self) -> ManifestError:
        """Describe invalid output, quoting the template line that produced it.

        Never quote the output itself, because any object may contain passwords.
        """
        template = Place(self.chart.locate(self.source))
        found = yamlio.find_problem(self.text)
        if found is None or not found.line:
            problem = found.problem if found else "more than one document"
            return ManifestError(f"its output is not a YAML object: {problem}", places=[template])

        place = self._place_of_line(found.line)
        quoted = yamlio.quote(self.chart.template_at(place.file), place.line or 0)
        return ManifestError(
            f"its output is invalid YAML at line {found.line}: {found.problem}",
            places=[place] if place.file == template.file else [place, template],
            details=[quoted or self._where_to_look(found.line)],
        )

    def _where_to_look(self, line: int) -> str:
        """Return advice for a line of output whose template line can't be quoted."""
        advice = "To see the output, run `helm template --debug` with the same values."
        for earlier in reversed(range(1, line)):
            place = self._place_of_line(earlier)
            if place.line and place.file == self.chart.locate(self.source):
                return f"Look after line {place.line} of the template. {advice}"
        return advice

    @cached_property
    def kind(self) -> str:
        """The kind. A regex usually finds it, so a release can be sorted without parsing."""
        kinds = _PLAIN_KIND.findall(self.text)
        return kinds[0] if len(kinds) == 1 else str(self.body.get("kind") or "")

    @property
    def api_version(self) -> str:
        """The apiVersion."""
        return str(self.body.get("apiVersion") or "")

    @property
    def metadata(self) -> dict[str, Any]:
        """The metadata, or {}."""
        return fields(self.body, "metadata")

    @property
    def annotations(self) -> dict[str, Any]:
        """The annotations, or {}."""
        return fields(self.metadata, "annotations")

    @property
    def name(self) -> str:
        """The name."""
        return str(self.metadata.get("name") or "")

    @property
    def namespace(self) -> str:
        """The object's namespace, or the release's if it sets none."""
        return str(self.metadata.get("namespace") or self.release_namespace)

    @property
    def short_name(self) -> str:
        """The name without release and chart prefixes: `broker` for `demo-mychart-broker`."""
        return self.shortened(self.name)

    def shortened(self, name: str) -> str:
        """Remove the release and chart prefixes from `name`."""
        for prefix in self.prefixes:
            name = name.removeprefix(f"{prefix}-")
        return name

    @property
    def template(self) -> str:
        """The template's path in the chart: `templates/...`."""
        return self.source.partition("/")[2]

    @property
    def is_hook(self) -> bool:
        """Whether the object is a Helm hook."""
        return HOOK in self.text and HOOK in self.annotations

    @property
    def hook_events(self) -> list[str]:
        """The events that trigger the hook."""
        return [event.strip().lower() for event in str(self.annotations.get(HOOK)).split(",")]

    @property
    def is_kept(self) -> bool:
        """Whether Helm keeps the object instead of deleting it. An upgrade needs exactly `keep`."""
        return self.annotations.get("helm.sh/resource-policy") == "keep"

    def objects(self) -> Iterator[Manifest]:
        """Yield the items of a List, nothing for an empty document, or else this object."""
        if self.kind.endswith("List") and isinstance(items := self.body.get("items"), list):
            for item in items:
                yield replace(self, text=yamlio.dump(item))
        elif self.kind or self.body:
            yield self

    def origin(self, path: FieldPath) -> tuple[Path, int | None]:
        """Return the template file and line that render the field at `path`.

        Fall back to the closest enclosing field. The line is None if no line matches, or several.
        """
        place = self.place(path)
        return place.file, place.line

    def place(self, path: FieldPath) -> Place:
        """Like `origin`, but return all the template lines that match equally well."""
        chart, template = self.chart, self.chart.stored(self.source)
        lines = yamlio.lines_along(self.text, path)
        found = source_map.field_origins(chart.files, template, chart.includes, self.text, lines)
        return self._as_place(found)

    def place_to_fix(self, path: FieldPath) -> Place:
        """Like `place`, but for a field that is wrong.

        If a small helper's own key is wrong, the mistake is usually in its `include`, such as a
        wrong `nindent`. So name the parent key, unless the helper also writes the lines above.
        """
        own, parent = self.place(path), self.place(path[:-1])
        if own.file == parent.file:
            return own

        by_lines_above = self._place_of_line(yamlio.line_of(self.text, path))
        return own if own.file == by_lines_above.file else parent

    def _place_of_line(self, line: int) -> Place:
        """Return the template file and lines that may render a line, going by the lines above."""
        template = self.chart.stored(self.source)
        partials = self.chart.includes.partials(template)
        found = source_map.line_origins(self.chart.files, template, partials, self.text, line)
        return self._as_place(found)

    def _as_place(self, origins: Sequence[tuple[str, int]]) -> Place:
        """Return the lines of `origins` if they are in one file, or else only the template."""
        files = {file for file, _ in origins}
        if len(files) != 1:
            return Place(self.chart.locate(self.source))
        return Place(self.chart.locate(files.pop()), tuple(line for _, line in origins))

    def field_name(self, path: FieldPath) -> str:
        """Format `path` for display, using the names of list items if they have any."""
        named = list(path)
        for depth, step in enumerate(path):
            if isinstance(step, int):
                named[depth] = Item(dig(self.body, *path[: depth + 1], "name") or step)
        return format_path(tuple(named))

    def __str__(self) -> str:
        return f"---\n# Source: {self.source}\n{self.text}\n"


@lru_cache(maxsize=16_384)  # A release with more documents than this would get no hit at all.
def _parse_and_pickle(text: str) -> bytes:
    """Parse a document once, since most are the same in each render. Raises yaml.YAMLError.

    The pickle gives each Manifest its own copy, which a test may change.
    """
    body, *others = yamlio.load_all(text) or [None]
    if others or not isinstance(body, dict | None):
        raise yaml.YAMLError  # `yamlio.find_problem` says which it is.
    return pickle.dumps(body or {})
