package io.matriarch.persistence.journal;

/**
 * How often a cluster's state is kept beside its events, so that recovery and a replay stay short. Events are never deleted: a snapshot that
 * cannot be read is skipped, and the audit wants every one of them.
 */
public final class SnapshotPolicy {

    /** A snapshot every so many events; reading these takes a few milliseconds. */
    public static final int EVERY_EVENTS = 200;

    /** How many a journal of 0.2.0 or earlier has of each cluster. Later releases delete none. */
    public static final int KEPT = 2;

    private SnapshotPolicy() {}
}
