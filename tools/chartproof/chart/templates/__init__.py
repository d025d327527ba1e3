"""The source of Go templates: actions, branches, includes and lines."""
