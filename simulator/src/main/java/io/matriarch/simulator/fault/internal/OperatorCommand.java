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
    BRANCH,
    SITE_SWITCHOVER,
    /** A site switchover that is aborted at one of its phases. */
    SITE_ABORT,
    /** {@code site demote}, then {@code site promote} with its token. */
    SITE_TOKEN,
    /** {@code site demote}, then {@code site refuse}. */
    SITE_REFUSAL,
    /** A site is lost, the other is promoted by force, and the first returns. */
    SITE_DISASTER;

    /** Whether it needs a trial of two sites. */
    public boolean needsTwoSites() {
        return compareTo(SITE_SWITCHOVER) >= 0;
    }

    /** In plans: such as {@code rolling-restart}. */
    public String word() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
