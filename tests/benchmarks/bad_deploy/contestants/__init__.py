"""The same job in each library. A module defines the worker, and sends jobs if run as a script."""
