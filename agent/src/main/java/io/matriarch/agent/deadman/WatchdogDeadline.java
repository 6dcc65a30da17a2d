package io.matriarch.agent.deadman;

import java.util.Optional;

/**
 * Until when the server may accept writes, as far as the watchdog knows. Times are those of the machine's monotonic
 * clock.
 */
public sealed interface WatchdogDeadline {

    /** The server is frozen at that moment and killed {@code freezeNanos} later, unless the deadline is moved. */
    record Armed(long untilNanos, long freezeNanos) implements WatchdogDeadline {

        /** The server is killed at that moment. */
        public Armed(long untilNanos) {
            this(untilNanos, 0);
        }
    }

    /** The server cannot accept writes or needs no deadline, so it is left alone. */
    record Disarmed() implements WatchdogDeadline {}

    /** No watchdog answers, so the deadline is unknown. */
    record NoWatchdog() implements WatchdogDeadline {}

    /** Whether the server has to stop now. */
    default boolean hasPassed(long nowNanos) {
        return this instanceof Armed(var until, var _) && nowNanos - until >= 0;
    }

    /**
     * The form on the socket: {@code guard UNTIL}, {@code guard UNTIL FREEZE} or {@code rest}. A watchdog of 0.4.0
     * disconnects on the second, and is replaced.
     */
    default String line() {
        return switch (this) {
            case Armed(var until, var freeze) -> "guard " + until + (freeze == 0 ? "" : " " + freeze);
            case Disarmed _ -> "rest";
            case NoWatchdog _ -> "unwatched";
        };
    }

    /** The reverse of {@link #line}; empty for any other text. */
    static Optional<WatchdogDeadline> parse(String line) {
        if (line.equals("rest")) {
            return Optional.of(new Disarmed());
        }
        var words = line.split(" ", 3);
        try {
            return line.startsWith("guard ")
                    ? Optional.of(new Armed(Long.parseLong(words[1]), words.length > 2 ? Long.parseLong(words[2]) : 0))
                    : Optional.empty();
        } catch (NumberFormatException unknown) {
            return Optional.empty();
        }
    }
}
