package io.matriarch.simulator.invariant;

import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.Timeline;
import java.util.function.Predicate;

/** What instances really have on disk while a trial goes on. */
public interface Disks {

    /** What an instance has of some WAL. */
    enum Share {
        /** All of it, flushed. */
        ALL,
        /** Less. */
        LESS,
        /** No data directory, so it cannot report a position. */
        NO_DATA
    }

    /** What {@code instance} has of the WAL that {@code writer} wrote on {@code timeline}, up to {@code end}. */
    Share share(InstanceId instance, InstanceId writer, Timeline timeline, Lsn end);

    /** The end of the flushed WAL of {@code instance}; 0 if it has no data. */
    Lsn end(InstanceId instance);

    /** Which instances can read, whenever that is asked, what {@code writer} has just written up to {@code end}. */
    default Predicate<InstanceId> readers(InstanceId writer, Timeline timeline, Lsn end) {
        return instance -> share(instance, writer, timeline, end) == Share.ALL;
    }
}
