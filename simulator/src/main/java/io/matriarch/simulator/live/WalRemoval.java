package io.matriarch.simulator.live;

import io.matriarch.simulator.lab.LabHost;
import java.util.List;

/**
 * Makes a real server remove its old WAL regardless of slots, as after a bulk load. PostgreSQL does so at a checkpoint,
 * and keeps the segment before the checkpoint's.
 */
final class WalRemoval {

    private static final List<String> KEEPING = List.of("wal_keep_size", "max_slot_wal_keep_size");

    /** Long enough for streaming standbys to receive the last segment, and for the server to reload. */
    private static final double A_MOMENT_SECONDS = 0.3;

    private static final int SEGMENTS = 2;

    private WalRemoval() {}

    /** Returns when it is done or has failed. A standby cannot switch segments. */
    static void of(LabHost host) {
        KEEPING.forEach(setting -> host.ask("alter system set %s = 0".formatted(setting)));
        host.ask("select pg_reload_conf()");
        for (var segment = 0; segment < SEGMENTS; segment++) {
            host.ask("select pg_switch_wal()");
            host.ask("select pg_sleep(%s)".formatted(A_MOMENT_SECONDS));
        }
        host.ask("checkpoint");
        KEEPING.forEach(setting -> host.ask("alter system reset " + setting));
        host.ask("select pg_reload_conf()");
    }
}
