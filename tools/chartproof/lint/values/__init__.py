"""Finds out which of a chart's values its templates read, and where each value is set."""
