"""The checks that the API server makes beyond its schemas (pkg/apis/*/validation in Kubernetes).

Each module has a table of checks by API type. A check belongs there only if every supported
Kubernetes version makes it. tests/cluster/test_api_server.py compares the results with those of a
real API server.
"""
