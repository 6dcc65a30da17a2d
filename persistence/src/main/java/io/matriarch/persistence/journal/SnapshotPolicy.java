package io.matriarch.persistence.journal;

/**
 * How often a snapshot is written, which keeps recovery and replay short. Events are never deleted: the audit needs
 * them all, and an unreadable snapshot is skipped.
 */
public final class SnapshotPolicy {

    /** A snapshot every so many events; reading these takes a few milliseconds. */
    public static final int EVERY_EVENTS = 200;

    private SnapshotPolicy() {}
}
