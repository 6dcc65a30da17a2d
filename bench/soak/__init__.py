"""`./dev soak`: heavy load must cause no failover, and faults under it must end without an operator."""
