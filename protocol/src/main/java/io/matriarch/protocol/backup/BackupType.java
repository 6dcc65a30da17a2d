package io.matriarch.protocol.backup;

/** How much of a cluster a backup copies. */
public enum BackupType {
    /** All of it; needs no other backup. */
    FULL,
    /** What has changed since the last full one. */
    DIFF,
    /** What has changed since the last one of any type. */
    INCR;

    /** The word of pgBackRest for it. */
    public String word() {
        return switch (this) {
            case FULL -> "full";
            case DIFF -> "diff";
            case INCR -> "incr";
        };
    }
}
