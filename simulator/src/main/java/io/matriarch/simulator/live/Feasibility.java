package io.matriarch.simulator.live;

import io.matriarch.simulator.fault.FaultKind;
import io.matriarch.simulator.fault.FaultPlan;
import io.matriarch.simulator.fault.PlannedFault;
import io.matriarch.simulator.fault.Profile;
import java.util.Optional;

/** Which faults cannot be done to real processes, and why. */
public final class Feasibility {

    private static final String NOBODY_OUTSIDE = "the lab has no server outside that a cluster could follow";

    private Feasibility() {}

    /** Why it cannot be done as planned; empty when it can. */
    static Optional<String> obstacle(PlannedFault planned) {
        return planned.upon()
                .map(cue -> "nobody outside sees the moment " + cue.moment().word())
                .or(() -> obstacle(planned.fault().kind()));
    }

    /** Why there can be no such cluster; empty when there can. */
    public static Optional<String> obstacle(FaultPlan plan) {
        return plan.standbyCluster() ? Optional.of(NOBODY_OUTSIDE) : Optional.empty();
    }

    /** Why it cannot be done; empty when it can. */
    public static Optional<String> obstacle(FaultKind kind) {
        return switch (kind) {
            case POWER_LOST -> Optional.of("what was not synced is in this machine's memory, which keeps its power");
            case DATA_LOST, VOLUME_SWAPPED -> Optional.of("a host has one disk, with all that the agent keeps");
            case REWIND_FAILS -> Optional.of("pg_rewind is the real one");
            case PROMOTED_BY_HAND -> Optional.of("the lab's clients write to whoever accepts it");
            case KILLED_UNDER_LOAD -> Optional.of("the lab's clients do not write so much");
            case DISK_RUNS_FULL -> Optional.of("a lab's disk is so small that little room is left always");
            case CLOCK_RATE, CLOCK_STEPPED -> Optional.of("all hosts have this machine's clock");
            case NETWORK_SLOW -> Optional.of("it takes a network emulator in the kernel to delay packets");
            case ETCD_AMBIGUOUS, ETCD_WATCHES_LOST -> Optional.of("etcd is the real one");
            case LOGINS_BROKEN -> Optional.of("all hosts have this machine's processes");
            case AGENT_BROKEN -> Optional.of("all hosts have this machine's Java");
            case LEADER_KEY_DELETED, LEADER_KEY_OVERWRITTEN, KEYS_DELETED ->
                Optional.of("the lab leaves the keys in etcd alone");
            case WAL_SENDER_HUNG -> Optional.of("nobody outside sees when it handles an answer");
            case ORCHESTRATOR_CRASHED_AFTER_PERSIST -> Optional.of("nobody outside sees that moment");
            case TWO_ORCHESTRATORS -> Optional.of("there is one orchestrator");
            case ORCHESTRATOR_PAUSED -> Optional.of("the lab does not pause the orchestrator");
            case PARAMETERS_CHANGED, DURABILITY_CHANGED -> Optional.of("the lab has no inventory to change");
            case CLUSTER_PROMOTED, UPSTREAM_CUT_OFF, UPSTREAM_CRASHED, UPSTREAM_REPLACED -> Optional.of(NOBODY_OUTSIDE);
            case SNAPSHOT_STALE, JOURNAL_DOWN, JOURNAL_SLOW, JOURNAL_AMBIGUOUS ->
                Optional.of("the journal is a file inside the orchestrator");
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
     * A profile with those of its faults that can be done.
     *
     * @throws IllegalArgumentException when it has faults, and none of them can
     */
    public static Profile possible(Profile profile) {
        var kinds = profile.kinds().stream()
                .filter(kind -> obstacle(kind).isEmpty())
                .toList();
        if (profile.standbyClusters()) {
            throw new IllegalArgumentException(
                    "%s cannot be done to real processes: %s".formatted(profile.name(), NOBODY_OUTSIDE));
        }
        if (kinds.isEmpty() && !profile.kinds().isEmpty()) {
            throw new IllegalArgumentException("%s cannot be done to real processes: %s"
                    .formatted(
                            profile.name(), obstacle(profile.kinds().getFirst()).orElseThrow()));
        }
        return new Profile(profile.name(), profile.sentence(), profile.style(), kinds, profile.durability(), false);
    }
}
