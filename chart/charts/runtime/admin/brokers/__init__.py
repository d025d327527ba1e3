"""The cluster's members and their replicas."""
