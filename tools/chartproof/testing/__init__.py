"""Snapshot tests, masks and template coverage."""
