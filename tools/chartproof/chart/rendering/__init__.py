"""Rendering a chart, and the objects or errors that result."""
