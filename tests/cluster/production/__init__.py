"""Tests that share one release, with three brokers, two producers and three consumers."""
