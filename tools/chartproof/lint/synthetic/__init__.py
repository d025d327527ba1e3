"""Lints cases that chartproof makes up, to reach templates that the chart's own cases miss."""
