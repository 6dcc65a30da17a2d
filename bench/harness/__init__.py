"""Shared by `bench/failover --load` and `./dev soak`: a cluster under load, faults, and their measurement."""
