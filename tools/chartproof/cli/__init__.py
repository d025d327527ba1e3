"""The command line, with one module per command, and the templates for `chartproof new`."""
