"""Packages charts, and publishes them to a folder or a registry."""
