"""Formats a verdict for a terminal, a program or a pull request."""
