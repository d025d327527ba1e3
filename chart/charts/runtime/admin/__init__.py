"""Keeps a release's broker as its values say, and tells how it is doing.

It runs from a ConfigMap on the official Python image, so it uses only the standard library.
Start with `plan.py`, which decides what to change, and `reconciler.py`, which changes it.
"""
