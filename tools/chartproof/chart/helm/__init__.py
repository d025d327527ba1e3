"""Helm's SDK, and what it needs to behave like the Helm CLI."""
