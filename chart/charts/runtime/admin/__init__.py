"""Makes a release's broker match its values, and reports on its health.

It runs from a ConfigMap on the official Python image, so it uses only the standard library.
Start with `topology/plan.py`, which decides what to change, and `reconciler/reconciler.py`, which
changes it.
"""
