"""Publishing: sources, confirms and checkpoints."""
