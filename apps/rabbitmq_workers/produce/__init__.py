"""Publishing the messages that a source yields."""
