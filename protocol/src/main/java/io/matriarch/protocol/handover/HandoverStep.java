package io.matriarch.protocol.handover;

import java.util.List;

/** The steps of adoptions and releases. Each may be repeated. */
public enum HandoverStep {
    INSTALL("copying the agent to the hosts"),
    PAUSE_PATRONI("pausing Patroni and waiting for every member to confirm"),
    VERIFY("checking the servers again"),
    PREPARE("saving the configuration files"),
    START_STANDBY_AGENTS("starting the agents of the standbys"),
    START_PRIMARY_AGENT("starting the agent of the primary, which acquires the leader key"),
    MOVE_STANDBY("moving a standby to its new replication slot and name"),
    MANAGE_PRIMARY("applying the inventory on the primary"),
    DROP_SLOTS("dropping the former members' replication slots"),
    /** Of an adoption that has not touched a server. */
    UNDO("undoing the adoption"),
    SUSPEND("waiting for every agent to stop making changes"),
    STOP_AGENTS("stopping the agents; PostgreSQL keeps running"),
    RESTORE_PATRONI("restoring Patroni's configuration files, slots and keys"),
    START_PATRONI("starting Patroni in pause mode, on the primary first"),
    RESUME_PATRONI("resuming Patroni");

    private final String sentence;

    HandoverStep(String sentence) {
        this.sentence = sentence;
    }

    /** The steps of a handover that succeeds, in their order. */
    public static List<HandoverStep> of(HandoverKind kind) {
        return switch (kind) {
            case FROM_PATRONI ->
                List.of(
                        INSTALL,
                        PAUSE_PATRONI,
                        VERIFY,
                        PREPARE,
                        START_STANDBY_AGENTS,
                        START_PRIMARY_AGENT,
                        MOVE_STANDBY,
                        MANAGE_PRIMARY,
                        DROP_SLOTS);
            case FROM_REPLICATION ->
                List.of(
                        INSTALL,
                        VERIFY,
                        PREPARE,
                        START_STANDBY_AGENTS,
                        START_PRIMARY_AGENT,
                        MOVE_STANDBY,
                        MANAGE_PRIMARY,
                        DROP_SLOTS);
            case TO_PATRONI -> List.of(SUSPEND, STOP_AGENTS, RESTORE_PATRONI, START_PATRONI, RESUME_PATRONI);
            case TO_REPLICATION -> List.of(SUSPEND, STOP_AGENTS);
        };
    }

    /** The message that describes the step. */
    public String sentence() {
        return sentence;
    }
}
