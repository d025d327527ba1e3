"""Makes a release's broker match its values, and reports on its health.

It runs from a ConfigMap on the official Python image, so it uses only the standard library.
Start with `topology/plan.py`, which decides what to change, and `reconciler/reconciler.py`, which
changes it.
"""

import sys

# The hook python-check.yaml runs this file by itself, so it must work on any Python.
if sys.version_info < (3, 15):
    sys.exit(
        f"The image has Python {sys.version_info.major}.{sys.version_info.minor}, but this chart "
        "needs Python 3.15. Remove reconciler.image.tag and reconciler.image.digest from your "
        "values, or choose an image with Python 3.15."
    )
