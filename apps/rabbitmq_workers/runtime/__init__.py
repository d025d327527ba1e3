"""The process that runs an app: loading, health and shutdown."""
