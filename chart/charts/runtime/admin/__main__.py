"""Runs the command line."""

import sys

from admin.commands.cli import main

if __name__ == "__main__":
    sys.exit(main())
