package io.matriarch.protocol.job;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.matriarch.protocol.backup.DrillSpec;
import io.matriarch.protocol.backup.RestoreSpec;
import io.matriarch.protocol.id.OperationId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** A check, a drill or a branch on the host of one instance. */
public record SideJob(OperationId id, Work work, Instant startedAt) {

    /** What is to be done. */
    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "kind")
    @JsonSubTypes({
        @JsonSubTypes.Type(value = Check.class, name = "check"),
        @JsonSubTypes.Type(value = Drill.class, name = "drill"),
        @JsonSubTypes.Type(value = Branch.class, name = "branch")
    })
    public sealed interface Work {
        /** Its name in commands and messages. */
        default String word() {
            return switch (this) {
                case Check _ -> "check";
                case Drill _ -> "drill";
                case Branch _ -> "branch";
            };
        }
    }

    /** Checks the tables, indexes and page checksums of the instance's own server. */
    public record Check() implements Work {}

    /**
     * Restores to a new restore point, checks the copy and deletes it.
     *
     * @param oldest whether to start from the oldest backup that leads there, and not from the newest
     * @param repository 1 or 2
     */
    public record Drill(boolean oldest, int repository, List<DrillSpec.Assertion> assertions) implements Work {
        public Drill {
            assertions = List.copyOf(assertions);
        }
    }

    /**
     * Keeps a restored copy running.
     *
     * @param restoration absent for the present, which is a new restore point
     * @param ttl counted from when it accepts connections
     * @param port absent for any free one
     */
    @JsonInclude(JsonInclude.Include.NON_ABSENT)
    public record Branch(Optional<RestoreSpec> restoration, Duration ttl, Optional<Integer> port) implements Work {}
}
