package io.matriarch.protocol.postgres;

import java.time.Instant;
import java.util.Optional;

/**
 * A database or role that is declared {@code state: absent}. Only the {@code apply} that first declares it drops it: an
 * object that is created under its name later is another one.
 *
 * @param since when it was first declared; absent until it is applied
 */
public record PendingDrop(Kind kind, String name, Optional<Instant> since) {

    /** What is dropped. */
    public enum Kind {
        DATABASE,
        ROLE
    }

    public static PendingDrop of(Kind kind, String name) {
        return new PendingDrop(kind, name, Optional.empty());
    }

    /** Whether it is about the same thing, whenever it was declared. */
    public boolean hasSameObject(PendingDrop other) {
        return kind == other.kind && name.equals(other.name);
    }

    /** {@code ClusterSettings} digests this text, and running agents compare the digest, so it must not change. */
    @Override
    public String toString() {
        return "Farewell[kind=%s, name=%s, since=%s]".formatted(kind, name, since);
    }
}
