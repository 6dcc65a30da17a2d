package io.matriarch.protocol.spec;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** Where the synchronous standbys of quorum mode are, relative to the primary's zone ({@code pg_cross_zone_sync}). */
public enum CrossZoneSync {
    /** Anywhere. */
    OFF,
    /** In other zones while one streams there; otherwise in the primary's zone. */
    PREFER,
    /** In other zones; commits wait while none streams there. */
    REQUIRE;

    public static final String RULE = "off, prefer or require";

    /** Reads the inventory's word. YAML tools write {@code off} as {@code false}. */
    public static Optional<CrossZoneSync> of(String word) {
        return word.equals("false")
                ? Optional.of(OFF)
                : Stream.of(values()).filter(mode -> mode.word().equals(word)).findFirst();
    }

    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }
}
