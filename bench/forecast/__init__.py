"""Compares the successor that `matriarch risk` names with the one that a failover promotes."""
