package io.matriarch.simulator.postgres;

/** What the disk has done to the WAL of one data directory. Positions are in bytes. */
final class WalFaults {
    static final long NOWHERE = Long.MAX_VALUE;

    /** Where an unreadable record begins. */
    long damagedAt = NOWHERE;

    /** Where the replay of the running server stops. */
    long replayEndsAt = NOWHERE;

    /** Whether the running server received that record itself: then it never asks for it again. */
    boolean receivedSinceStart;

    /** Whether not even the last checkpoint can be read. */
    boolean empty;

    /** Where its WAL ended before the disk lost the end; 0 once it has that WAL again. */
    long lostUpTo;

    /** The agent's note of the last position that it has seen; 0 for none. */
    long mark;

    void repaired() {
        damagedAt = NOWHERE;
        replayEndsAt = NOWHERE;
    }
}
