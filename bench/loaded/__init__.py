"""`bench/failover --load`: Matriarch and Patroni under the same pgbench load and the same faults."""
