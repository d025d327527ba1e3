"""Lint, test, compare, publish and run Helm charts."""
