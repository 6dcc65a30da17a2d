package io.matriarch.protocol.activity;

import io.matriarch.protocol.value.Schema;
import java.util.List;

/**
 * The tables of all databases that need VACUUM most.
 *
 * @param mostDeadRows up to 20
 * @param oldest the 10 that are nearest to wraparound
 * @param freezeMaxAge the server's {@code autovacuum_freeze_max_age}
 * @param skipped the databases that were not read, each with the reason
 */
@Schema("TableReport")
public record TableReport(
        List<TableState> mostDeadRows, List<TableState> oldest, long freezeMaxAge, List<String> skipped) {

    public TableReport {
        mostDeadRows = List.copyOf(mostDeadRows);
        oldest = List.copyOf(oldest);
        skipped = List.copyOf(skipped);
    }
}
