"""The `workers` command."""
