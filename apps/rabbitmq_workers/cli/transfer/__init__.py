"""`workers move`, `dump` and `load`: messages between brokers and files."""
