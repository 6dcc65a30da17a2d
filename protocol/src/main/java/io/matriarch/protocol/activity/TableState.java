package io.matriarch.protocol.activity;

import io.matriarch.protocol.value.Schema;
import java.time.Instant;
import java.util.Optional;

/**
 * What the statistics say of a table or a materialized view.
 *
 * @param database where it is
 * @param name with its schema
 * @param liveRows an estimate
 * @param deadRows an estimate; 0 for a catalog with fewer than 1,000
 * @param xidAge of its oldest unfrozen transaction ID, with its TOAST table; writes stop shortly before 2,147,483,647
 * @param multixactAge the same for multixact IDs
 * @param lastVacuum by hand or by autovacuum
 * @param autovacuum false if it is turned off for this table or the server
 */
@Schema("TableState")
public record TableState(
        String database,
        String name,
        long liveRows,
        long deadRows,
        long xidAge,
        long multixactAge,
        Optional<Instant> lastVacuum,
        boolean autovacuum) {}
