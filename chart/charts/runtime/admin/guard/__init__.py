"""The hook before an upgrade or a rollback. It may import only `brokers` and `common`."""
