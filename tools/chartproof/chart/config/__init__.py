"""chartproof.yaml, a chart's configuration file."""

FILE = "chartproof.yaml"
