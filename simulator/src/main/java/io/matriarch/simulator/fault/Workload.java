package io.matriarch.simulator.fault;

import io.matriarch.protocol.value.Require;

/**
 * The load on a simulated cluster.
 *
 * @param writeBytesPerSecond WAL that each client generates, up to {@value #MOST_BYTES_PER_SECOND}; 0 for five small transactions a second
 * @param localClient whether a third client runs on the primary's host, where it goes on writing during a network partition
 * @param heavyTails whether disks and processes are delayed by heavy-tailed times of up to {@link PlannedFault#LONGEST_STALL}
 */
public record Workload(long writeBytesPerSecond, boolean localClient, boolean heavyTails) {

    /** Below the speed at which a simulated standby replays the WAL of three clients. */
    public static final long MOST_BYTES_PER_SECOND = 32L << 20;

    public static final String RATE_RULE =
            "expected WAL bytes per second for each client, from 0 to " + MOST_BYTES_PER_SECOND;

    /** Small transactions on both sides of a partition. */
    public static final Workload DEFAULT = new Workload(0, true, false);

    /** Small transactions over the network only: what a plan without these settings runs with. */
    public static final Workload REMOTE_ONLY = new Workload(0, false, false);

    private static final long BUSY_BYTES_PER_SECOND = 2L << 20;

    public Workload {
        Require.that(
                writeBytesPerSecond >= 0 && writeBytesPerSecond <= MOST_BYTES_PER_SECOND,
                "write rate %s: %s",
                writeBytesPerSecond,
                RATE_RULE);
    }

    /** With heavy-tailed delays, and a high write rate unless one is set. */
    public Workload busy() {
        return new Workload(writeBytesPerSecond == 0 ? BUSY_BYTES_PER_SECOND : writeBytesPerSecond, localClient, true);
    }

    public Workload withoutLocalClient() {
        return new Workload(writeBytesPerSecond, false, heavyTails);
    }

    /** Whether there are only small transactions, and no delays beyond the calibration. */
    public boolean isLight() {
        return writeBytesPerSecond == 0 && !heavyTails;
    }
}
