"""Runs every benchmark, and writes the tables of docs/benchmarks.md."""
