"""The benchmark of backups: `bench/backups`."""
