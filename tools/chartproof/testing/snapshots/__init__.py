"""Snapshots: one reviewable YAML file for each object that a case renders."""
