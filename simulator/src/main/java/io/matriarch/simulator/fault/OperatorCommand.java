package io.matriarch.simulator.fault;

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
    /** A failover that names a standby as its candidate. No profile draws it. */
    NAMED_FAILOVER,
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
    SITE_DISASTER,

    /** A careless operator has the cluster {@code pg-a}. */
    ONE_CLUSTER,

    /** And its standby cluster {@code pg-b}, under another orchestrator. */
    WITH_STANDBY_CLUSTER,

    /** And {@code pg-b} as the other site. */
    WITH_TWO_SITES,

    /** The following steps concern {@code pg-a}, as they do at first. */
    USE_A,
    USE_B,

    /** All faults end. */
    HEAL,

    /** The inventory that was accepted last. */
    APPLY_AGAIN,
    APPLY_EARLIER,

    /** An inventory that names the other cluster in {@code pg_upstream}. */
    APPLY_UPSTREAM,

    /** An inventory without {@code pg_upstream}. */
    PROMOTE,

    /** The cluster is removed with its data, and created again from backups that lack its last commits. */
    REBUILD,
    BACK_UP_JOURNAL,

    /** From the last backup; the first is taken when the clusters are built. */
    RESTORE_JOURNAL,
    EMPTY_JOURNAL,
    /** From a snapshot that is taken when the clusters are built. No profile draws it. */
    RESTORE_ETCD,
    FORCE_FAILOVER,

    /** One of the commands that {@code list} offers. */
    FOLLOW_ADVICE;

    /** Whether only a trial of the profile {@code operator} has it. */
    public boolean isCareless() {
        return compareTo(ONE_CLUSTER) >= 0;
    }

    /** Whether it needs a trial of two sites. */
    public boolean needsTwoSites() {
        return compareTo(SITE_SWITCHOVER) >= 0 && !isCareless();
    }

    /** In plans: such as {@code rolling-restart}. */
    public String word() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
