package io.matriarch.simulator.fault;

import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** A step of a change of primary or of an operation. A fault at a random time would rarely hit it. */
public enum Moment {
    /** The journal records the start of a change of primary. */
    DECIDED,
    /** An agent has persisted a new state. */
    PLEDGED,
    /** The journal records that the old primary has stopped for its successor. */
    HANDED_OVER,
    /** PostgreSQL accepts no writes any more. */
    WRITES_ENDED,
    /** The leader key is free. */
    KEY_GONE,
    /** An instance has acquired the leader key. */
    KEY_TAKEN,
    /** PostgreSQL accepts writes. */
    PROMOTED,
    /** The journal records the new primary. */
    COMPLETED,
    /** The change was aborted. */
    ABANDONED,
    /** A standby streams. */
    STREAMING,
    /** An agent has acquired the decider key. */
    DECIDER_ACQUIRED,

    // The journal records that phase of an operation.
    TASK_STARTED,
    TASK_COMPLETED,
    ROLLOUT_STARTED,
    ROTATION_STARTED,
    PASSWORDS_DISTRIBUTED,
    SCHEDULE_CREATED,
    SCHEDULE_TRIGGERED,
    REMOVAL_STARTED,
    UPGRADE_CHECKING,
    UPGRADE_REHEARSING,
    UPGRADE_STOPPING,
    UPGRADE_UPGRADING,
    UPGRADE_LINKING,
    UPGRADE_STARTING,
    UPGRADE_ANALYZING,
    UPGRADE_EXTENSIONS,
    UPGRADE_BACKUP,
    UPGRADE_UNCONFIRMED,
    UPGRADE_CONFIRMING,
    UPGRADE_ABORTING,
    UPGRADE_ROLLING_BACK,
    UPGRADE_RESTARTING,
    UPGRADE_CLOSING,
    HANDOVER_INSTALL,
    HANDOVER_PAUSE_PATRONI,
    HANDOVER_VERIFY,
    HANDOVER_PREPARE,
    HANDOVER_START_STANDBY_AGENTS,
    HANDOVER_START_PRIMARY_AGENT,
    HANDOVER_MOVE_STANDBY,
    HANDOVER_MANAGE_PRIMARY,
    HANDOVER_DROP_SLOTS,
    HANDOVER_UNDO,
    HANDOVER_SUSPEND,
    HANDOVER_STOP_AGENTS,
    HANDOVER_RESTORE_PATRONI,
    HANDOVER_START_PATRONI,
    HANDOVER_RESUME_PATRONI,
    HANDOVER_ENDED;

    /** Those from {@code first} to {@code last}. */
    static List<Moment> range(Moment first, Moment last) {
        return List.copyOf(EnumSet.range(first, last));
    }

    /** In plans: such as {@code key-taken}. */
    public String word() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** The step with that name. */
    static Optional<Moment> of(String word) {
        return Arrays.stream(values())
                .filter(moment -> moment.word().equals(word))
                .findFirst();
    }
}
