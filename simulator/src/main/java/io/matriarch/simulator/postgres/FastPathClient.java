package io.matriarch.simulator.postgres;

import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.Timeline;

/** Receives the outcome of a fast-path write when that is computed. */
public interface FastPathClient {

    /** It was committed, possibly at an earlier time. */
    void committed(long atNanos, Timeline timeline, Lsn end);

    /** It takes the normal path from here. {@code arrived}: the server has it, and answers as usual. */
    void fellBack(boolean arrived);
}
