"""The `release` section of chartproof.yaml."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass
from pathlib import Path

from chartproof.chart.config.file import sections
from chartproof.errors import InputError
from chartproof.semver import Version

FIELDS = ("tag", "changelog", "coverage", "checks", "publish")
VERSION, NAME = "{version}", "{name}"
CHANGELOG = "CHANGELOG.md"


@dataclass(frozen=True)
class Settings:
    """How a chart is released."""

    tag: str = f"{NAME}-{VERSION}"
    """Includes the chart's name, because a repository may hold several charts."""
    changelog: str = ""
    """Relative to the chart. Defaults to the chart's CHANGELOG.md, or else the repository's."""
    coverage: float = 0.0
    """The minimum template branch coverage, in percent."""
    checks: tuple[str, ...] = ()
    """Shell commands that must succeed in the repository's root."""
    publish: tuple[str, ...] = ()
    """Targets, as for `chartproof publish --to`."""

    @classmethod
    def read(cls, chart: Path) -> Settings:
        """Read `release:` of the chart's chartproof.yaml. Raises InputError with file and line."""
        node = sections(chart).get("release")
        if node is None:
            return cls()
        fields = node.fields(FIELDS)
        if "tag" in fields and VERSION not in fields["tag"].word():
            raise fields["tag"].fault(f"the tag must contain {VERSION}")
        return cls(
            tag=fields["tag"].word() if "tag" in fields else cls.tag,
            changelog=fields["changelog"].word() if "changelog" in fields else "",
            coverage=fields["coverage"].percent() if "coverage" in fields else 0.0,
            checks=fields["checks"].words() if "checks" in fields else (),
            publish=fields["publish"].words() if "publish" in fields else (),
        )

    def changelog_of(self, chart: Path, root: Path) -> Path:
        """Return the path of the changelog."""
        if self.changelog:
            return chart / self.changelog
        own = chart / CHANGELOG
        return own if own.is_file() else root / CHANGELOG

    def tag_of(self, name: str, version: str) -> str:
        """Return a version's tag name. Pass `*` to get a pattern."""
        return self.tag.replace(NAME, name).replace(VERSION, version)

    def versions(self, name: str, tags: Iterable[str]) -> dict[Version, str]:
        """Map versions to their tags, skipping unrelated tags."""
        before, _, after = self.tag.replace(NAME, name).partition(VERSION)
        found: dict[Version, str] = {}
        for tag in tags:
            try:
                version = Version.strict(tag.removeprefix(before).removesuffix(after))
            except InputError:
                continue
            found[version] = tag
        return found
