"""Consuming: handlers, acknowledgements and retries."""
