package io.matriarch.agent.deadman;

import java.util.Optional;

/**
 * Until when the server may accept writes, as far as the watchdog knows. Times are those of the machine's monotonic
 * clock.
 */
public sealed interface Vigil {

    /** The server is frozen at that moment and killed {@code freezeNanos} later, unless the deadline is moved. */
    record Guard(long untilNanos, long freezeNanos) implements Vigil {

        /** The server is killed at that moment. */
        public Guard(long untilNanos) {
            this(untilNanos, 0);
        }
    }

    /** The server cannot accept writes or needs no deadline, so it is left alone. */
    record Rest() implements Vigil {}

    /** No watchdog answers, so the deadline is unknown. */
    record Unwatched() implements Vigil {}

    /** Whether the server has to stop now. */
    default boolean isOver(long nowNanos) {
        return this instanceof Guard(var until, var _) && nowNanos - until >= 0;
    }

    /**
     * The form on the socket: {@code guard UNTIL}, {@code guard UNTIL FREEZE} or {@code rest}. A watchdog of 0.4.0
     * disconnects on the second, and is replaced.
     */
    default String line() {
        return switch (this) {
            case Guard(var until, var freeze) -> "guard " + until + (freeze == 0 ? "" : " " + freeze);
            case Rest _ -> "rest";
            case Unwatched _ -> "unwatched";
        };
    }

    /** The reverse of {@link #line}; empty for any other text. */
    static Optional<Vigil> parse(String line) {
        if (line.equals("rest")) {
            return Optional.of(new Rest());
        }
        var words = line.split(" ", 3);
        try {
            return line.startsWith("guard ")
                    ? Optional.of(new Guard(Long.parseLong(words[1]), words.length > 2 ? Long.parseLong(words[2]) : 0))
                    : Optional.empty();
        } catch (NumberFormatException unknown) {
            return Optional.empty();
        }
    }
}
