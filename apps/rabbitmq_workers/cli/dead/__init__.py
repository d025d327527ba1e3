"""`workers dead`: list, show, redrive and purge dead letters."""
