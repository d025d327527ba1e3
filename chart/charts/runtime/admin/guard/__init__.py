"""The hook before a change. Its pod has only this package, `brokers` and `common`."""
