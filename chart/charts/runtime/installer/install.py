"""Installs `workers` and a requirements.txt into a pod's volume. Runs as an init container.

It needs only the standard library and pip. It prints one line, and exits with 0 or 1. pip's own
variables apply, such as PIP_INDEX_URL; INDEX_USERNAME and INDEX_PASSWORD are the index's login.
"""

import argparse
import base64
import os
import re
import signal
import site
import ssl
import subprocess
import sys
import sysconfig
import tarfile
import time
import urllib.error
import urllib.request
import venv
from collections.abc import Iterator
from functools import cached_property
from http.client import HTTPException
from importlib import metadata
from pathlib import Path
from urllib.parse import quote, unquote, urlsplit

NAME = "rabbitmq-workers"
HERE = Path(__file__).parent
TIMEOUT_SECONDS = 15
REQUIREMENTS = "requirements.txt"
# The patterns allow for pip accepting several options on a line, and abbreviated option names.
REFUSED_LINES = {
    r"(-.*\s)?(-i|--i|--py)": "remove this index, and set workerDefaults.packageIndex.url",
    r"(-.*\s)?(--no-b|--o.*:none:)": "pods build nothing from an index: remove this option",
    r"rabbitmq[-_.]+workers\b[^;]*@": f"remove this line, because the pod already has {NAME}",
    r"workers(?![\w.-])": f"remove `workers`, which is somebody else's package; ours is {NAME}",
}
REFERENCE = re.compile(r"(?:-.*\s)?(?:-[rc]|--(?:requirem|cons)\w*)[\s=]*(.+?)(?:\s+-.*)?")
# The worker image's `python3` is a virtual environment without pip.
PIP = (f"{sys.base_prefix}/bin/python3", "-P", "-m", "pip")
# The processes of a handler's own pool import this script, and must not start a worker.
LAUNCHER = """\
from _workers_launcher import main

if __name__ == "__main__":
    main()
"""


class InstallError(Exception):
    """A failure whose message says what to do."""


def default_index_url() -> str:
    """Return the index that pip uses by itself, which the image may set. Raises InstallError."""
    environment = {**os.environ, "COLUMNS": "1000", "PYTHONPATH": ""}
    help_text = subprocess.run(
        [*PIP, "install", "--help"], env=environment, capture_output=True, text=True, check=False
    ).stdout
    found = re.search(r"--index-url .*?\(default\s+(\S+)\)", help_text, re.DOTALL)
    if found is None:
        raise InstallError("pip names no package index: set workerDefaults.packageIndex.url")
    return found[1]


class Index:
    """The package index. `url` has no login, so it is safe to print."""

    def __init__(self) -> None:
        self._given = urlsplit(os.environ.get("PIP_INDEX_URL", ""))
        username, password = self._given.username or "", self._given.password or ""
        # A Secret made from a file often ends with a newline.
        self.username = os.environ.get("INDEX_USERNAME", unquote(username)).strip()
        self.password = os.environ.get("INDEX_PASSWORD", unquote(password)).strip()

    @cached_property
    def url(self) -> str:
        """The given address, or else pip's own default."""
        parts = self._given if self._given.netloc else urlsplit(default_index_url())
        return parts._replace(netloc=parts.netloc.rpartition("@")[2]).geturl().rstrip("/")

    def pip_variables(self) -> dict[str, str]:
        """Return the variables that point pip at this index. `ps` would show a login in argv."""
        has_login = bool(self.username or self.password)
        if not (self._given.netloc or has_login):
            return {}
        variables = {"PIP_INDEX_URL": self.url}
        if has_login:
            login = f"{quote(self.username, safe='')}:{quote(self.password, safe='')}"
            variables["PIP_INDEX_URL"] = self.url.replace("://", f"://{login}@", 1)
        if self.url.startswith("http://"):
            host = urlsplit(self.url).netloc
            variables["PIP_TRUSTED_HOST"] = f"{os.environ.get('PIP_TRUSTED_HOST', '')} {host}"
        return variables

    def has(self, project: str) -> bool:
        """Return whether the index lists a project. Raises InstallError if it can't be asked.

        pip reports a lost connection, a refused login and an unknown project in the same words.
        """
        request = urllib.request.Request(f"{self.url}/{project}/")  # noqa: S310
        if self.username or self.password:
            login = base64.b64encode(f"{self.username}:{self.password}".encode()).decode()
            request.add_unredirected_header("Authorization", f"Basic {login}")
        try:
            context = ssl.create_default_context(cafile=os.environ.get("PIP_CERT"))
            urllib.request.urlopen(request, timeout=TIMEOUT_SECONDS, context=context).close()  # noqa: S310
        except urllib.error.HTTPError as error:
            if error.code == 404:
                return False
            if error.code in (401, 403):
                raise InstallError(
                    f"the package index {self.url} refused the credentials (HTTP {error.code}). "
                    "Set workerDefaults.packageIndex.existingSecret to a Secret with a valid "
                    "username and password"
                ) from None
            raise self._unreachable(f"HTTP {error.code}") from None
        except (OSError, HTTPException) as error:
            raise self._unreachable(getattr(error, "reason", error)) from None
        return True

    def _unreachable(self, reason: object) -> InstallError:
        return InstallError(
            f"cannot reach the package index {self.url} ({reason}): allow egress to it, set "
            "workerDefaults.packageIndex.url to an index that pods can reach, "
            "or build an image with your packages"
        )

    def redact(self, text: str) -> str:
        """Return text as one printable line, without this password or any URL's login or query."""
        text = re.sub(r"://[^/\s]*@", "://", text)
        text = re.sub(r"\?[\w-]+=\S*", "?***", text)
        if self.password:
            text = text.replace(self.password, "***").replace(quote(self.password, safe=""), "***")
        return "".join(char if char.isprintable() else " " for char in text)


class Environment:
    """The virtual environment in the pod's volume."""

    def __init__(self, folder: Path, index: Index) -> None:
        self.folder = folder
        self.index = index
        self.python = folder / "bin" / "python3"
        self.packages = Path(sysconfig.get_path("purelib", "venv", {"base": str(folder)}))

    def create(self) -> None:
        """Create the environment, and remove whatever a failed attempt left."""
        venv.create(self.folder, clear=True, symlinks=True)
        # Give the chart a fixed path. The real one has the image's Python version in it.
        (self.folder / "site-packages").symlink_to(self.packages)

    def install_workers(self) -> None:
        """Install the chart's copy of `workers`, and its dependencies by hash."""
        # Unlike --python, --target starts no second pip process, which would cost about 25 MiB.
        pins = ("--require-hashes", "--no-deps", "-r", HERE / REQUIREMENTS)
        self._pip("workers", "install", "--target", self.packages, *pins)
        with tarfile.open(HERE / "workers.tar.bz2") as archive:
            archive.extractall(self.packages, filter="data")
        command = self.folder / "bin" / "workers"
        command.write_text(f"#!{self.python}\n{LAUNCHER}")
        command.chmod(0o755)

    def inherit_image_packages(self) -> None:
        """Let pip see what the image has, so that it installs only the rest."""
        (self.packages / "image.pth").write_text("\n".join(site.getsitepackages()))

    def install_requirements(self, file: Path) -> None:
        """Install the user's requirements, which may pick other versions of our dependencies."""
        check_requirements(file)
        paths = [str(self.packages), *site.getsitepackages()]
        ours = next(iter(metadata.distributions(name=NAME, path=paths)), None)
        if ours is None:
            raise InstallError(f"the image has no {NAME}: build it from the worker image")
        # Keep pip from fetching `rabbitmq-workers` or `workers` from an index, where anybody could
        # publish them. The constraints allow the installed `rabbitmq-workers`, and no `workers`.
        constraints = self.folder / "constraints.txt"
        constraints.write_text(f"{NAME}==={ours.version}\nworkers<0,>0\n")

        # With --target, pip would ignore the packages that are already installed.
        wanted = ("-c", constraints, "-r", file, NAME)
        self._pip(REQUIREMENTS, "--python", self.python, "install", *wanted)

    def _pip(self, subject: str, *arguments: str | Path) -> None:
        """Install with pip. `subject` names what needs the packages, for an InstallError."""
        command = [*PIP, *arguments]
        # Slim images have no compiler. This doesn't stop pip from building what a URL names.
        command += ["--only-binary=:all:", "--no-compile", "--no-cache-dir", "--no-input"]
        variables = {"PIP_RETRIES": "2", "PIP_DEFAULT_TIMEOUT": str(TIMEOUT_SECONDS)}
        variables |= os.environ | self.index.pip_variables()
        variables |= {"PYTHONPATH": "", "PIP_DISABLE_PIP_VERSION_CHECK": "1"}
        result = subprocess.run(
            command, env=variables, capture_output=True, errors="replace", check=False
        )
        if result.returncode == -signal.SIGKILL or result.returncode == 256 - signal.SIGKILL:
            raise InstallError("pip was killed: raise the worker's resources.limits.memory")
        if result.returncode:
            raise InstallError(explain(result.stdout + result.stderr, subject, self.index))


def check_requirements(file: Path, parents: tuple[Path, ...] = ()) -> None:
    """Raise InstallError for a line in REFUSED_LINES, also in files included with -r or -c."""
    for number, line in _logical_lines(file):
        place = f"{file.name}:{number}"
        for pattern, advice in REFUSED_LINES.items():
            if re.match(pattern, line, re.IGNORECASE):
                raise InstallError(f"{place}: {advice}")

        reference = REFERENCE.fullmatch(line)
        if reference is None:
            continue
        other = file.parent / reference[1]
        if not other.is_file():
            raise InstallError(f"{place}: add the file that it names to workerDefaults.code.files")
        if other.resolve() not in parents:  # pip itself reports circular includes.
            check_requirements(other, (*parents, other.resolve()))


def _logical_lines(file: Path) -> Iterator[tuple[int, str]]:
    """Yield each line's number and text as pip reads it: joined, expanded and without comments."""
    joined = ""
    for number, line in enumerate([*file.read_text("utf-8-sig", "replace").splitlines(), ""], 1):
        if line.lstrip().startswith("#"):
            line = ""
        joined += line.removesuffix("\\")
        if not line.endswith("\\"):
            expanded = os.path.expandvars(re.sub(r"\s#.*", "", joined))
            yield number, re.sub(r"[\"'\\]", "", expanded).strip()
            joined = ""


def explain(output: str, subject: str, index: Index) -> str:
    """Turn pip's output into one line. Raises InstallError if the index is at fault."""
    if "No module named pip" in output:
        return f"the image has no pip to install {subject}: use an image that has pip"
    if "Cannot find command 'git'" in output:
        return f"the image has no git for a URL in {subject}: use a wheel, or build a worker image"
    if re.search(r"\(constraint\) workers\b|found for workers[<>=!~\s]", output):
        return (
            f"{REQUIREMENTS} or a package in it needs `workers`, which on an index is somebody "
            "else's package: remove it; the pod already has the module"
        )
    if re.search(rf"requested {NAME}[<>=!~@ ]+\S|depends on {NAME}[<>=!~]|for {NAME}\b", output):
        return (
            f"{REQUIREMENTS} or a package in it needs another version of {NAME} than the pod "
            "has: remove that requirement, or use that version of the chart"
        )
    if missing := re.search(r"No matching distribution found for (([\w.-]+).*)", output):
        return _explain_missing(missing[1], missing[2], subject, index)
    if conflict := re.search(r"The conflict is caused by:\n((?: +.+\n)+)", output):
        causes = "; ".join(line.strip() for line in conflict[1].splitlines()[:4])
        return f"{REQUIREMENTS} has a conflict ({causes}): loosen its versions"
    if subject != REQUIREMENTS and "DO NOT MATCH THE HASHES" in output:
        return (
            f"a package from {index.url} doesn't match the chart's hashes: check the index, "
            "and use Python 3.15 on amd64 or arm64, or a worker image"
        )
    errors = re.findall(r"^(?:ERROR|error): (.*)", output, re.M) or output.splitlines()[-1:]
    reason = "".join(errors[:1])[:400]
    advice = "correct that file" if subject == REQUIREMENTS else "check workerDefaults.packageIndex"
    problem = f"pip cannot install {subject} ({reason})"
    return f"{problem}: {advice}, or build an image with your packages"


def _explain_missing(requirement: str, project: str, subject: str, index: Index) -> str:
    is_listed = index.has(re.sub(r"[-_.]+", "-", project).lower())
    if subject != REQUIREMENTS:
        return (
            f"the package index {index.url} has no wheel of {requirement}, which workers needs: "
            "add it there, or correct workerDefaults.packageIndex.url, "
            "which usually ends in /simple"
        )
    if not is_listed:
        return (
            f"the package index {index.url} has no package {project}: correct {REQUIREMENTS}, "
            "or set workerDefaults.packageIndex.url"
        )
    python = f"Python {sysconfig.get_python_version()} on {sysconfig.get_platform()}"
    return (
        f"the package index {index.url} has no wheel of {requirement} for {python}: choose a "
        f"version or package with a wheel in {REQUIREMENTS}, or build a worker image"
    )


def install(environment: Environment, *, workers: bool, requirements: Path | None) -> str:
    """Install once, and return what happened. Raises InstallError and OSError."""
    # Kubernetes runs init containers again when it recreates a pod's sandbox.
    marker = environment.folder / "installed"
    if marker.exists():
        return "the packages are already installed"

    start = time.monotonic()
    environment.create()
    if workers:
        environment.install_workers()
    else:
        environment.inherit_image_packages()
    if requirements:
        environment.install_requirements(requirements)
    marker.touch()
    names = sorted(path.stem for path in environment.packages.glob("*.dist-info"))
    return f"installed in {time.monotonic() - start:.0f} s: {' '.join(names) or 'nothing new'}"


def main() -> int:
    """Run the command line, and return the exit code."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("folder", type=Path, help="where to create the virtual environment")
    parser.add_argument("--workers", action="store_true", help="install the chart's `workers`")
    parser.add_argument("--requirements", type=Path, help="also install this file's packages")
    options = parser.parse_args()
    # In a container, PID 1 ignores signals that have no handler.
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(128 + signal.SIGTERM))
    try:
        index = Index()
    except ValueError:
        sys.stderr.write(
            "the package index's URL is invalid: correct workerDefaults.packageIndex.url\n"
        )
        return 1
    environment = Environment(options.folder, index)
    try:
        summary = install(environment, workers=options.workers, requirements=options.requirements)
    except InstallError as error:
        problem = str(error)
    except OSError as error:
        problem = f"cannot install into {options.folder} ({error}): check the node's free disk"
    else:
        sys.stdout.write(f"{summary}\n")
        return 0
    sys.stderr.write(f"{index.redact(problem)}\n")
    return 1


if __name__ == "__main__":
    sys.exit(main())
