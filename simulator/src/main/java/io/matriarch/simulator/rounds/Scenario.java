package io.matriarch.simulator.rounds;

import java.util.List;

/** The operations that rounds carry out, in the order of their seeds. Those that use up a lab's PostgreSQL version or backups follow those that need them. */
enum Scenario {
    REINIT(1_000, "instance-task-started"),
    ROLLING_RESTART(300, "rollout-started", "instance-task-completed", "switchover-started"),
    BACKUP(1_500, "instance-task-started"),
    RESTORE(500, "instance-task-started", "failover-started"),
    UPGRADE(200, "major-upgrade-started", "REHEARSING", "ANALYZING", "EXTENSIONS", "BACKUP"),
    UPGRADE_OFFLINE(200, "STOPPING", "UPGRADING", "LINKING", "STARTING"),
    UPGRADE_CANCEL(100, "ABORTING", "RESTARTING"),
    UPGRADE_ROLLBACK(100, "ROLLING_BACK", "RESTARTING", "CLOSING"),
    UPGRADE_CONFIRM(500, "CONFIRMING"),
    PARAMETER_ROLLOUT(300, "rollout-started", "instance-task-completed", "switchover-started"),
    RELEASE(0, "SUSPEND", "STOP_AGENTS"),
    ADOPTION(
            100,
            "INSTALL",
            "VERIFY",
            "PREPARE",
            "START_STANDBY_AGENTS",
            "START_PRIMARY_AGENT",
            "MOVE_STANDBY",
            "MANAGE_PRIMARY"),
    ROTATION(0, "password-rotation-started", "passwords-distributed"),
    SWITCHOVER(0, "switchover-started", "switchover-prepared", "switchover-leader-stopped"),
    RESTART(100, "instance-task-started"),
    SCHEDULE(100, "schedule-created", "schedule-triggered"),
    REMOVE(0, "instance-task-started"),
    ADD(4_000, "instance-added");

    /** The longest delay from a trigger to the fault. */
    final int delayMillis;

    /** Where a fault can be placed: the type, phase or step of an event. The journal keeps them however short a phase is. */
    @SuppressWarnings("ImmutableEnumChecker") // List.of
    final List<String> triggers;

    Scenario(int delayMillis, String... triggers) {
        this.delayMillis = delayMillis;
        this.triggers = List.of(triggers);
    }

    boolean upgrades() {
        return name().startsWith("UPGRADE");
    }

    boolean needsBackups() {
        return this == BACKUP || this == RESTORE;
    }

    boolean handsOver() {
        return this == RELEASE || this == ADOPTION;
    }
}
