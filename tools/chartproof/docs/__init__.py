"""Generates Markdown tables and schema descriptions from the comments in values.yaml.

Reads helm-docs comments (`# -- text`) and Bitnami's (`## @param path text`).
"""

from chartproof.docs.build import Documentation, Edit, document, uses_tables

__all__ = ["Documentation", "Edit", "document", "uses_tables"]
