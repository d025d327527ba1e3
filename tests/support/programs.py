"""The programs that the cluster's tests need, each built once into the cache.

`make test-all` runs this module beside the tests that need no cluster.
"""

from __future__ import annotations

import re
import sys
from pathlib import Path

from tests.support.go import programs as kubernetes
from chartproof.errors import ChartproofError
from tests.support import needs
from tests.support.go_modules import CERT_MANAGER, KEDA, METRICS_SERVER, kubectl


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
    """Return the folder of `proof`, which runs cert-manager's issuing controllers."""
    main = Path(__file__).with_name("cert_manager") / "main.go"
    return CERT_MANAGER.build("./cmd/proof", files={"cmd/proof/main.go": main.read_text()})


def build() -> None:
    """Build them all. Raises ChartproofError."""
    if needs.fault("cluster"):
        return  # The cluster tests report the reason.
    for program in (kubernetes, kubectl, keda, metrics_server, cert_manager):
        program()


if __name__ == "__main__":
    try:
        build()
    except ChartproofError as error:
        sys.exit(str(error))
