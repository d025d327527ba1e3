"""Loads a chart from a folder, archive, git revision, repository or registry."""

import os
import re
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import asdict, dataclass, replace
from functools import partial
from pathlib import Path
from tempfile import TemporaryDirectory

from chartproof.chart.chart import Chart
from chartproof.chart.dependencies import download_missing
from chartproof.chart.helm import helm_sdk
from chartproof.chart.helm.download import ARCHIVE_MIB, INDEX_MIB, download, needs_plugin
from chartproof.errors import InputError
from chartproof.git import Git, find_clone, path_in
from chartproof.workspace import Workspace, is_chart

OCI, GIT = "oci://", "git:"
_URL = re.compile(r"https?://\S+")
_TAGGED = re.compile(r"(?P<name>oci://[^@]*?/[^/:@]+):(?P<version>[^/:@]+)")
FORMS = (
    "a folder, an archive, REVISION:PATH, git:REVISION, oci://..., https://.../NAME.tgz,"
    " or with --repo NAME@VERSION"
)
_PLUGIN_ADVICE = (
    "  That address needs a Helm plugin, and chartproof starts no plugins.\n"
    "  If you trust the repository, download the chart with `helm pull`, and pass the archive."
)


@dataclass(frozen=True)
class Source:
    """Options of `helm pull`. `version` applies to the old chart if its reference has none."""

    repo: str | None = None
    version: str | None = None
    plain_http: bool = False
    username: str | None = None
    password: str | None = None


@contextmanager
def load_charts(old: str, new: str, source: Source) -> Iterator[tuple[Chart, Chart]]:
    """Yield the charts for two references, then delete any downloads. Raises InputError."""
    with TemporaryDirectory(prefix="chartproof-") as folder:
        before = _load(old, new, Path(folder, "old"), source)
        yield before, _load(new, old, Path(folder, "new"), replace(source, version=None))


def _load(reference: str, other: str, target: Path, source: Source) -> Chart:
    """Load a chart, downloading or unpacking it to `target` if needed."""
    path = Path(reference)
    may_be_remote = ":" in reference or (source.repo and "@" in reference)
    if may_be_remote and path.exists() and not reference.startswith(("/", "./", "../")):
        raise InputError(
            f"{reference}: is also the name of a file or folder here;"
            f" remove that, or write ./{reference} to mean it"
        )

    if path.is_dir():
        return Chart.load(path)

    target.mkdir()
    if path.is_file():
        return _unpack(path, target)
    if reference.startswith(GIT):
        cwd = Path(other) if Path(other).is_dir() else Path()
        return _load_revision(reference.removeprefix(GIT), _path_in_repository(other), target, cwd)
    if reference.startswith(OCI) or _URL.fullmatch(reference):
        return _pull(reference, target, replace(source, repo=None))
    if source.repo:
        return _pull(reference, target, source)

    name, colon, chart_path = reference.partition(":")
    if colon:
        return _load_revision(name, chart_path, target, Path())
    raise InputError(f"{reference}: no such file or folder; expected {FORMS}")


def _unpack(archive: Path, target: Path) -> Chart:
    """Load an archive, and also unpack it, because cases can only be read from a folder."""
    try:
        helm_sdk.expand(archive, target)
    except helm_sdk.SdkError as error:
        raise InputError(f"{archive}: not a chart archive: {error}") from error

    (folder,) = target.iterdir()
    # Mark `target` as a repository's root, so that the paths in cases can't lead outside it.
    (target / ".git").mkdir(exist_ok=True)
    # Load the archive itself: Helm would ignore some files of the unpacked folder.
    return replace(Chart.load(archive), path=folder)


def _pull(reference: str, target: Path, source: Source) -> Chart:
    """Fetch an archive as `helm pull` does."""
    name, version = _split_version(reference, source)
    options = asdict(replace(source, version=version))
    pull = partial(helm_sdk.pull, name, target, **options)
    try:
        download(pull, INDEX_MIB if source.repo else ARCHIVE_MIB)
    except helm_sdk.SdkError as error:
        at = f" in {source.repo}" if source.repo else ""
        advice = _PLUGIN_ADVICE if needs_plugin(str(error)) else None
        raise InputError(f"{reference}{at}: {error}", details=[advice]) from error

    (archive,) = target.glob("*.tgz")
    return _unpack(archive, target / "unpacked")


def _split_version(reference: str, source: Source) -> tuple[str, str | None]:
    """Split a reference into the chart argument and the `--version` of `helm pull`."""
    if tagged := _TAGGED.fullmatch(reference):
        return tagged["name"], tagged["version"].replace("_", "+")
    if source.repo:
        name, at, version = reference.partition("@")
        return name, version if at else source.version
    return reference, source.version if reference.startswith(OCI) else None


def _path_in_repository(reference: str) -> str:
    """Return a chart's path in its git repository. Raises InputError if it has none.

    `git:REVISION` names no path, so it borrows the path of the other chart, `reference`.
    """
    folder = Path(reference)
    if folder.is_dir():
        top = Git(folder).top
        if top is None:
            raise InputError(f"{folder}: git:REVISION needs a folder tracked by git")
        return path_in(top.resolve(), folder)

    _, colon, chart_path = reference.partition(":")
    if colon and not reference.startswith(("git:", "oci:", "http:", "https:")):
        return chart_path
    raise InputError(
        f"git:REVISION needs the other chart to be a folder, found {reference}; use REVISION:PATH"
    )


def _load_revision(revision: str, path: str, target: Path, cwd: Path) -> Chart:
    """Load a chart from a revision of the repository that contains `cwd`. Raises InputError."""
    tree = check_out(revision, target, cwd)
    if path.startswith(("./", "../")) or path == ".":
        path = os.path.relpath(cwd.resolve() / path, Git(cwd).top)
    if not is_chart(tree / path):
        raise InputError(f"{revision}:{path}: no Chart.yaml there{_charts_hint(tree)}")
    return load_checked_out(tree, path, revision)


def check_out(revision: str, target: Path, cwd: Path) -> Path:
    """Write a revision of the repository that contains `cwd` below `target`, and return its root.

    The whole tree is written, so that symbolic links resolve. The user's work tree and index don't
    change. Raises InputError.
    """
    top = Git(cwd).top
    if top is None or Git(top).find_object(revision) is None:
        raise InputError(f"{revision}: no such revision in the repository at {cwd.absolute()}")

    tree = target / "tree"
    # Mark `tree` as a repository's root, so that symbolic links can't lead outside it.
    (tree / ".git").mkdir(parents=True)
    _write_tree(top, revision, tree, target / "index")
    return tree


def _write_tree(clone: Path, revision: str, tree: Path, index_file: Path) -> None:
    """Write a revision into `tree`, including the submodules whose commits exist locally."""
    git, index = Git(clone), {"GIT_INDEX_FILE": str(index_file)}
    git.output("read-tree", revision, env=index)
    # Use GIT_WORK_TREE: with --prefix, git would apply the current work tree's .gitattributes.
    git.output("checkout-index", "--all", env={**index, "GIT_WORK_TREE": str(tree)})

    for folder, commit in git.submodules(index).items():
        inner = tree / folder.relative_to(clone)
        is_inside = inner.resolve().is_relative_to(tree.resolve())
        if is_inside and find_clone(folder) == folder and Git(folder).find_object(commit):
            _write_tree(folder, commit, inner, index_file)


def load_checked_out(tree: Path, path: str, revision: str) -> Chart:
    """Load a chart from a tree that `check_out` wrote, download its subcharts, and check its cases.

    Raises InputError, which is a DownloadError if another try may succeed.
    """
    try:
        folder = Workspace(tree).resolve(tree / path)
        list(download_missing(folder))
        chart = Chart.load(folder)
        _ = chart.checked_cases  # Load them here, so that an error names the revision.
        return chart
    except InputError as error:
        raise type(error)(str(error).replace(f"{tree}{os.sep}", f"{revision}:")) from error


def _charts_hint(tree: Path) -> str:
    """Suggest the charts closest to the root of a revision."""
    found = sorted(tree.rglob("Chart.yaml"), key=lambda file: (len(file.parts), file))
    names = [file.parent.relative_to(tree).as_posix() for file in found[:5]]
    return f"; found charts in {', '.join(names)}" if names else ""
