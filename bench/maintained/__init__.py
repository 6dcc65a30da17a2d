"""Measures how long writes wait during planned operations on a busy cluster."""
