"""Converts the values and definitions of another RabbitMQ installation for this chart."""
