"""Compares the workers' throughput with that of other Python libraries for RabbitMQ."""
