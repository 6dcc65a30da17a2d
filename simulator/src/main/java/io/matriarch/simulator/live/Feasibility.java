package io.matriarch.simulator.live;

import io.matriarch.simulator.fault.FaultKind;
import io.matriarch.simulator.fault.FaultPlan;
import io.matriarch.simulator.fault.PlannedFault;
import io.matriarch.simulator.fault.Profile;
import java.util.Optional;

/** Which faults cannot be injected into real processes, and why. */
public final class Feasibility {

    private static final String NOBODY_OUTSIDE = "a live run has no external upstream for a standby cluster";

    private static final String NO_ZONES = "the hosts of a live run have no zones";

    private static final String DEFAULT_SYNC = "a live run has one set of synchronous settings, and no sync_priority";

    private Feasibility() {}

    /** Why the planned fault cannot be injected; empty if it can. */
    static Optional<String> obstacle(PlannedFault planned) {
        return planned.upon()
                .map(cue ->
                        "a live run cannot observe the trigger " + cue.moment().word())
                .or(() -> obstacle(planned.fault().kind()));
    }

    /** Why the plan's cluster cannot be built; empty if it can. */
    public static Optional<String> obstacle(FaultPlan plan) {
        if (plan.hasTwoSites()) {
            return Optional.of("a live run has one site");
        }
        if (plan.hasCarelessOperator()) {
            return Optional.of("a live run has no careless operator");
        }
        if (plan.zones().count() > 0) {
            return Optional.of(NO_ZONES);
        }
        if (plan.sync().preferred() > 0) {
            return Optional.of(DEFAULT_SYNC);
        }
        return plan.standbyCluster() ? Optional.of(NOBODY_OUTSIDE) : Optional.empty();
    }

    /** Why such a fault cannot be injected; empty if it can. */
    public static Optional<String> obstacle(FaultKind kind) {
        return switch (kind) {
            case POWER_LOST -> Optional.of("unsynced writes stay in this machine's page cache");
            case COPY_BOOTS, DATA_LOST, VOLUME_SWAPPED, WAL_DAMAGED, WAL_MISSING, WAL_EMPTIED, OLDER_COPY ->
                Optional.of("a host has a single disk, which also holds the agent's state");
            case COMMAND, STEP_FAILS -> Optional.of("a live run draws its own operations; use --profile operations");
            case REWIND_FAILS -> Optional.of("failures cannot be injected into the real pg_rewind");
            case PROMOTED_BY_HAND -> Optional.of("the live clients write to any server that accepts writes");
            case KILLED_UNDER_LOAD -> Optional.of("the write rate of the live clients is too low");
            case DISK_RUNS_FULL, INODES_RUN_OUT ->
                Optional.of("the disks of a live run are so small that they are always low on space");
            case CLOCK_RATE, CLOCK_STEPPED -> Optional.of("all hosts share this machine's clock");
            case NETWORK_SLOW -> Optional.of("delaying packets requires netem in the kernel");
            case ETCD_AMBIGUOUS, ETCD_WATCHES_LOST -> Optional.of("this fault cannot be injected into a real etcd");
            case LOGINS_BROKEN -> Optional.of("all hosts share this machine's process table");
            case AGENT_BROKEN -> Optional.of("all hosts share this machine's Java");
            case LEADER_KEY_DELETED, LEADER_KEY_OVERWRITTEN, KEYS_DELETED ->
                Optional.of("a live run does not modify keys in etcd");
            case REPLICATION_SLOW -> Optional.of("a live run does not delay a standby's WAL");
            case WAL_SENDER_HUNG -> Optional.of("a live run cannot observe when a response is handled");
            case ORCHESTRATOR_CRASHED_AFTER_PERSIST -> Optional.of("a live run cannot observe that step");
            case TWO_ORCHESTRATORS -> Optional.of("a live run has only one orchestrator");
            case ORCHESTRATOR_PAUSED -> Optional.of("a live run does not pause the orchestrator");
            case ORCHESTRATORS_DOWN,
                    ORCHESTRATORS_FROZEN,
                    ORCHESTRATORS_CUT_FROM_HOSTS,
                    ORCHESTRATORS_CUT_FROM_ETCD,
                    ORCHESTRATORS_WITHOUT_JOURNAL,
                    ORCHESTRATORS_BACK,
                    OLD_AGENT -> Optional.of("a live run follows the cluster through its orchestrator");
            case PARAMETERS_CHANGED, DURABILITY_CHANGED -> Optional.of("a live run does not change the inventory");
            case CLUSTER_PROMOTED, UPSTREAM_CUT_OFF, UPSTREAM_CRASHED, UPSTREAM_REPLACED -> Optional.of(NOBODY_OUTSIDE);
            case SNAPSHOT_STALE, JOURNAL_DOWN, JOURNAL_SLOW, JOURNAL_AMBIGUOUS ->
                Optional.of("the journal is a file embedded in the orchestrator");
            case POSTMASTER_KILLED,
                    POSTMASTER_HUNG,
                    DISK_FULL,
                    FSYNC_STALLED,
                    CONNECTIONS_EXHAUSTED,
                    REPLICATION_BROKEN,
                    WAL_REMOVED,
                    REPLAY_PAUSED,
                    HOST_CRASHED,
                    AGENT_KILLED,
                    AGENT_FROZEN,
                    DEADMAN_KILLED,
                    MACHINE_STALLED,
                    NODE_CUT_OFF,
                    NODE_HALF_CUT_OFF,
                    CUT_FROM_PEERS,
                    CUT_FROM_ETCD,
                    CUT_FROM_ORCHESTRATORS,
                    CUT_FROM_CLIENTS,
                    NETWORK_LOSSY,
                    ETCD_FROZEN,
                    ETCD_QUORUM_LOST,
                    ETCD_LEADER_CHANGED,
                    ORCHESTRATOR_CRASHED,
                    SWITCHOVER,
                    FORCED_FAILOVER,
                    PAUSE,
                    RESTART,
                    REINIT -> Optional.empty();
        };
    }

    /**
     * The profile with only the faults that can be injected.
     *
     * @throws IllegalArgumentException if none of its faults can be injected, or its cluster cannot be built
     */
    public static Profile possible(Profile profile) {
        var kinds = profile.kinds().stream()
                .filter(kind -> obstacle(kind).isEmpty())
                .toList();
        if (profile.standbyClusters() || profile.style().hasZones()) {
            throw new IllegalArgumentException("%s is not supported with --live: %s"
                    .formatted(profile.name(), profile.standbyClusters() ? NOBODY_OUTSIDE : NO_ZONES));
        }
        if (profile.durability() == Profile.Durability.DRAWN_QUORUM) {
            throw new IllegalArgumentException(
                    "%s is not supported with --live: %s".formatted(profile.name(), DEFAULT_SYNC));
        }
        if (kinds.isEmpty() && !profile.kinds().isEmpty()) {
            throw new IllegalArgumentException("%s is not supported with --live: %s"
                    .formatted(
                            profile.name(), obstacle(profile.kinds().getFirst()).orElseThrow()));
        }
        return new Profile(profile.name(), profile.sentence(), profile.style(), kinds, profile.durability(), false);
    }
}
