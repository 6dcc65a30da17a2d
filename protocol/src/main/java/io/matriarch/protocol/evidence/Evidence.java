package io.matriarch.protocol.evidence;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.SystemIdentifier;
import io.matriarch.protocol.id.Timeline;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** One fact on which a decision rests, and when it was seen. "Unreachable" is such a fact; "down" never is. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "fact")
@JsonSubTypes({
    @JsonSubTypes.Type(value = Evidence.PostgresStopped.class, name = "postgres-stopped"),
    @JsonSubTypes.Type(value = Evidence.PostgresUnhealthy.class, name = "postgres-unhealthy"),
    @JsonSubTypes.Type(value = Evidence.AgentUnreachable.class, name = "agent-unreachable"),
    @JsonSubTypes.Type(value = Evidence.LeaderKeyAbsent.class, name = "leader-key-absent"),
    @JsonSubTypes.Type(value = Evidence.LeaderKeyHeld.class, name = "leader-key-held"),
    @JsonSubTypes.Type(value = Evidence.LeaderKeyUnknown.class, name = "leader-key-unknown"),
    @JsonSubTypes.Type(value = Evidence.StandbyReceives.class, name = "standby-receives"),
    @JsonSubTypes.Type(value = Evidence.StandbyCutOff.class, name = "standby-cut-off"),
    @JsonSubTypes.Type(value = Evidence.StandbyUnheard.class, name = "standby-unheard"),
    @JsonSubTypes.Type(value = Evidence.Weighed.class, name = "weighed"),
    @JsonSubTypes.Type(value = Evidence.Pledged.class, name = "pledged"),
    @JsonSubTypes.Type(value = Evidence.FencedOverSsh.class, name = "fenced-over-ssh"),
    @JsonSubTypes.Type(value = Evidence.OrderedByOperator.class, name = "ordered-by-operator"),
    @JsonSubTypes.Type(value = Evidence.EpochRecorded.class, name = "epoch-recorded"),
    @JsonSubTypes.Type(value = Evidence.InstanceFound.class, name = "instance-found"),
    @JsonSubTypes.Type(value = Evidence.ConfigurationFound.class, name = "configuration-found"),
    @JsonSubTypes.Type(value = Evidence.InventoryApplied.class, name = "inventory-applied")
})
public sealed interface Evidence {

    Instant seenAt();

    /** The fact as a message. */
    String sentence();

    /** The observation itself, without its weight. */
    default Evidence fact() {
        return this;
    }

    /**
     * The agent has seen PostgreSQL exit; {@code endOfWal} is the end of the last valid record on its disk, if found.
     */
    record PostgresStopped(InstanceId instance, Optional<Lsn> endOfWal, Instant seenAt) implements Evidence {
        @Override
        public String sentence() {
            return "the agent of %s reports PostgreSQL stopped, its WAL ends at %s"
                    .formatted(instance, endOfWal.map(Lsn::toString).orElse("an unknown position"));
        }
    }

    /** The agent answers, but PostgreSQL is not a healthy primary. */
    record PostgresUnhealthy(InstanceId instance, String what, Instant seenAt) implements Evidence {
        @Override
        public String sentence() {
            return "the agent of %s reports: %s".formatted(instance, what);
        }
    }

    /** The agent is unreachable. That is no evidence that PostgreSQL is down. */
    record AgentUnreachable(InstanceId instance, Duration silence, Instant seenAt) implements Evidence {
        @Override
        public String sentence() {
            return "no report from the agent of %s for %d ms".formatted(instance, silence.toMillis());
        }
    }

    /** The leader key is free: its lease has expired or was released. */
    record LeaderKeyAbsent(long revision, Instant seenAt) implements Evidence {
        @Override
        public String sentence() {
            return "etcd has no leader key at revision %d: the lease has expired or was released".formatted(revision);
        }
    }

    /** The holder of the leader key, according to etcd. */
    record LeaderKeyHeld(String holder, long revision, Instant seenAt) implements Evidence {
        @Override
        public String sentence() {
            return "the leader key is held by %s at etcd revision %d".formatted(holder, revision);
        }
    }

    /** etcd does not answer. */
    record LeaderKeyUnknown(Duration silence, Instant seenAt) implements Evidence {
        @Override
        public String sentence() {
            return "etcd has been unreachable for %d ms, so the holder of the leader key is unknown"
                    .formatted(silence.toMillis());
        }
    }

    /** A standby still receives WAL, so the primary is alive even if the orchestrator cannot reach it. */
    record StandbyReceives(InstanceId standby, Lsn received, Instant seenAt) implements Evidence {
        @Override
        public String sentence() {
            return "%s still streams from the leader, received up to %s".formatted(standby, received);
        }
    }

    /** A standby has lost its stream from the primary. */
    record StandbyCutOff(InstanceId standby, Lsn received, Instant seenAt) implements Evidence {
        @Override
        public String sentence() {
            return "%s no longer receives WAL from the leader, received up to %s".formatted(standby, received);
        }
    }

    /** A standby has flushed the WAL that the primary waits for, but its acknowledgements do not arrive. */
    record StandbyUnheard(InstanceId standby, Lsn received, Instant seenAt) implements Evidence {
        @Override
        public String sentence() {
            return "%s has received WAL up to %s, but its acknowledgements do not reach the primary"
                    .formatted(standby, received);
        }
    }

    /**
     * One observation of a suspected primary in quorum mode, with its weight in the failure score.
     *
     * @param weight positive if it indicates a failure, negative if it indicates health, and 0 if neither
     */
    record Weighed(Evidence what, int weight) implements Evidence {
        @Override
        public Instant seenAt() {
            return what.seenAt();
        }

        @Override
        public String sentence() {
            return "%s (weight %d)".formatted(what.sentence(), weight);
        }

        @Override
        public Evidence fact() {
            return what.fact();
        }
    }

    /**
     * A standby has detached: it keeps the WAL that it has received, and acknowledges nothing to a primary of a lower
     * epoch.
     */
    record Pledged(InstanceId standby, Epoch epoch, Lsn received, Instant seenAt) implements Evidence {
        @Override
        public String sentence() {
            return "%s has persisted epoch %s and detached from the old primary, received up to %s"
                    .formatted(standby, epoch, received);
        }
    }

    /** The supervisor logged in, killed PostgreSQL with all its processes and saw none left. */
    record FencedOverSsh(InstanceId instance, Instant seenAt) implements Evidence {
        @Override
        public String sentence() {
            return "PostgreSQL on %s was killed over SSH and all of its processes have exited".formatted(instance);
        }
    }

    /** The last epoch in etcd and who acquired it, beside the highest that the journal knew. */
    record EpochRecorded(Epoch epoch, Optional<String> acquiredBy, Epoch inJournal, Instant seenAt)
            implements Evidence {
        @Override
        public String sentence() {
            return "etcd records epoch %s%s; the journal ends at epoch %s"
                    .formatted(
                            epoch, acquiredBy.map(", acquired by %s"::formatted).orElse(""), inJournal);
        }
    }

    /**
     * An agent's report at an adoption.
     *
     * @param postgres state and role of its server, such as {@code running as primary}
     */
    record InstanceFound(
            InstanceId instance,
            Epoch accepted,
            String postgres,
            Optional<SystemIdentifier> system,
            Optional<Timeline> timeline,
            Optional<Lsn> position,
            Instant seenAt)
            implements Evidence {
        @Override
        public String sentence() {
            return "the agent of %s has accepted epoch %s; PostgreSQL is %s%s%s%s"
                    .formatted(
                            instance,
                            accepted,
                            postgres,
                            system.map(", system identifier %s"::formatted).orElse(""),
                            timeline.map(", timeline %s"::formatted).orElse(""),
                            position.map(", WAL up to %s"::formatted).orElse(""));
        }
    }

    /** A host has an agent configuration that this journal has not issued. */
    record ConfigurationFound(InstanceId instance, Instant issuedAt, List<String> differences, Instant seenAt)
            implements Evidence {

        public ConfigurationFound {
            differences = List.copyOf(differences);
        }

        @Override
        public String sentence() {
            return "the host of %s has a configuration of %s that this journal has not issued%s"
                    .formatted(instance, issuedAt, differences.isEmpty() ? "" : ": " + String.join("; ", differences));
        }
    }

    /** An operator has applied an inventory to this orchestrator. */
    record InventoryApplied(Instant seenAt) implements Evidence {
        @Override
        public String sentence() {
            return "an operator applied the inventory at " + seenAt;
        }
    }

    /** An operator has asked for it. */
    record OrderedByOperator(boolean forced, Instant seenAt) implements Evidence {
        @Override
        public String sentence() {
            return forced ? "forced by an operator" : "requested by an operator";
        }
    }
}
