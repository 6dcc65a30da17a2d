package io.matriarch.protocol.logical;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** What an operator asks about an import. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "action")
@JsonSubTypes({
    @JsonSubTypes.Type(value = ImportRequest.Start.class, name = "start"),
    @JsonSubTypes.Type(value = ImportRequest.Verify.class, name = "verify"),
    @JsonSubTypes.Type(value = ImportRequest.Switch.class, name = "switch"),
    @JsonSubTypes.Type(value = ImportRequest.Finish.class, name = "finish"),
    @JsonSubTypes.Type(value = ImportRequest.Abort.class, name = "abort")
})
public sealed interface ImportRequest {

    /** May be absent while only one is imported. */
    Optional<String> database();

    record Start(ImportPlan plan) implements ImportRequest {
        @Override
        public Optional<String> database() {
            return Optional.of(plan.source().database());
        }
    }

    record Verify(Optional<String> database) implements ImportRequest {}

    record Switch(Optional<String> database, List<String> ignoredRoles, Duration maxPause) implements ImportRequest {
        public Switch {
            ignoredRoles = List.copyOf(ignoredRoles);
        }
    }

    record Finish(Optional<String> database) implements ImportRequest {}

    record Abort(Optional<String> database) implements ImportRequest {}
}
