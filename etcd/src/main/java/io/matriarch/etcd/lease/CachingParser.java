package io.matriarch.etcd.lease;

import java.util.Optional;
import java.util.function.Function;

/** Reads the text of a key only when it has changed: every keepalive and every poll brings it again. For any thread. */
final class CachingParser<T> {

    private record Reading<T>(String text, Optional<T> meaning) {}

    private final Function<String, Optional<T>> parse;

    @SuppressWarnings("ThreadLocalUsage") // readers are constants
    private final ThreadLocal<Reading<T>> last = new ThreadLocal<>();

    /** @param parse pure; empty for a text that cannot be read */
    CachingParser(Function<String, Optional<T>> parse) {
        this.parse = parse;
    }

    Optional<T> read(String text) {
        var reading = last.get();
        if (reading == null || !reading.text().equals(text)) {
            reading = new Reading<>(text, parse.apply(text));
            last.set(reading);
        }
        return reading.meaning();
    }
}
