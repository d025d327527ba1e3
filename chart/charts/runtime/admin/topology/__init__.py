"""From the values and what the broker has to a plan of changes."""
