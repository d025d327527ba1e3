"""Logs, metrics, traces and reports to Sentry."""
