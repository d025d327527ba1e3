"""What every worker process needs: loading user code, reconnecting, health and shutdown."""
