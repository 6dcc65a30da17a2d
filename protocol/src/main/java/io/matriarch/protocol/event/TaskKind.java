package io.matriarch.protocol.event;

import io.matriarch.protocol.spec.BackupType;

/** What is done to one instance. */
public enum TaskKind {
    /** PostgreSQL is stopped, if it runs, and started as what it was. */
    RESTART,
    /** The data directory is replaced by a fresh copy of the leader's. */
    REINIT,
    /** PostgreSQL is stopped and the agent retires; data stays on the node. */
    REMOVE,
    /** As {@link #REMOVE}, and the data directory is deleted: somebody said so explicitly. */
    REMOVE_WITH_DATA,
    /** All of the leader is copied into the repository of backups. */
    BACKUP_FULL,
    /** What has changed since the last full backup is. */
    BACKUP_DIFF,
    /** What has changed since the last backup is. */
    BACKUP_INCR,
    /** Data of another time is made from a backup beside the server, which goes on. In the end it takes the place of the server's. */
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

    /** Whether it copies the leader and changes nothing about it: anything else may end it. */
    public boolean isBackup() {
        return switch (this) {
            case RESTART, REINIT, REMOVE, REMOVE_WITH_DATA, RESTORE -> false;
            case BACKUP_FULL, BACKUP_DIFF, BACKUP_INCR, TAKE_OVER -> true;
        };
    }

    /** Whether it is done with the repository of backups, one thing at a time, and leaves the server alone. */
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
