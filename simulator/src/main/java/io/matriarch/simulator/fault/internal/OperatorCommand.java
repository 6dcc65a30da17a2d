package io.matriarch.simulator.fault.internal;

import java.util.Locale;

/** What a plan can have the simulated operator ask for. The instance or schedule is chosen when the command is given. */
public enum OperatorCommand {
    APPLY,
    ADD_INSTANCE,
    REMOVE_INSTANCE,
    REMOVE_INSTANCE_WITH_DATA,
    REMOVE,
    REMOVE_WITH_DATA,
    /** As the first command of a plan it makes the trial begin under Patroni. */
    ADOPT,
    RELEASE,
    SWITCHOVER,
    FAILOVER,
    PAUSE,
    HANDS_OFF,
    RESUME,
    RESTART_PRIMARY,
    RESTART_STANDBY,
    REINIT,
    ROLLING_RESTART,
    ABORT_RESTART,
    SCHEDULE_SWITCHOVER,
    SCHEDULE_RESTART,
    CANCEL_SCHEDULE,
    UNSUPPORTED,
    UPGRADE,
    UPGRADE_DRY_RUN,
    UPGRADE_NO_FALLBACK,
    CONFIRM,
    ROLLBACK,
    BACKUP,
    RESTORE,
    ROTATE,
    ABORT,
    CHECK,
    DRILL,
    BRANCH;

    /** In plans: such as {@code rolling-restart}. */
    public String word() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
