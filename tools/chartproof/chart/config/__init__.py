"""Cases and settings, from chartproof.yaml, values files and helm-unittest suites."""
