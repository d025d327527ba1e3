"""The entry point of `chartproof` and of `python -m chartproof`."""

import gc
import sys
lazy import traceback
lazy from contextlib import suppress

from chartproof.chart.helm import go_runtime
lazy from chartproof.errors import SUPPORTED_SYSTEMS
lazy from chartproof.terminal import echo


def main() -> None:
    """Run the command line.

    Some commands re-execute the process to tune Go's garbage collector. Do that before the slow
    imports, so that only the new process pays for them.
    """
    if sys.platform == "win32":
        sys.exit(f"this is Windows: {SUPPORTED_SYSTEMS}; use WSL")

    go_runtime.restart("lint", "coverage", "test", "diff")
    # Parsing YAML creates millions of objects but few cycles, so look for cycles less often.
    gc.set_threshold(100_000)

    from chartproof.cli.main import main

    # Manifests and reports are UTF-8 in any locale. Buffer them even with PYTHONUNBUFFERED:
    # Python's unbuffered stream silently drops what a full disk doesn't take.
    sys.stdout = open(1, "w", encoding="utf-8", errors="backslashreplace", closefd=False)  # noqa: SIM115
    try:
        main()
    except Exception:
        # A traceback can quote the untrusted chart, so print it with `echo`, which escapes it.
        echo(traceback.format_exc(), nl=False, err=True)
        sys.exit(1)
    finally:
        with suppress(OSError):  # `main` has reported it, and Python would do so again.
            sys.stdout.close()
        gc.freeze()  # Otherwise Python searches all objects for cycles as it exits.


if __name__ == "__main__":
    main()
