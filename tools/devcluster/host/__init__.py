"""Downloads programs into the cache, and runs them on this machine."""
