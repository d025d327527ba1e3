"""Makes a release's broker match its values, and reports on its health.

It runs from a ConfigMap on the official Python image, so it uses only the standard library.
Start with `plan.py`, which decides what to change, and `reconciler.py`, which changes it.

Import its modules with `from admin`: the chart follows those lines to fill each ConfigMap.
"""
