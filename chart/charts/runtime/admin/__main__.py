"""Runs the command line."""

import signal
import sys

from admin.commands.cli import main

if __name__ == "__main__":
    # Process 1 ignores SIGTERM unless it has a handler. Exit code 0 would complete a hook's Job.
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    sys.exit(main())
