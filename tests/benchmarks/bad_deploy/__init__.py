"""How long failing messages delay good ones, here and in Celery and Dramatiq."""
