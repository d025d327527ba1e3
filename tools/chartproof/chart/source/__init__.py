"""Charts on disk: finding and reading their files."""
