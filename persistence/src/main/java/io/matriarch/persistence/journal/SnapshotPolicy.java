package io.matriarch.persistence.journal;

/**
 * How often a cluster's state is kept beside its events, so that recovery and a replay stay short. Events are never deleted: a snapshot that
 * cannot be read is skipped, and the audit wants every one of them.
 */
public final class SnapshotPolicy {

    /** A snapshot every so many events; reading these takes a few milliseconds. */
    public static final int EVERY_EVENTS = 200;

    private SnapshotPolicy() {}
}
