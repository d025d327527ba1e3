own: cache
