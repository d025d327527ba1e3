"""A classic repository on a branch, as for GitHub Pages. Git plumbing leaves checkouts alone."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from functools import cached_property
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import NamedTuple

from chartproof.errors import ChartproofError, InputError
from chartproof.git import Git
from chartproof.publish.repository import classic
from chartproof.publish.repository.archives import Archive
from chartproof.publish.repository.plan import Plan, Settings, Step

SCHEME = "git:"


class Base(NamedTuple):
    """The commits of the local branch and the remote branch, and the newer of the two."""

    local: str | None
    remote: str | None
    commit: str | None


@dataclass(frozen=True)
class Tree:
    """The files of a commit. Empty if `commit` is None."""

    clone: Git
    commit: str | None

    @cached_property
    def _blobs(self) -> Mapping[str, str]:
        if self.commit is None:
            return {}
        listed = self.clone.output("ls-tree", "-r", "-z", "--full-tree", self.commit)
        rows = (row.partition("\t") for row in listed.split("\0") if row)
        return {path: details.split()[2] for details, _, path in rows}

    def read(self, path: str) -> bytes | None:
        """Return a file's content, or None if it doesn't exist."""
        blob = self._blobs.get(path)
        return None if blob is None else self.clone.read("cat-file", "blob", blob)

    def has(self, path: str) -> bool:
        """Return whether a file exists."""
        return path in self._blobs

    def commit_with(self, files: Mapping[str, bytes], message: str) -> str:
        """Create a child commit that adds these files, without moving any branch."""
        with TemporaryDirectory() as folder:
            env = {"GIT_INDEX_FILE": str(Path(folder, "index"))}
            if self.commit:
                self.clone.output("read-tree", self.commit, env=env)

            for path, content in files.items():
                blob = Path(folder, "blob")
                blob.write_bytes(content)
                # Skip filters, so that git doesn't convert line endings.
                name = self.clone.output("hash-object", "-w", "--no-filters", str(blob))
                entry = f"100644,{name.strip()},{path}"
                self.clone.output("update-index", "--add", "--cacheinfo", entry, env=env)
            tree = self.clone.output("write-tree", env=env).strip()

        parent = ["-p", self.commit] if self.commit else []
        return self.clone.output("commit-tree", tree, *parent, "-m", message).strip()


def publish(to: str, archives: Sequence[Archive], settings: Settings, apply: bool) -> Plan:
    """Publish to a branch of the current folder's clone, and optionally push it."""
    branch = to.removeprefix(SCHEME)
    clone = Git(Path())
    if clone.try_output("rev-parse", "--git-dir") is None:
        raise InputError(f"{Path.cwd()}: expected a folder in a git clone")
    if clone.try_output("check-ref-format", "--branch", branch) is None:
        raise InputError(f"--to {to}: invalid branch name")
    if apply:
        _check_not_checked_out(clone, branch)

    while True:
        base = _find_base(clone, branch, settings)
        plan = classic.plan(to, Tree(clone, base.commit), archives, settings)
        if settings.push and (plan.steps or base.commit != base.remote):
            lines = [] if plan.steps else [f"{settings.remote} lacks commits of {branch}"]
            push = Step("push", f"{branch} to {settings.remote}", lines=lines)
            plan = replace(plan, steps=[*plan.steps, push])
        if not apply or not plan.steps:
            return plan

        try:
            message = f"Publish {', '.join(map(str, archives))}"
            return replace(plan, done=[_apply(clone, branch, base, plan, settings, message)])
        except ChartproofError:
            # Retry if another publisher moved the branch.
            if _find_base(clone, branch, settings) == base:
                raise


def _check_not_checked_out(clone: Git, branch: str) -> None:
    worktree = clone.output("for-each-ref", "--format=%(worktreepath)", f"refs/heads/{branch}")
    if worktree.strip():
        raise InputError(
            f"--to {SCHEME}{branch}: the branch is checked out in {worktree.strip()};"
            " switch branches there, or publish to that folder and commit"
        )


def _apply(
    clone: Git, branch: str, base: Base, plan: Plan, settings: Settings, message: str
) -> str:
    """Commit and push, unless the branch has moved. Return a line with its new commit."""
    reference = f"refs/heads/{branch}"
    files = {step.name: step.content for step in plan.steps if step.content is not None}
    commit = base.commit or ""
    if files:
        commit = Tree(clone, base.commit).commit_with(files, message)

    if settings.push:
        lease = f"--force-with-lease={reference}:{base.remote or ''}"
        clone.output("push", lease, settings.remote, f"{commit}:{reference}")

    # After a push, update the local branch only if it exists.
    if base.local or not settings.push:
        # An empty old value means that the branch must not exist.
        clone.output("update-ref", "-m", "chartproof publish", reference, commit, base.local or "")

    name = f"{settings.remote} {branch}" if settings.push else branch
    return f"{name} is at {commit}"


def _find_base(clone: Git, branch: str, settings: Settings) -> Base:
    """Find the commit to build on. Before a push, fetch the remote branch."""
    local = clone.find_commit(f"refs/heads/{branch}")
    if settings.push:
        listed = clone.output("ls-remote", settings.remote, f"refs/heads/{branch}").split()
        remote = listed[0] if listed else None
        if remote and clone.find_commit(remote) is None:
            fetch = ("fetch", "--quiet", "--no-tags", "--no-write-fetch-head", settings.remote)
            clone.output(*fetch, f"refs/heads/{branch}")
    else:
        remote = clone.find_commit(f"refs/remotes/{settings.remote}/{branch}")

    if local is None or remote is None:
        return Base(local, remote, local or remote)
    for newer, older in ((remote, local), (local, remote)):
        if clone.try_output("merge-base", "--is-ancestor", older, newer) is not None:
            return Base(local, remote, newer)
    raise ChartproofError(
        f"git:{branch}: the local branch and {settings.remote} have diverged; merge them first"
    )
