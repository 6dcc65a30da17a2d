package io.matriarch.protocol.rollout;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.postgres.ServerVersion;
import java.util.Optional;

/** An operation that can be previewed and scheduled. Stored in the journal. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "kind")
@JsonSubTypes({
    @JsonSubTypes.Type(value = Maintenance.Switchover.class, name = "switchover"),
    @JsonSubTypes.Type(value = Maintenance.Restart.class, name = "restart"),
    @JsonSubTypes.Type(value = Maintenance.RollingRestart.class, name = "rolling-restart"),
    @JsonSubTypes.Type(value = Maintenance.Reload.class, name = "reload")
})
public sealed interface Maintenance {

    /** The command's name, as {@code matriarch} or {@code patronictl} has it. */
    default String word() {
        return switch (this) {
            case Switchover _ -> "switchover";
            case Restart _ -> "restart";
            case RollingRestart rolling -> rolling.scope() == RestartScope.OUTDATED ? "upgrade" : "restart";
            case Reload _ -> "reload";
        };
    }

    /** Such as {@code switchover from pg-test-1 to pg-test-2}. */
    default String words() {
        return switch (this) {
            case Switchover(var from, var to) ->
                "switchover" + from.map(" from %s"::formatted).orElse("")
                        + to.map(" to %s"::formatted).orElse("");
            case Restart(var instance, var pending, var below, var primary) ->
                "restart of " + instance
                        + (pending ? " if a restart is pending" : "")
                        + below.map(" if its version is below %s"::formatted).orElse("")
                        + primary.map(is -> is ? " if it is the primary" : " if it is a standby")
                                .orElse("");
            case RollingRestart(var scope) -> scope.words();
            case Reload(var instance) -> "reload of " + instance;
        };
    }

    /**
     * @param from only while that instance is the primary
     * @param to the best candidate if absent
     */
    @JsonInclude(JsonInclude.Include.NON_ABSENT)
    record Switchover(Optional<InstanceId> from, Optional<InstanceId> to) implements Maintenance {}

    /**
     * A restart of one instance, if all conditions hold.
     *
     * @param pending only if a parameter change waits for it
     * @param below only if it runs an earlier version
     * @param primary only if it is the primary, or only if it is not
     */
    @JsonInclude(JsonInclude.Include.NON_ABSENT)
    record Restart(InstanceId instance, boolean pending, Optional<ServerVersion> below, Optional<Boolean> primary)
            implements Maintenance {

        /** Whatever its version and role. */
        public static Restart of(InstanceId instance, boolean pending) {
            return new Restart(instance, pending, Optional.empty(), Optional.empty());
        }
    }

    /** Standbys first, one at a time, then the primary after a switchover. */
    record RollingRestart(RestartScope scope) implements Maintenance {}

    /** The agent writes the configuration files again, and PostgreSQL reads them. Cannot be scheduled. */
    record Reload(InstanceId instance) implements Maintenance {}
}
