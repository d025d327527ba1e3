"""Generates the chart's copy of the workers and all pinned dependencies, for `make vendor`."""

import argparse
import ast
import io
import re
import tarfile
import tempfile
import tomllib
from pathlib import Path
from typing import Any

from packaging.requirements import Requirement
from packaging.utils import parse_wheel_filename

from chartproof.shell import run
from devcluster import CHART, REPOSITORY
from devcluster.host.programs import Program

UV = Program("uv", "uv", "0.12.21")
APPS = REPOSITORY / "apps"
INSTALLER = CHART / "charts/runtime/installer"
ARCHIVE = INSTALLER / "workers.tar.bz2"
PINS = INSTALLER / "requirements.txt"
IMAGE_PINS = APPS / "image.lock"
BUILD_PINS = APPS / "build.lock"
RELEASE_PINS = REPOSITORY / ".github/release.lock"
CONSTRAINTS = REPOSITORY / "constraints.lock"
"""The versions that `make` and the tests install on any system. It has no hashes."""
POETRY_CONSTRAINTS = REPOSITORY / "tests/support/poetry-constraints.lock"
WITHOUT_HASHES = (CONSTRAINTS, POETRY_CONSTRAINTS)
MUST_MATCH_POD_PINS = (IMAGE_PINS, CONSTRAINTS)
"""These files repeat the versions in PINS, so that pods, the image and the tests all agree."""

VALUES_COMMAND = APPS / "rabbitmq_workers/cli/values"
"""The code of `workers values`. The archive leaves it out, because no pod runs that command."""
IN_HELP = (APPS / "rabbitmq_workers/options.py", APPS / "rabbitmq_workers/cli")
"""The code whose docstrings `--help` prints."""
NOT_NEEDED_IN_PODS = {"packaging", "watchfiles"}
# Pure Python, or CPython 3.15 on Linux for amd64 and arm64.
WHEEL_TAG = re.compile(
    r"py3-none-any|(py3-none|cp3\d+-(abi3|cp315))-(many|musl)linux.*_(x86_64|aarch64)"
)


def read_toml(folder: Path) -> dict[str, Any]:
    """Return a folder's pyproject.toml."""
    return tomllib.loads((folder / "pyproject.toml").read_text())


def read_project() -> dict[str, Any]:
    """Return the `project` table of apps/pyproject.toml."""
    return dict(read_toml(APPS)["project"])


def dependencies() -> list[str]:
    """Return the requirements of the workers in a pod."""
    declared = read_project()["dependencies"]
    return [line for line in declared if Requirement(line).name not in NOT_NEEDED_IN_PODS]


def source_files() -> dict[str, bytes]:
    """Return what the archive should hold, by path in site-packages."""
    paths = [
        *APPS.glob("*.py"),
        *APPS.glob("rabbitmq_workers/**/*.py"),
        *APPS.glob("sample_workers/*.py"),
    ]
    paths = [path for path in paths if not path.is_relative_to(VALUES_COMMAND)]
    files = {path.relative_to(APPS).as_posix(): read_for_pods(path) for path in paths}

    # This metadata tells pip that the package is installed, and which dependencies it accepts.
    version = read_project()["version"]
    lines = ["Metadata-Version: 2.1", "Name: rabbitmq-workers", f"Version: {version}"]
    lines += [f"Requires-Dist: {requirement}" for requirement in dependencies()]
    files[f"rabbitmq_workers-{version}.dist-info/METADATA"] = "\n".join([*lines, ""]).encode()

    return files


def read_for_pods(path: Path) -> bytes:
    """Return a module with empty docstrings, to fit the ConfigMap. Each line keeps its number."""
    source = path.read_bytes()
    if any(map(path.is_relative_to, IN_HELP)):
        return source

    lines = source.split(b"\n")
    for node in ast.walk(ast.parse(source)):
        match node:
            case ast.Expr(value=ast.Constant(value=str()), end_lineno=int(last)):
                empty = b" " * node.col_offset + b'""'
                lines[node.lineno - 1 : last] = [empty, *[b""] * (last - node.lineno)]
    return b"\n".join(lines)


def archived_files() -> dict[str, bytes]:
    """Return what the archive holds."""
    files = {}
    with tarfile.open(ARCHIVE) as archive:
        for member in archive:
            file = archive.extractfile(member)
            if file:
                files[member.name] = file.read()
    return files


def pack(files: dict[str, bytes]) -> bytes:
    """Return a tar.bz2 without times or owners. A tar.xz of these files is a tenth larger."""
    packed = io.BytesIO()
    with tarfile.open(fileobj=packed, mode="w:bz2", format=tarfile.USTAR_FORMAT) as archive:
        for name, content in sorted(files.items()):
            member = tarfile.TarInfo(name)
            member.size = len(content)
            archive.addfile(member, io.BytesIO(content))
    return packed.getvalue()


def pinned_requirements() -> dict[Path, list[str]]:
    """Return the requirements behind each file of pins. PINS is first, since others build on it."""
    workers, tools = (read_toml(folder) for folder in (APPS, REPOSITORY))
    backends = {*workers["build-system"]["requires"], *tools["build-system"]["requires"]}
    groups = tools["dependency-groups"]
    poetry = groups.pop("poetry")
    everything = {
        *workers["project"]["dependencies"],
        *tools["project"]["dependencies"],
        *(line for group in groups.values() for line in group if isinstance(line, str)),
        *backends,
        "editables",  # hatchling asks for it in an editable install
        "pip",
    }
    return {
        PINS: dependencies(),
        IMAGE_PINS: workers["project"]["dependencies"],
        BUILD_PINS: sorted(backends),
        RELEASE_PINS: tools["project"]["dependencies"],
        CONSTRAINTS: sorted(everything),
        POETRY_CONSTRAINTS: poetry,
    }


def pins_header(requirements: list[str]) -> str:
    """Return the comment that says which requirements the pins were resolved from."""
    return f"# Generated by `make vendor` from: {' '.join(requirements)}\n"


def pinned_versions(file: Path = PINS) -> dict[str, str]:
    """Return the version of each pinned package."""
    return dict(re.findall(r"^([\w-]+)==(\S+)", file.read_text(), re.M))


def is_stale(file: Path, requirements: list[str]) -> bool:
    """Return whether a pins file is missing, is for other requirements, or disagrees with PINS."""
    if not file.exists() or not file.read_text().startswith(pins_header(requirements)):
        return True
    return (
        file in MUST_MATCH_POD_PINS
        and not pinned_versions().items() <= pinned_versions(file).items()
    )


def compile_requirements(requirements: str, *options: str | Path) -> str:
    """Return what `uv pip compile` prints. It needs PyPI, or a mirror in UV_DEFAULT_INDEX."""
    command: list[str | Path] = [UV.path(), "pip", "compile", "-", "--python-version=3.15"]
    return run([*command, "--no-header", "--no-annotate", *options], input=requirements).stdout


def resolve_pins(file: Path, requirements: list[str], *, upgrade: bool) -> str:
    """Return a file's new pins. Without `upgrade`, each version stays if it still fits."""
    if file in MUST_MATCH_POD_PINS:
        pods = [f"{name}=={version}" for name, version in pinned_versions().items()]
        requirements = [*requirements, *pods]
    wanted = "\n".join(requirements)

    with tempfile.TemporaryDirectory() as folder:
        output = Path(folder, "pins.txt")  # uv prefers the versions that it finds there.
        if file.exists() and not upgrade:
            output.write_text(file.read_text())
        if file in WITHOUT_HASHES:
            return compile_requirements(wanted, "-o", output, "--universal")
        for_pods = ("--python-platform=linux", "--only-binary=:all:")
        return add_hashes(compile_requirements(wanted, "-o", output, *for_pods))


def add_hashes(pins: str) -> str:
    """Add the SHA-256 of each wheel that a pod may need.

    uv's --generate-hashes would cover every platform, which is too much for Helm's release Secret.
    """
    lock = compile_requirements(pins, "--no-deps", "--universal", "--format=pylock.toml")

    text = ""
    for package in tomllib.loads(lock)["packages"]:
        digests = [it["hashes"]["sha256"] for it in package["wheels"] if suits_a_pod(it["url"])]
        hashes = [f"    --hash=sha256:{digest}" for digest in sorted(digests)]
        text += " \\\n".join([f"{package['name']}=={package['version']}", *hashes]) + "\n"
    return text


def suits_a_pod(wheel_url: str) -> bool:
    """Return whether some pod can install a wheel."""
    *_, tags = parse_wheel_filename(wheel_url.rpartition("/")[2])
    return any(WHEEL_TAG.fullmatch(str(tag)) for tag in tags)


def main() -> None:
    """Regenerate only stale files, since another bzip2 could pack the same sources differently."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--upgrade", action="store_true", help="pin the newest versions")
    arguments = parser.parse_args()

    if not ARCHIVE.exists() or archived_files() != source_files():
        ARCHIVE.write_bytes(pack(source_files()))

    for file, requirements in pinned_requirements().items():
        if arguments.upgrade or is_stale(file, requirements):
            pins = resolve_pins(file, requirements, upgrade=arguments.upgrade)
            file.write_text(pins_header(requirements) + pins)


if __name__ == "__main__":
    main()
