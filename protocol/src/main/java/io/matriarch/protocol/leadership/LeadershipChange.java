package io.matriarch.protocol.leadership;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.matriarch.protocol.backup.RestoreSpec;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.postgres.UpstreamSpec;
import java.time.Instant;
import java.util.Optional;

/** A change of primary in progress. There is at most one at a time. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "kind")
@JsonSubTypes({
    @JsonSubTypes.Type(value = LeadershipChange.Bootstrap.class, name = "bootstrap"),
    @JsonSubTypes.Type(value = LeadershipChange.Revocation.class, name = "revocation"),
    @JsonSubTypes.Type(value = LeadershipChange.Failover.class, name = "failover"),
    @JsonSubTypes.Type(value = LeadershipChange.Switchover.class, name = "switchover")
})
public sealed interface LeadershipChange {

    OperationId operation();

    /** The epoch of the new primary. */
    Epoch epoch();

    /** The candidate; in a {@link QuorumFailover}, the old primary. */
    InstanceId subject();

    Instant startedAt();

    /** The time of its last progress. */
    default Instant lastStepAt() {
        return startedAt();
    }

    /** The position up to which the candidate is known to have the old primary's WAL. */
    @JsonIgnore
    default Optional<Lsn> inherited() {
        return Optional.empty();
    }

    /** The first primary is being created. */
    record Bootstrap(OperationId operation, Epoch epoch, InstanceId to, Instant startedAt) implements LeadershipChange {
        @Override
        public InstanceId subject() {
            return to;
        }
    }

    /**
     * The synchronous standbys are being detached from a suspected primary, so that it cannot acknowledge any commit.
     * It becomes a failover once enough of them have detached.
     *
     * @param standbys the old primary's standby record
     * @param recordedAt the revision of etcd's store at which that was recorded
     * @param failedAt when {@code from} was last known to be healthy
     * @param suspectedAt when the suspicion began
     * @param candidate the standby that an operator has named; it is promoted unless another has more WAL
     */
    record Revocation(
            OperationId operation,
            Epoch epoch,
            InstanceId from,
            StandbyRecord standbys,
            long recordedAt,
            Instant failedAt,
            Instant suspectedAt,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<InstanceId> candidate,
            Instant startedAt)
            implements LeadershipChange {
        @Override
        public InstanceId subject() {
            return from;
        }
    }

    /**
     * A failed primary is being replaced.
     *
     * @param from the old primary, if there was one
     * @param failedAt when {@code from} was last known to be healthy
     * @param suspectedAt when the suspicion began
     * @param revokedAt the revision of the standby record against which the detached standbys were counted; absent if
     *     none were detached
     * @param restored the target to which this operation has restored data on {@code to}, which first puts them in
     *     place
     * @param shared the WAL that {@code to} is known to have from {@code from}
     * @param received the position that {@code to} had reported when it was chosen
     * @param affirmedAt the last known revision of etcd's store at which {@code from} confirmed that it is the primary
     * @param upstream set where this promotes a standby cluster: the server that it has followed
     */
    record Failover(
            OperationId operation,
            Epoch epoch,
            Optional<InstanceId> from,
            InstanceId to,
            Instant failedAt,
            Instant suspectedAt,
            Instant startedAt,
            Optional<Long> revokedAt,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<RestoreSpec> restored,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<SharedWal> shared,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Lsn> received,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Long> affirmedAt,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<UpstreamSpec> upstream)
            implements LeadershipChange {
        /** One that promotes no standby cluster. */
        public Failover(
                OperationId operation,
                Epoch epoch,
                Optional<InstanceId> from,
                InstanceId to,
                Instant failedAt,
                Instant suspectedAt,
                Instant startedAt,
                Optional<Long> revokedAt,
                Optional<RestoreSpec> restored,
                Optional<SharedWal> shared,
                Optional<Lsn> received,
                Optional<Long> affirmedAt) {
            this(
                    operation,
                    epoch,
                    from,
                    to,
                    failedAt,
                    suspectedAt,
                    startedAt,
                    revokedAt,
                    restored,
                    shared,
                    received,
                    affirmedAt,
                    Optional.empty());
        }

        @Override
        public Optional<Lsn> inherited() {
            return received;
        }

        @Override
        public InstanceId subject() {
            return to;
        }
    }

    /**
     * A planned change away from a healthy primary.
     *
     * @param preparedAt when {@code from} finished its checkpoint; until then it serves as usual
     * @param stoppedAt the end of WAL of {@code from} once it has stopped; absent until then
     */
    record Switchover(
            OperationId operation,
            Epoch epoch,
            InstanceId from,
            InstanceId to,
            Instant startedAt,
            Optional<Instant> preparedAt,
            Optional<StoppedAt> stoppedAt)
            implements LeadershipChange {

        /** One that has only been ordered. */
        public static Switchover begun(
                OperationId operation, Epoch epoch, InstanceId from, InstanceId to, Instant startedAt) {
            return new Switchover(operation, epoch, from, to, startedAt, Optional.empty(), Optional.empty());
        }

        @Override
        public Instant lastStepAt() {
            return stoppedAt.map(StoppedAt::at).or(() -> preparedAt).orElse(startedAt);
        }

        public Switchover prepared(Instant now) {
            return new Switchover(operation, epoch, from, to, startedAt, Optional.of(now), stoppedAt);
        }

        public Switchover stopped(StoppedAt where) {
            return new Switchover(operation, epoch, from, to, startedAt, preparedAt, Optional.of(where));
        }

        @Override
        public Optional<Lsn> inherited() {
            return stoppedAt.map(StoppedAt::endOfWal);
        }

        /** Whether the old primary still serves as usual, so that an abort would not affect it. */
        @JsonIgnore
        public boolean isBeingPrepared() {
            return preparedAt.isEmpty() && stoppedAt.isEmpty();
        }

        @Override
        public InstanceId subject() {
            return to;
        }
    }

    /** Where and when the old primary of a switchover stopped. */
    record StoppedAt(Lsn endOfWal, Instant at) {}
}
