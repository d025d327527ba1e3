"""Runs lint and diff on real bugs that public charts have fixed, and on those charts today."""
