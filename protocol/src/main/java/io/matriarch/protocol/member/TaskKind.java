package io.matriarch.protocol.member;

import io.matriarch.protocol.backup.BackupType;

/** What is done to one instance. */
public enum TaskKind {
    /** PostgreSQL is stopped, if it runs, and started in the same role. */
    RESTART,
    /** The data directory is replaced with a fresh clone. */
    REINIT,
    /** PostgreSQL is stopped and the agent retires; data stays on the node. */
    REMOVE,
    /** As {@link #REMOVE}, and the data directory is deleted at an operator's explicit request. */
    REMOVE_WITH_DATA,
    /** A full backup of the primary. */
    BACKUP_FULL,
    /** A backup of what has changed since the last full one. */
    BACKUP_DIFF,
    /** A backup of what has changed since the last one. */
    BACKUP_INCR,
    /** A point-in-time recovery in a separate data directory, which replaces the running server's at the end. */
    RESTORE,
    /** The cluster becomes the owner of its repositories, and a full backup is taken. */
    TAKE_OVER;

    /** The word for it in messages. */
    public String word() {
        return switch (this) {
            case RESTART -> "restart";
            case REINIT -> "reinit";
            case REMOVE, REMOVE_WITH_DATA -> "removal";
            case BACKUP_FULL -> "full backup";
            case BACKUP_DIFF -> "differential backup";
            case BACKUP_INCR -> "incremental backup";
            case RESTORE -> "restore";
            case TAKE_OVER -> "repository takeover";
        };
    }

    /** Whether the instance is gone from the cluster afterwards. */
    public boolean removes() {
        return switch (this) {
            case RESTART, REINIT, BACKUP_FULL, BACKUP_DIFF, BACKUP_INCR, RESTORE, TAKE_OVER -> false;
            case REMOVE, REMOVE_WITH_DATA -> true;
        };
    }

    /** Whether it is a backup. That changes nothing on the primary, so any other operation may abort it. */
    public boolean isBackup() {
        return switch (this) {
            case RESTART, REINIT, REMOVE, REMOVE_WITH_DATA, RESTORE -> false;
            case BACKUP_FULL, BACKUP_DIFF, BACKUP_INCR, TAKE_OVER -> true;
        };
    }

    /** Whether it uses the backup repository and leaves the server alone. Such tasks run one at a time. */
    public boolean usesRepository() {
        return isBackup() || this == RESTORE;
    }

    /** The task of taking such a backup. */
    public static TaskKind of(BackupType type) {
        return switch (type) {
            case FULL -> BACKUP_FULL;
            case DIFF -> BACKUP_DIFF;
            case INCR -> BACKUP_INCR;
        };
    }
}
