"""Installs a release with Helm, watches its pods, and counts its messages."""
