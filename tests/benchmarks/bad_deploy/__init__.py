"""Measures how long failing messages delay good ones in our workers, Celery and Dramatiq."""
