"""What the API server checks beyond its schemas (pkg/apis/*/validation in Kubernetes).

Each module has a table of checks by API type. It holds only what every supported version refuses.
tests/cluster/test_api_server.py compares the verdicts with a real API server's.
"""
