"""Publishing options, and the ordered steps that they lead to."""

import difflib
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field
from hashlib import sha256
from pathlib import Path

from chartproof import yamlio

ARTIFACT_HUB = "artifacthub-repo.yml"
"""The file that tells Artifact Hub who owns a repository."""


@dataclass(frozen=True)
class Owner:
    """A repository owner on Artifact Hub."""

    name: str
    email: str


@dataclass(frozen=True)
class Settings:
    """The options of `chartproof publish`. Each target uses a subset."""

    url: str | None = None
    """The base URL for archives in index.yaml. Without it, URLs are relative."""
    repository_id: str | None = None
    owners: Sequence[Owner] = ()
    push: bool = False
    remote: str = "origin"
    plain_http: bool = False
    registry_config: Path | None = None

    @property
    def has_artifact_hub(self) -> bool:
        """Whether to write the Artifact Hub file."""
        return self.repository_id is not None or bool(self.owners)

    def artifact_hub(self, old: bytes | None, where: str) -> bytes | None:
        """Return the Artifact Hub file with the ID and owners updated. Raises InputError."""
        text = (old or b"").decode("utf-8", errors="replace")
        yamlio.validate(text, where)

        before = yamlio.load(text) or {}
        after = dict(before)
        if self.repository_id is not None:
            after["repositoryID"] = self.repository_id
        if self.owners:
            after["owners"] = [{"name": owner.name, "email": owner.email} for owner in self.owners]
        return old if after == before else yamlio.dump(after).encode()


@dataclass(frozen=True)
class Step:
    """One change: the verb `action` applied to `name`, with details in `lines`."""

    action: str
    name: str
    content: bytes | None = field(default=None, repr=False)
    lines: Sequence[str] = ()


@dataclass(frozen=True)
class Plan:
    """The changes to one target. It has no steps if the target is up to date."""

    target: str
    steps: Sequence[Step]
    kept: Sequence[str] = ()
    """Lines that describe what stays unchanged."""
    done: Sequence[str] = ()
    """Lines to print afterwards, with the commit or digests."""

    def format_lines(self) -> Iterator[str]:
        """Yield the plan as lines of text."""
        yield self.target

        width = max((len(step.name) for step in self.steps), default=0)
        for step in self.steps:
            size = "" if step.content is None else f"{len(step.content):,} bytes"
            yield f"  {step.action:7} {step.name:{width}}  {size}".rstrip()
            for line in step.lines:
                yield f"      {line}"

        for line in self.kept:
            yield f"  keep    {line}"


def write_steps(
    name: str, content: bytes | None, old: bytes | None, *, by_line: bool = False
) -> list[Step]:
    """Return the step that writes a file, or [] if it is up to date."""
    if content is None or content == old:
        return []

    lines = [f"sha256:{sha256(content).hexdigest()}"]
    if by_line:
        before = (old or b"").decode("utf-8", "replace").splitlines()
        after = content.decode("utf-8", "replace").splitlines()
        changed = difflib.unified_diff(before, after, n=2, lineterm="")
        lines = [line.rstrip("\n") for line in changed][2:]
    return [Step("add" if old is None else "change", name, content, lines)]
