"""Scripts that generate files of this repository. Run one with `python -m scripts.NAME`."""
