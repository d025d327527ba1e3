"""The producer and the consumer that the chart runs until you give it your own code."""
