"""Builds root file systems from Debian packages, and installs missing tools."""

import hashlib
import os
import platform
import shutil
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from tempfile import TemporaryDirectory

from chartproof.errors import ChartproofError
from chartproof.shell import run
from devcluster.engine import Problem
from devcluster.errors import DownloadError
from devcluster.host.cache import cache_dir, locked, once, remove

KEYRING = Path("/usr/share/keyrings/debian-archive-keyring.gpg")
# Tools whose package has another name.
PACKAGES = {"ip": "iproute2", "nsenter": "util-linux", "ps": "procps", "unshare": "util-linux"}
# Containers don't need these, and smaller images import faster.
UNUSED = ("usr/share/doc", "usr/share/man", "usr/share/locale")

# A fresh machine often runs unattended upgrades, so wait for apt's lock.
_WAIT_FOR_LOCK = ("-o", "DPkg::Lock::Timeout=300")


@dataclass(frozen=True)
class Root:
    """A cached root file system: Debian packages and their dependencies, plus `files`.

    Maintainer scripts don't run, so users and alternatives are missing. Essential packages such as
    `dash` and `coreutils` must be listed explicitly. Files that start with `#!` are executable.
    """

    name: str
    suite: str
    packages: Sequence[str]
    files: Mapping[str, str] = field(default_factory=dict)

    @property
    def target(self) -> Path:
        """The cache folder, keyed by suite, packages and files."""
        key = hashlib.sha256(repr((self.suite, self.packages, self.files)).encode()).hexdigest()
        return cache_dir() / "debian" / f"{self.name}-{key[:12]}"

    def folder(self) -> Path:
        """Return the folder, building it if needed. Raises ChartproofError."""
        return once(self.target, self._make)

    def archive(self) -> Path:
        """Return the file system as a tar. Needs root, to preserve file owners."""
        folder = self.folder()

        def pack(part: Path) -> None:
            run(["tar", "--numeric-owner", "-C", folder, "-cf", part, "."])

        return once(folder.with_suffix(".tar"), pack)

    def _make(self, root: Path) -> None:
        root.mkdir(parents=True)
        # After a failure this folder stays, so that the next run downloads only the rest.
        downloads = root.with_name(f"apt-{self.target.name}")
        options = _open_suite(downloads, self.suite)
        run(["apt-get", *options, "autoclean"])  # An earlier run may have left older versions.
        # This downloads all dependencies, even those that are installed on this machine.
        _fetch(*options, "--yes", "--download-only", "install", *self.packages)

        for package in sorted((downloads / "cache/archives").glob("*.deb")):
            run(["dpkg-deb", "--extract", package, root])
        remove(downloads)

        for unused in UNUSED:
            remove(root / unused)
        if (root / "usr/bin/mawk").exists():
            (root / "usr/bin/awk").symlink_to("mawk")

        for path, text in self.files.items():
            (root / path).parent.mkdir(parents=True, exist_ok=True)
            (root / path).write_text(text)
            if text.startswith("#!"):
                (root / path).chmod(0o755)


def unpack(suite: str, package: str) -> Path:
    """Return a cached folder with a package, without dependencies. Raises ChartproofError."""

    def make(folder: Path) -> None:
        with TemporaryDirectory(prefix="apt-") as name:
            work = Path(name)
            _fetch(*_open_suite(work, suite), "download", package, folder=work)
            run(["dpkg-deb", "--extract", *work.glob("*.deb"), folder])

    return once(cache_dir() / "debian" / f"{package}-{suite}", make)


def _open_suite(work: Path, suite: str) -> list[str]:
    """Download a suite's index into `work`, and return the options that make apt-get use it."""
    site = mirror()
    if not KEYRING.exists():
        raise ChartproofError(f"{KEYRING}: not found; install debian-archive-keyring")

    for folder in ("state/lists/partial", "cache/archives/partial"):
        (work / folder).mkdir(parents=True, exist_ok=True)
    (work / "state/status").touch()
    source = work / "sources.list"
    source.write_text(f"deb [signed-by={KEYRING}] {site} {suite} main\n")

    settings = {
        "Dir::State": work / "state",
        "Dir::State::status": work / "state/status",
        "Dir::Cache": work / "cache",
        "Dir::Etc::SourceList": source,
        "Dir::Etc::SourceParts": "/dev/null",
        "APT::Sandbox::User": "",  # root would download as _apt, who cannot write here
        "APT::Install-Recommends": "false",
        "APT::Update::Error-Mode": "any",  # or an unreachable mirror is only a warning
        "Acquire::Languages": "none",
        # Snapshot mirrors serve expired indexes. Signatures are still checked.
        "Acquire::Check-Valid-Until": "false",
    }

    options = [f"--option={name}={value}" for name, value in settings.items()]
    _fetch(*options, "update")
    return options


def packages_problem() -> Problem | None:
    """Return why this machine can't download Debian's packages, or None."""
    # Adding Debian's sources would break another distribution, so never advise that.
    remedy = "install or start Docker"
    if shutil.which("apt-get") is None:
        return Problem("needs Debian's packages, and there is no apt-get", remedy)

    distribution = _distribution()
    if distribution == "debian" or _mirrors():  # Some derivatives use Debian's own mirrors.
        return None
    return Problem(f"needs Debian's packages, this is {distribution}", remedy)


def mirror() -> str:
    """Return the URL of the Debian mirror that apt uses. Raises ChartproofError."""
    if problem := packages_problem():
        raise ChartproofError(f"running without Docker {problem.reason}; {problem.remedy}")

    sites = _mirrors()
    if not sites and os.geteuid() == 0:  # apt identifies Debian mirrors only after an update.
        _fetch(*_WAIT_FOR_LOCK, "update")
        sites = _mirrors()
    if not sites:
        raise ChartproofError(
            "apt knows no Debian mirror: check its sources, and run apt-get update as root"
        )
    return sites[0]


def _mirrors() -> list[str]:
    query = ["apt-get", "indextargets", "--format", "$(SITE)"]
    return run([*query, "Created-By: Packages", "Label: Debian"]).stdout.split()


def _distribution() -> str:
    try:
        return platform.freedesktop_os_release()["ID"]
    except OSError:
        return "an unknown system"


def install_missing(*tools: str) -> None:
    """Install the `tools` that are not on PATH, or raise ChartproofError with instructions."""
    with locked(cache_dir() / ".apt.lock"):
        missing = [tool for tool in tools if shutil.which(tool) is None]
        if not missing:
            return

        packages = sorted({PACKAGES.get(tool, tool) for tool in missing})
        message = f"not on PATH: {', '.join(missing)}"
        if shutil.which("apt-get") is None:
            raise ChartproofError(f"{message}. Install: {' '.join(packages)} (Debian's names)")
        if os.geteuid() != 0:
            command = f"apt-get update && apt-get install {' '.join(packages)}"
            raise ChartproofError(f"{message}. Run as root: {command}")

        _fetch(*_WAIT_FOR_LOCK, "update")
        quiet = {"DEBIAN_FRONTEND": "noninteractive"}
        run(["dpkg", "--configure", "--pending"], env=quiet, check=False)  # after a Ctrl-C

        install = [*_WAIT_FOR_LOCK, "install", "--yes", "--no-install-recommends", *packages]
        _fetch(*install, "--download-only")
        run(["apt-get", *install], env=quiet)


def _fetch(*arguments: str, folder: Path | None = None) -> None:
    """Run an apt-get command that downloads. Raises DownloadError with apt's first error."""
    result = run(["apt-get", *arguments], env={"LC_ALL": "C"}, cwd=folder, check=False)
    if result.returncode == 0:
        return

    errors = [line for line in result.stderr.splitlines() if line.startswith("E: ")]
    reason = errors[0].removeprefix("E: ") if errors else f"exit code {result.returncode}"
    raise DownloadError("Debian's packages", reason)
