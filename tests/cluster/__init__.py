"""Tests that run on a real Kubernetes."""
