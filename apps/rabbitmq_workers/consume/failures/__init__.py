"""What happens to a message whose handler failed: a retry, or a dead letter."""
