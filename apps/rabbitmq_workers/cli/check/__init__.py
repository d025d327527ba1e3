"""`workers check`: finds errors in an app, a handler or a source without a broker."""
