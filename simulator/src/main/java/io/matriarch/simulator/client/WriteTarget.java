package io.matriarch.simulator.client;

import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.simulator.network.NetworkHost;

/** A member as clients reach it. */
public interface WriteTarget {

    InstanceId instance();

    NetworkHost place();

    /**
     * A write has arrived. The server answers at most once, and not at all if it hangs or is down.
     *
     * @param bytes of WAL that it generates
     * @param sentNanos when the client sent it
     */
    void write(long write, int bytes, long sentNanos, Answers answers);

    /**
     * The fast path of {@link #write}, for a write that is still in transit to a healthy server.
     *
     * @return when it will be committed; negative if it has to take the normal path, and nothing has been done
     */
    default long tryFastPath(long arrivesNanos, int bytes, FastPathListener prospect) {
        return -1;
    }

    /** The answer to a fast-path write is due: it is either committed now, or falls back to the normal path. */
    default void conclude(FastPathListener prospect) {}

    /** Receives the outcome of a fast-path write. */
    interface FastPathListener {

        /** It was committed, possibly at an earlier time; its WAL ends at {@code end}. */
        void committed(long atNanos, Timeline timeline, Lsn end);

        /** It takes the normal path from here. {@code arrived}: the server already has it. */
        void fellBack(boolean arrived);

        /** Receives the answer after a fallback. */
        Answers answers();
    }

    /** A server's answer to a write. */
    interface Answers {

        /** Committed; its WAL ends at {@code end}. */
        void committed(Timeline timeline, Lsn end);

        /** Not committed: it is a standby, starting, full, or nothing listens. */
        void refused(String why);

        /** The connection broke, and the outcome is unknown. */
        void broken(String why);
    }
}
