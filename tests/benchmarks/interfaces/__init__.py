"""The benchmark of every command, and of every way to send or handle a message."""
