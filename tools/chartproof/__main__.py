"""`chartproof`, and `python -m chartproof`."""

import sys
import traceback

from chartproof.chart.helm import go_runtime
from chartproof.errors import SUPPORTED_SYSTEMS
from chartproof.terminal import echo


def main() -> None:
    """Run the command line. Restart first if needed, before the slow imports."""
    if sys.platform == "win32":
        sys.exit(f"this is Windows: {SUPPORTED_SYSTEMS}; use WSL")

    go_runtime.restart("lint", "coverage", "test")

    from chartproof.cli.main import main

    try:
        main()
    except Exception:
        echo(traceback.format_exc(), nl=False, err=True)  # A crash can quote the chart.
        sys.exit(1)


if __name__ == "__main__":
    main()
