"""The systems that are compared under load."""

import compare
from lab import System

# In the order of measurement: each mode of Matriarch directly before its counterpart.
SYSTEMS = {
    system.key: system
    for system in (
        compare.SYSTEMS["matriarch-async"],
        compare.SYSTEMS["patroni-fast"],
        compare.SYSTEMS["matriarch-quorum"],
        System("patroni-sync", "Patroni 20/1/3, synchronous", "patroni.sh", ("20", "1", "3", "sync"), "postgres"),
    )
}
