"""`workers dev`: a local broker, and an app that restarts on every save."""
