"""Kubernetes knowledge: schemas, names, security levels and references between objects."""
