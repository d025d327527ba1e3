"""A soak test of the workers under random faults. The same seed repeats the same faults."""
