"""Branch coverage for templates.

Each body of `if`, `with`, `range`, `else` and `define` is a branch, and so is an implicit `else`.
Coverage is measured by instrumenting the templates and rendering them with Helm.
"""

from chartproof.testing.coverage.coverage import Coverage
from chartproof.testing.coverage.measure import measure

__all__ = ["Coverage", "measure"]
