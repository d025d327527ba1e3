"""chartproof.yaml, the configuration of a chart or a repository."""
