package io.matriarch.protocol.spec;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.matriarch.protocol.Require;
import java.util.List;

/**
 * For what kind of work a server is tuned. What that comes to depends on the machine that it runs on.
 *
 * @param kind {@code pg_conf}
 * @param bufferShare of the machine's memory that is PostgreSQL's own cache, from 0 to 1 ({@code pg_shared_buffer_ratio})
 */
public record TuningSpec(Kind kind, double bufferShare) {

    /** What the distribution takes where nothing is declared. */
    public static final TuningSpec USUAL = new TuningSpec(Kind.OLTP, 0.25);

    /** Those of its parameters that PostgreSQL reads only when it starts. */
    public static final List<String> READ_AT_START = List.of("max_connections", "shared_buffers");

    /** What clients do. */
    public enum Kind {
        /** Many short transactions. */
        @JsonProperty("oltp")
        OLTP,
        /** Few long queries. */
        @JsonProperty("olap")
        OLAP,
        /** The same as the first, and nothing may be lost. */
        @JsonProperty("crit")
        CRIT,
        /** Little, on a small machine. */
        @JsonProperty("tiny")
        TINY
    }

    public TuningSpec {
        Require.that(
                bufferShare > 0 && bufferShare < 1,
                "the shared buffer ratio must be between 0 and 1, not %s",
                bufferShare);
    }

    /** The same on every machine, because a standby does not start with fewer than its primary has. */
    public int maxConnections() {
        return kind == Kind.TINY ? 250 : 500;
    }
}
