"""The loop that applies plans, and its HTTP endpoints."""
