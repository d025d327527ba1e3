"""The checks, each of which finds one kind of change in an upgrade."""
