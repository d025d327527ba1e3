"""Compares the values with what the broker has, and plans the changes."""
