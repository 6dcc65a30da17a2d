package io.matriarch.protocol.rollout;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.postgres.ServerVersion;
import java.util.List;
import java.util.Optional;

/**
 * What a rolling restart has set out to do.
 *
 * @param standbys those to restart, in order
 * @param primary present if the primary has to be restarted too
 * @param inPlace whether no standby is expected to take over from the primary first
 * @param version what all instances run at the end of a minor upgrade
 */
public record RestartPlan(
        RestartScope scope,
        List<InstanceId> standbys,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<InstanceId> primary,
        boolean inPlace,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<ServerVersion> version,
        List<String> warnings) {

    public RestartPlan {
        standbys = List.copyOf(standbys);
        warnings = List.copyOf(warnings);
    }

    public boolean includes(InstanceId instance) {
        return standbys.contains(instance) || primary.equals(Optional.of(instance));
    }

    /** Such as {@code minor upgrade to PostgreSQL 17.10}. */
    public String title() {
        return scope.words() + version.map(" to PostgreSQL %s"::formatted).orElse("");
    }
}
