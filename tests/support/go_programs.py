"""Builds and caches the Go programs that the cluster tests need and that have no download.

`make test-all` runs this module while the tests that need no cluster are running. Its arguments
name the add-ons to build, and the default is all of them.
"""

import hashlib
import re
import sys
from collections.abc import Iterable
from pathlib import Path

from chartproof.errors import ChartproofError
from chartproof.shell import run
from devcluster.host.cache import cache_dir, once
from tests.support import needs
from tests.support.go import BUILD_ENV, BUILD_FLAGS, go
from tests.support.go_modules import CERT_MANAGER, KEDA, METRICS_SERVER, NETWORK_POLICIES

GO_CLIENT = Path(__file__).parents[1] / "clients/programs/go"


def network_policies() -> Path:
    """Return the program that enforces NetworkPolicies on a node."""
    return _build_folder("network-policies", NETWORK_POLICIES)


def go_client() -> Path:
    """Return a static producer and consumer in Go. Its main.go describes the arguments."""
    return _build_folder("go-client", GO_CLIENT)


def _build_folder(name: str, folder: Path) -> Path:
    sources = [file.read_bytes() for file in sorted(folder.iterdir())]
    key = hashlib.sha256(repr(sources).encode()).hexdigest()[:12]

    def build(program: Path) -> None:
        command = [str(go()), "build", *BUILD_FLAGS, "-buildvcs=false", "-o", str(program)]
        run(command, cwd=folder, env=BUILD_ENV)

    return once(cache_dir() / "tools" / f"{name}-{key}", build)


def keda() -> Path:
    """Return the folder of KEDA's operator and adapter, built with only the RabbitMQ scaler.

    The other scalers would double the build time.
    """
    scalers = (KEDA.folder() / "pkg" / "scalers").glob("*_scaler.go")
    others = [file.name for file in scalers if file.name != "rabbitmq_scaler.go"]
    choice = "pkg/scaling/scalers_builder.go"
    cases = r'\tcase "(?!rabbitmq").*:\n\t\treturn scalers\..*\n'
    text = re.sub(cases, "", (KEDA.folder() / choice).read_text())
    files = {choice: text, **{f"pkg/scalers/{name}": None for name in others}}
    return KEDA.build("./cmd/operator", "./cmd/adapter", files=files)


def metrics_server() -> Path:
    """Return the folder of metrics-server."""
    return METRICS_SERVER.build("./cmd/metrics-server")


def cert_manager() -> Path:
    """Return the folder of our `proof` binary, which runs cert-manager's issuing controllers."""
    main = Path(__file__).with_name("cert_manager") / "main.go"
    return CERT_MANAGER.build("./cmd/proof", files={"cmd/proof/main.go": main.read_text()})


ADD_ONS = {each.__name__: each for each in (network_policies, keda, metrics_server, cert_manager)}


def build(names: Iterable[str]) -> None:
    """Build these ADD_ONS, if the `node` engine is in use. Raises ChartproofError."""
    if needs.missing_reason("node-engine"):
        return  # The tests that still run build what they need.
    for name in names:
        ADD_ONS[name]()


if __name__ == "__main__":
    try:
        build(sys.argv[1:] or ADD_ONS)
    except ChartproofError as error:
        sys.exit(str(error))
