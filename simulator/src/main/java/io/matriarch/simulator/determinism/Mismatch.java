package io.matriarch.simulator.determinism;

import java.util.Optional;

/**
 * A seed whose traces differ.
 *
 * @param there empty if the second JVM printed no digest for it
 */
public record Mismatch(Digest here, Optional<Digest> there) {

    public long seed() {
        return here.seed();
    }

    public String sentence() {
        return "seed %d: here %s, there %s"
                .formatted(seed(), here, there.map(Digest::toString).orElse("nothing"));
    }
}
