package io.matriarch.simulator.sla;

import io.matriarch.simulator.fault.FaultKind;
import java.time.Duration;
import java.util.Optional;

/**
 * The longest outage after a single fault, with default settings and latencies: a fifth more than the worst of
 * thousands of trials. {@code pg_rto} alone would hide many bugs.
 */
public enum UsualOutage {
    /** Clients may have to try once more. */
    NONE(700, 700),
    /** The primary's agent sees the failure, or an operator requests the change. */
    AT_ONCE(1_000, 800),
    /** Standbys cannot reach the primary, which matters only in quorum mode. */
    WITHOUT_STANDBYS(700, 2_500),
    /** The disk is full, and may have space again when a query's temporary files are gone. */
    WITHOUT_DISK_SPACE(3_300, 3_300),
    /** The primary's host restarts without the cluster's data. */
    WITHOUT_DATA(7_400, 1_800),
    /** The leader's host is gone, and standbys see its connections end. Otherwise its lease has to run out. */
    HOST_GONE(13_000, 1_800),
    /** The primary is unreachable, and its lease has to expire. */
    LEASE(13_000, 3_000),
    /** The primary's agent runs, but its server hangs. */
    HANGING(18_500, 24_500),
    /** Commits do not reach the leader's disk: it counts as slow at first, and cannot end when it is killed. */
    DISK_STALLED(24_500, 24_500),
    /**
     * One side cannot hear the other. In async mode the primary sends its last failsafe request within 7 s, the acknowledgements bind the
     * standbys for 13 s, and a client needs 4 s to try a host again that has timed out.
     */
    ONE_WAY_PARTITION(24_000, 10_000),
    /** In async mode the primary is frozen for up to 12 s before it is thawed or replaced, and a client needs 4 s to try a host again that has timed out. */
    FROZEN(17_000, 3_000);

    private final Duration async;
    private final Duration quorum;

    UsualOutage(long asyncMillis, long quorumMillis) {
        async = Duration.ofMillis(asyncMillis);
        quorum = Duration.ofMillis(quorumMillis);
    }

    /** At the most, in the cluster's durability mode. */
    public Duration most(boolean inQuorumMode) {
        return inQuorumMode ? quorum : async;
    }

    /** Whether the primary still shows signs of life, and is waited for. */
    public boolean looksSlow() {
        return this == HANGING || this == DISK_STALLED || this == ONE_WAY_PARTITION;
    }

    /** Empty if the outage lasts as long as the fault, as with a bad network or a host that needs repair. */
    public static Optional<UsualOutage> of(FaultKind kind) {
        return switch (kind) {
            case POSTMASTER_KILLED,
                    DISK_RUNS_FULL,
                    SWITCHOVER,
                    FORCED_FAILOVER,
                    RESTART,
                    PARAMETERS_CHANGED,
                    CLUSTER_PROMOTED -> Optional.of(AT_ONCE);
            case COMMAND, STEP_FAILS -> Optional.empty();
            case DISK_FULL, INODES_RUN_OUT -> Optional.of(WITHOUT_DISK_SPACE);
            case CUT_FROM_PEERS -> Optional.of(WITHOUT_STANDBYS);
            case VOLUME_SWAPPED -> Optional.of(WITHOUT_DATA);
            case HOST_CRASHED, POWER_LOST, DATA_LOST, WAL_DAMAGED, WAL_MISSING, WAL_EMPTIED, OLDER_COPY ->
                Optional.of(HOST_GONE);
            case NODE_CUT_OFF, KILLED_UNDER_LOAD, MACHINE_STALLED -> Optional.of(LEASE);
            case AGENT_BROKEN -> Optional.of(FROZEN);
            case POSTMASTER_HUNG, CONNECTIONS_EXHAUSTED -> Optional.of(HANGING);
            case FSYNC_STALLED -> Optional.of(DISK_STALLED);
            case NODE_HALF_CUT_OFF -> Optional.of(ONE_WAY_PARTITION);
            case CUT_FROM_CLIENTS, NETWORK_LOSSY, NETWORK_SLOW, REPLICATION_SLOW, LOGINS_BROKEN -> Optional.empty();
            case REPLICATION_BROKEN,
                    WAL_REMOVED,
                    WAL_SENDER_HUNG,
                    REPLAY_PAUSED,
                    REWIND_FAILS,
                    PROMOTED_BY_HAND,
                    AGENT_KILLED,
                    AGENT_FROZEN,
                    DEADMAN_KILLED,
                    COPY_BOOTS,
                    CLOCK_RATE,
                    CLOCK_STEPPED,
                    CUT_FROM_ETCD,
                    CUT_FROM_ORCHESTRATORS,
                    ETCD_FROZEN,
                    ETCD_QUORUM_LOST,
                    ETCD_LEADER_CHANGED,
                    ETCD_AMBIGUOUS,
                    ETCD_WATCHES_LOST,
                    LEADER_KEY_DELETED,
                    LEADER_KEY_OVERWRITTEN,
                    KEYS_DELETED,
                    ORCHESTRATOR_CRASHED,
                    ORCHESTRATOR_CRASHED_AFTER_PERSIST,
                    TWO_ORCHESTRATORS,
                    ORCHESTRATOR_PAUSED,
                    ORCHESTRATORS_DOWN,
                    ORCHESTRATORS_FROZEN,
                    ORCHESTRATORS_CUT_FROM_HOSTS,
                    ORCHESTRATORS_CUT_FROM_ETCD,
                    ORCHESTRATORS_WITHOUT_JOURNAL,
                    ORCHESTRATORS_BACK,
                    OLD_AGENT,
                    SNAPSHOT_STALE,
                    JOURNAL_DOWN,
                    JOURNAL_SLOW,
                    JOURNAL_AMBIGUOUS,
                    PAUSE,
                    DURABILITY_CHANGED,
                    UPSTREAM_CUT_OFF,
                    UPSTREAM_CRASHED,
                    UPSTREAM_REPLACED,
                    REINIT -> Optional.of(NONE);
        };
    }
}
