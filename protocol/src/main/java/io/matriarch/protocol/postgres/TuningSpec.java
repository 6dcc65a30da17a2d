package io.matriarch.protocol.postgres;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.matriarch.protocol.value.Require;
import java.util.List;

/**
 * The workload that a server is tuned for. The resulting parameters depend on its machine.
 *
 * @param kind {@code pg_conf}
 * @param bufferShare the fraction of the machine's memory for shared_buffers, from 0 to 1 ({@code
 *     pg_shared_buffer_ratio})
 */
public record TuningSpec(Kind kind, double bufferShare) {

    /** Pigsty's default. */
    public static final TuningSpec DEFAULT = new TuningSpec(Kind.OLTP, 0.25);

    /** Those of its parameters that PostgreSQL reads only when it starts. */
    public static final List<String> READ_AT_START = List.of("max_connections", "shared_buffers");

    /** The workloads. */
    public enum Kind {
        /** Many short transactions. */
        @JsonProperty("oltp")
        OLTP,
        /** Few long queries. */
        @JsonProperty("olap")
        OLAP,
        /** Like OLTP, and no commit may be lost. */
        @JsonProperty("crit")
        CRIT,
        /** A light load on a small machine. */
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
