"""Lint and diff on bugs that public charts really fixed, and on those charts today."""
