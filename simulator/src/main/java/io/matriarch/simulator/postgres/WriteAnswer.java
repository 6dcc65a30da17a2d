package io.matriarch.simulator.postgres;

import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.Timeline;

/** A server's answer to a write. */
public sealed interface WriteAnswer {

    /** It is flushed, and enough standbys have acknowledged it. {@code end} is the end LSN of its commit. */
    record Committed(Timeline timeline, Lsn end) implements WriteAnswer {}

    /** It was not started. */
    record Refused(String why) implements WriteAnswer {}

    /** The server exited before it answered, so the outcome is unknown. */
    record Broken(String why) implements WriteAnswer {}
}
