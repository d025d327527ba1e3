"""Runs the steps of a release."""

from __future__ import annotations

import shutil
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass, replace
from datetime import UTC, datetime
from pathlib import Path

from chartproof import yamlio
from chartproof.chart.chart import check
from chartproof.chart.config.node import Node
from chartproof.errors import ChartproofError, InputError
from chartproof.git import Git
from chartproof.publish.package import Package, check_committed, package
from chartproof.publish.provenance import check_digest, provenance_of, sign
from chartproof.publish.release import gates
from chartproof.publish.release.gates import Outcome
from chartproof.publish.release.prepare import prepare
from chartproof.publish.release.settings import Settings
from chartproof.publish.repository import Settings as Publishing
from chartproof.publish.repository import publish
from chartproof.semver import Version

Say = Callable[[Outcome], None]


@dataclass(frozen=True)
class Signing:
    """The options of `chartproof sign`."""

    key: str
    keyring: Path | None = None
    passphrase_file: Path | None = None


@dataclass(frozen=True)
class Release:
    """A planned or existing version of a chart."""

    clone: Git
    """The repository's root."""
    chart: Path
    """The chart's folder, relative to the root."""
    name: str
    version: Version
    settings: Settings

    @classmethod
    def of(cls, chart: Path, version: str) -> Release:
        """Read a chart's name and release settings. Raises InputError."""
        check(chart)
        top = Git(chart).top
        if top is None:
            raise InputError(f"{chart}: not in a git repository, which a release needs")
        metadata = Node.read(chart / "Chart.yaml")
        fields = metadata.entries()
        if "name" not in fields:
            raise metadata.fault("it has no name")
        inside = chart.resolve().relative_to(top.resolve())
        name, settings = fields["name"].word(), Settings.read(chart)
        return cls(Git(top), inside, name, Version.strict(version), settings)

    @property
    def tag(self) -> str:
        """The name of its tag."""
        return self.settings.tag_of(self.name, str(self.version))

    @property
    def own_folder(self) -> Path:
        """chartproof's working folder inside .git."""
        common = self.clone.git("rev-parse", "--git-common-dir").strip()
        return self.clone.folder / common / "chartproof"

    @contextmanager
    def tree(self, commit: str) -> Iterator[Git]:
        """Yield a temporary checkout of a commit, plus the subcharts that git ignores."""
        # A fixed path lets us clean up after a killed run.
        folder = self.own_folder / "tree"
        self._remove(folder)
        self.clone.git("worktree", "add", "--quiet", "--detach", str(folder), commit)
        try:
            charts = folder / self.chart / "charts"
            for archive in (self.clone.folder / self.chart / "charts").glob("*.tgz"):
                charts.mkdir(exist_ok=True)
                if not (charts / archive.name).exists():
                    shutil.copyfile(archive, charts / archive.name)
            yield Git(folder)
        finally:
            self._remove(folder)

    def _remove(self, folder: Path) -> None:
        shutil.rmtree(folder, ignore_errors=True)
        self.clone.git("worktree", "prune")


def release(
    chart: Path,
    version: str,
    *,
    apply: bool,
    say: Say,
    remote: str | None = None,
    signing: Signing | None = None,
    publishing: Publishing | None = None,
) -> bool:
    """Release a version, or resume its release, and return whether every gate passed.

    Nothing is published if the push to `remote` fails. Raises InputError or ChartproofError.
    """
    it = Release.of(chart, version)
    branch = it.clone.said("symbolic-ref", "--quiet", "--short", "HEAD")
    if branch is None:
        raise InputError(f"{chart}: HEAD is detached; check out the branch to release from")
    if commit := it.clone.commit_of(f"refs/tags/{it.tag}"):
        text = it.clone.git("show", f"{commit}:{it.chart.as_posix()}/Chart.yaml")
        tagged = str(yamlio.load(text).get("version"))
        if tagged != str(it.version):
            raise InputError(f"the tag {it.tag} exists, but its chart has version {tagged}")
        say(Outcome("tag", f"{it.tag} exists: {commit[:12]}"))
    else:
        commit = _make_commit(it, say)
        if commit is None:
            return False
        if apply:
            it.clone.git("merge", "--quiet", "--ff-only", commit)
            it.clone.git("tag", "--annotate", "--message", f"{it.name} {version}", it.tag, commit)
            say(Outcome("tag", f"{it.tag} is {commit[:12]} on {branch}"))
        else:
            say(Outcome("tag", f"would be {it.tag}"))
    if remote and apply:
        it.clone.git("push", "--quiet", "--atomic", remote, branch, f"refs/tags/{it.tag}")
        say(Outcome("push", f"to {remote}"))
    packed = _make_archive(it, commit, signing if apply else None, say)
    for target in it.settings.publish:
        _publish(packed, target, publishing or Publishing(), it.clone.folder, say, apply=apply)
    return True


def _make_commit(release: Release, say: Say) -> str | None:
    """Return a release commit without moving the branch, or None if a gate fails."""
    settings, version = release.settings, release.version
    check_committed(release.clone.folder)
    tags = release.clone.git("tag", "--list", settings.tag_of(release.name, "*"), "--merged")
    released = settings.versions(release.name, tags.split())
    last = max(released, default=None)
    with release.tree("HEAD") as tree:
        chart = tree.folder / release.chart
        commands = gates.commands(
            release.chart.as_posix(),
            settings,
            released[last] if last else "",
            has_tables=gates.has_values_tables(chart),
        )
        # Snapshots may contain the version: check them before it changes, and update them after.
        check = commands.get("snapshots", ())
        snapshots = gates.run("snapshots", check, tree.folder) if check else None
        log = settings.changelog_of(chart, tree.folder)
        if changed := list(map(str, prepare(chart, log, str(version), datetime.now(UTC).date()))):
            if snapshots and not snapshots.faults:
                updated = gates.run("snapshots", [*check, "--update"], tree.folder)
                snapshots = updated if updated.faults else snapshots
                tree.git("add", "--", "*.yaml")  # File names may contain the version.
            tree.git("commit", "--quiet", "--all", "--message", f"Release {release.name} {version}")
            text = tree.git("show", "--format=", "--unified=0", "--", *changed)
            say(Outcome("files", text.strip()))
        outcomes = [gates.check_version_order(version, last)]
        say(outcomes[0])
        for gate, command in commands.items():  # Continue after a failure, to report them all.
            done = snapshots if gate == "snapshots" else None
            outcomes.append(done or gates.run(gate, command, tree.folder))
            say(outcomes[-1])
        passed = not any(outcome.faults for outcome in outcomes)
        return tree.git("rev-parse", "HEAD").strip() if passed else None


def _make_archive(release: Release, commit: str, signing: Signing | None, say: Say) -> Package:
    """Package the commit, and sign the archive unless an earlier run did."""
    with release.tree(commit) as tree:
        folder = release.own_folder / release.tag.replace("/", "-")
        packed = package(tree.folder / release.chart, folder)
    say(Outcome("archive", f"{packed.path.name} sha256:{packed.digest}"))
    if signing and not _is_signed(packed.path):
        sign(packed.path, signing.key, signing.keyring, signing.passphrase_file)
        say(Outcome("signature", f"by {signing.key}"))
    return packed


def _is_signed(archive: Path) -> bool:
    try:
        return provenance_of(archive).is_file() and bool(check_digest(archive))
    except ChartproofError:
        return False


def _publish(
    packed: Package, to: str, publishing: Publishing, root: Path, say: Say, *, apply: bool
) -> None:
    """Publish an archive to one target, or preview the changes."""
    is_registry = to.startswith("oci://")
    own = replace(
        publishing,
        push=publishing.push and to.startswith("git:"),
        plain_http=publishing.plain_http and is_registry,
        registry_config=publishing.registry_config if is_registry else None,
    )
    plan = publish([packed.path], to, own, apply=apply, around=root)
    text = "\n".join([*plan.format_lines(), *plan.done])
    say(Outcome("publish", text if plan.changes else f"{to}: nothing to do"))
