package io.matriarch.protocol.cluster;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.spec.Restoration;
import io.matriarch.protocol.spec.UpstreamSpec;
import java.time.Instant;
import java.util.Optional;

/** A change of leader that was begun and has not ended. At most one at a time. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "kind")
@JsonSubTypes({
    @JsonSubTypes.Type(value = LeadershipChange.Bootstrap.class, name = "bootstrap"),
    @JsonSubTypes.Type(value = LeadershipChange.Revocation.class, name = "revocation"),
    @JsonSubTypes.Type(value = LeadershipChange.Failover.class, name = "failover"),
    @JsonSubTypes.Type(value = LeadershipChange.Switchover.class, name = "switchover")
})
public sealed interface LeadershipChange {

    OperationId operation();

    /** The epoch that the new leader takes. */
    Epoch epoch();

    /** Whom it is about: who shall lead; of a revocation, from whom leadership is taken. */
    InstanceId subject();

    Instant startedAt();

    /** When it last came a step further. */
    default Instant lastStepAt() {
        return startedAt();
    }

    /** What WAL who shall lead has from who led, at least, as far as that is known. */
    @JsonIgnore
    default Optional<Lsn> inherited() {
        return Optional.empty();
    }

    /** The first leader is being made from nothing. */
    record Bootstrap(OperationId operation, Epoch epoch, InstanceId to, Instant startedAt) implements LeadershipChange {
        @Override
        public InstanceId subject() {
            return to;
        }
    }

    /**
     * The standbys of a leader that is suspected are taken away from it, so that it can acknowledge nothing any more, whatever it
     * believes. Becomes a failover once enough of them have pledged.
     *
     * @param standbys whose acknowledgements it may count
     * @param recordedAt the revision of etcd's store at which that was recorded
     * @param failedAt the last moment at which {@code from} was known to be well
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
     * A failed leader is being replaced.
     *
     * @param from who led before; absent when nobody did
     * @param failedAt the last moment at which {@code from} was known to be well
     * @param suspectedAt when the suspicion began
     * @param revokedAt the revision at which the record was written that the pledges were counted against; absent when there was
     *     no revocation
     * @param restored what the data of {@code to} was restored to under this operation; it takes that first
     * @param shared what WAL {@code to} has from {@code from}, where that is certain
     * @param received what it had said that it has, when it was chosen
     * @param affirmedAt the revision of etcd's store at which {@code from} had last said that it leads on, by what was known then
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
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Restoration> restored,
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
                Optional<Restoration> restored,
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
     * A healthy leader hands over.
     *
     * @param preparedAt when {@code from} had written a checkpoint; until then it leads as ever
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

        /** The order has been given, and nothing else. */
        public static Switchover begun(
                OperationId operation, Epoch epoch, InstanceId from, InstanceId to, Instant startedAt) {
            return new Switchover(operation, epoch, from, to, startedAt, Optional.empty(), Optional.empty());
        }

        @Override
        public Instant lastStepAt() {
            return stoppedAt.map(StoppedAt::at).or(() -> preparedAt).orElse(startedAt);
        }

        Switchover prepared(Instant now) {
            return new Switchover(operation, epoch, from, to, startedAt, Optional.of(now), stoppedAt);
        }

        Switchover stopped(StoppedAt where) {
            return new Switchover(operation, epoch, from, to, startedAt, preparedAt, Optional.of(where));
        }

        @Override
        public Optional<Lsn> inherited() {
            return stoppedAt.map(StoppedAt::endOfWal);
        }

        /** Whether the old leader still leads as if nothing was, and may be spared all of it. */
        @JsonIgnore
        public boolean isBeingPrepared() {
            return preparedAt.isEmpty() && stoppedAt.isEmpty();
        }

        @Override
        public InstanceId subject() {
            return to;
        }
    }

    /** Where and when the old leader of a switchover stopped. */
    record StoppedAt(Lsn endOfWal, Instant at) {}
}
