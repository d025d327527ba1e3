"""`chartproof`, and `python -m chartproof`."""

from chartproof.chart import go_runtime


def main() -> None:
    """Run the command line. Restart first if needed, before the slow imports."""
    go_runtime.restart("lint", "coverage", "test")
    from chartproof.cli.main import main

    main()


if __name__ == "__main__":
    main()
