"""Charts, cases, values and rendering."""
