"""The benchmark's clients, one module per library. Competitors run in a separate virtualenv."""
