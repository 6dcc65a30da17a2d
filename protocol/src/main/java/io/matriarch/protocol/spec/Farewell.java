package io.matriarch.protocol.spec;

import java.time.Instant;
import java.util.Optional;

/**
 * A database or role that is declared to be absent ({@code state: absent}). Only the {@code apply} that first declares it drops it: what
 * somebody creates under its name later is another object.
 *
 * @param since when that was declared; absent until somebody knows
 */
public record Farewell(Kind kind, String name, Optional<Instant> since) {

    /** What is dropped. */
    public enum Kind {
        DATABASE,
        ROLE
    }

    public static Farewell to(Kind kind, String name) {
        return new Farewell(kind, name, Optional.empty());
    }

    /** Whether it is about the same thing, whenever it was declared. */
    public boolean concerns(Farewell other) {
        return kind == other.kind && name.equals(other.name);
    }
}
