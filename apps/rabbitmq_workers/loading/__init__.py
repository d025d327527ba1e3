"""Finds a user's app, and imports the modules that register its handlers."""
