"""Chooses the cases that both charts are compared with, and renders them."""
