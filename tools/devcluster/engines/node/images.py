"""Images built from Debian's and conda-forge's packages, for nodes without a registry."""

import hashlib
import tempfile
from collections.abc import Mapping, Sequence
from pathlib import Path

import certifi

from chartproof.shell import run
from devcluster import CHART
from devcluster.engine import Image
from devcluster.engines import oci
from devcluster.engines.node.files import PAUSE_IMAGE
from devcluster.engines.oci import Entry
from devcluster.engines.wheels import download_wheels
from devcluster.host import standin
from devcluster.host.cache import cache_dir, once, remove
from devcluster.host.debian import Root
from devcluster.host.programs import Program

PYTHON_VERSION = "3.15"
PYTHON = Program("python3", "python", f"{PYTHON_VERSION}.1")
PYTHON_BASE = f"localhost/python:{PYTHON_VERSION}"
TUTORIAL_REQUIREMENTS = ("sqlalchemy",)
PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
SLIM_PACKAGES = (
    *("base-files", "bash", "coreutils", "dash", "findutils", "grep", "libc-bin", "sed"),
    *("netbase", "tzdata"),
    "libstdc++6",  # Wheels such as numpy's expect the system to have this library.
)
SLIM_ACCOUNTS = {"etc/passwd": "root:x:0:0::/root:/bin/sh\n", "etc/group": "root:x:0:\n"}
SLIM_ROOT = Root("slim", "trixie", SLIM_PACKAGES, SLIM_ACCOUNTS)
"""The official Python image without its Python."""
# conda-forge's Python has its own CAs and time zones. The official image uses the system's.
SYSTEM_FILES = {
    "ssl/cert.pem": "/etc/ssl/certs/ca-certificates.crt",
    "ssl/certs": "/etc/ssl/certs",
    "share/zoneinfo": "/usr/share/zoneinfo",
}
BROKER_ROOT = Root("rabbitmq", standin.SUITE, standin.PACKAGES, standin.ACCOUNTS)

ENTRYPOINT = f"""\
#!/bin/sh
# As the official image's: started as root, the broker still runs as its own user.
set -eu
case "$1" in rabbitmq*)
  if [ "$(id -u)" = 0 ]; then
    chown -R {standin.USER}:{standin.USER} /var/lib/rabbitmq /etc/rabbitmq
    exec setpriv --reuid={standin.USER} --regid={standin.USER} --clear-groups "$0" "$@"
  fi
esac
exec "$@"
"""


def pause_image(node_root: Path) -> Image:
    """Return the image that holds a pod's namespaces. Like Podman's, it runs catatonit."""
    binary = (node_root / "usr/bin/catatonit").read_bytes()
    return _image(PAUSE_IMAGE, None, [Entry("pause", binary)], {"Entrypoint": ["/pause", "-P"]})


def broker_image(reference: str) -> Image:
    """Return a stand-in for the official RabbitMQ management image, named `reference`.

    It has the same user, paths, entry point, defaults and plugins.
    """
    folders = ["etc/rabbitmq", "etc/rabbitmq/conf.d", "var/log/rabbitmq"]
    folders += ["var/lib/rabbitmq", "var/lib/rabbitmq/mnesia"]
    entries = [Entry(folder, mode=0o777, owner=standin.USER) for folder in folders]
    for path, text in standin.FILES.items():
        entries.append(Entry(path, text.encode(), mode=0o644, owner=standin.USER))
    entries.append(Entry("usr/local/bin/docker-entrypoint.sh", ENTRYPOINT.encode()))

    base = BROKER_ROOT.archive()
    config = {
        "Entrypoint": ["docker-entrypoint.sh"],
        "Cmd": ["rabbitmq-server"],
        "Env": [f"{name}={value}" for name, value in standin.ENVIRONMENT.items()],
        "ExposedPorts": {f"{port}/tcp": {} for port in (4369, 5672, 15672, 15692, 25672)},
        "Volumes": {"/var/lib/rabbitmq": {}},
    }
    return _image(reference, base, entries, config)


def python_image() -> Image:
    """Return a stand-in for the official Python image, with pip, for builds to start from."""
    return _python_image(PYTHON_BASE, PYTHON, [], [])


def offline_python_image(
    reference: str, requirements: Sequence[str] = (), python: Program = PYTHON, chart: Path = CHART
) -> Image:
    """Return a stand-in for the official Python image, named `reference`, for pods to run.

    Pods can't reach a package index, so the image has the wheels that the chart and the tutorial
    install, and those of `requirements`. Raises DownloadError.
    """
    folder = download_wheels(python.version, *TUTORIAL_REQUIREMENTS, *requirements, chart=chart)
    wheels = sorted(folder.iterdir())
    entries = [Entry("wheels")]
    entries += [Entry(f"wheels/{wheel.name}", wheel.read_bytes(), mode=0o644) for wheel in wheels]
    # Fail fast, but don't set PIP_NO_INDEX: a release may use a package index inside the cluster.
    return _python_image(reference, python, entries, ["PIP_FIND_LINKS=/wheels", "PIP_RETRIES=0"])


def _python_image(
    reference: str, python: Program, files: Sequence[Entry], variables: Sequence[str]
) -> Image:
    entries = [
        # pip doesn't start without this file, which Debian's install scripts would write.
        Entry("etc/ssl/certs/ca-certificates.crt", certifi.contents().encode(), mode=0o644),
        *files,
    ]
    config = {"Cmd": ["python3"], "Env": [f"PATH={PATH}", "LANG=C.UTF-8", *variables]}
    return _image(reference, _python_base(python), entries, config)


def _python_base(python: Program) -> Path:
    """Return a tar of Debian's files, with Python and pip in /usr/local."""

    def pack(part: Path) -> None:
        with tempfile.TemporaryDirectory(dir=cache_dir()) as folder:
            root = Path(folder, "root")
            local = root / "usr/local"
            run(["cp", "--archive", SLIM_ROOT.folder(), root])
            python.install(local, Path("/usr/local"), "pip")

            for own, system in SYSTEM_FILES.items():
                remove(local / own)
                (local / own).symlink_to(system)

            # Compile the standard library once, or every process would do it again.
            compileall = ["-m", "compileall", "-qf", "--invalidation-mode", "unchecked-hash"]
            run(["chroot", root, "/usr/local/bin/python3", "-I", *compileall])
            run(["tar", "--numeric-owner", "-C", root, "-cf", part, "."])

    return once(SLIM_ROOT.target.with_suffix(f".python-{python.version}.tar"), pack)


def _image(
    reference: str, base: Path | None, entries: Sequence[Entry], config: Mapping[str, object]
) -> Image:
    """Return a cached image made of a base and one layer."""
    content = repr((reference, base and base.name, entries, config)).encode()
    key = hashlib.sha256(content).hexdigest()[:12]
    repository, _, tag = reference.rpartition(":")
    name = repository.rpartition("/")[2]

    def write(part: Path) -> None:
        with tempfile.TemporaryDirectory() as folder:
            layers = [base] if base else []
            layers.append(oci.layer(Path(folder) / "layer.tar", entries))
            oci.write_archive(part, reference, layers, config)

    archive = once(cache_dir() / "images" / f"{name}-{key}.tar", write)
    return Image(repository, tag, archive)
