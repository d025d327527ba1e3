"""Logs, audit lines, metrics, traces and reports to Sentry."""
