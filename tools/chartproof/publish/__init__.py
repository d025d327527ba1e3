"""Packages, signs, publishes and releases charts."""
