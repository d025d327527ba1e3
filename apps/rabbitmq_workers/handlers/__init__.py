"""Handlers as an app describes them: their signatures, queues and schedules."""
