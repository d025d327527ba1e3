"""`workers produce`: sources, the producer and its checkpoint."""
