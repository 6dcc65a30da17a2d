package io.matriarch.protocol.agent;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.matriarch.protocol.Withers;
import io.matriarch.protocol.cluster.SharedWal;
import io.matriarch.protocol.cluster.StandbySet;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.id.SystemIdentifier;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.internal.RecordedHistory;
import io.matriarch.protocol.internal.site.SiteRecord;
import io.matriarch.protocol.internal.sync.DeadlineWaiver;
import io.matriarch.protocol.spec.UpstreamSpec;
import java.util.Optional;

/**
 * What an instance shall be. A goal, not a step: the agent finds its own way there from whatever it is, and stays there.
 * One of a lower epoch than the agent has accepted is refused.
 */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "goal")
@JsonSubTypes({
    @JsonSubTypes.Type(value = Assignment.Lead.class, name = "lead"),
    @JsonSubTypes.Type(value = Assignment.Follow.class, name = "follow"),
    @JsonSubTypes.Type(value = Assignment.Detach.class, name = "detach"),
    @JsonSubTypes.Type(value = Assignment.Rest.class, name = "rest")
})
public sealed interface Assignment {

    Epoch epoch();

    /**
     * Be the primary: take the leader key for this epoch, then promote or start.
     *
     * @param mayInitialize whether initdb is allowed when there is no data directory: at bootstrap only
     * @param system the cluster's system identifier, once known; another data directory is refused
     * @param notBefore the position on which the decision relied; replay has to reach it before the promotion
     * @param quorum whose acknowledgements each write needs; absent in durability mode async
     * @param restored the restore whose data it has to lead with: that takes the place of what is there first
     * @param upstream whom to follow as the leader of a standby cluster: then hold the key, and accept no writes at all
     * @param timeline the least timeline number that a promotion may take; absent where any will do
     * @param history what it had as primary before, so that an older copy of the data directory is not started; and what was given up
     * @param site the direction of its pair, which the configuration may bring only later
     * @param standbyEpoch the epoch of a standby leader that it replaces. It then takes the key from that leader, and from no later one
     * @param waiver why it may run without a write deadline; a decider of 0.4.0 or earlier sends none
     */
    @Withers
    record Lead(
            Epoch epoch,
            boolean mayInitialize,
            Optional<SystemIdentifier> system,
            Optional<Lsn> notBefore,
            Optional<Quorum> quorum,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<OperationId> restored,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<UpstreamSpec> upstream,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Timeline> timeline,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<RecordedHistory> history,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<SiteRecord> site,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Epoch> standbyEpoch,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<DeadlineWaiver> waiver)
            implements Assignment, AssignmentLeadBuilder.With {

        /** Without a recorded history. */
        public Lead(
                Epoch epoch,
                boolean mayInitialize,
                Optional<SystemIdentifier> system,
                Optional<Lsn> notBefore,
                Optional<Quorum> quorum,
                Optional<OperationId> restored,
                Optional<UpstreamSpec> upstream,
                Optional<Timeline> timeline) {
            this(epoch, mayInitialize, system, notBefore, quorum, restored, upstream, timeline, Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());
        }

        /** One whose promotion takes the next timeline number that its server knows to be free. */
        public Lead(
                Epoch epoch,
                boolean mayInitialize,
                Optional<SystemIdentifier> system,
                Optional<Lsn> notBefore,
                Optional<Quorum> quorum,
                Optional<OperationId> restored,
                Optional<UpstreamSpec> upstream) {
            this(epoch, mayInitialize, system, notBefore, quorum, restored, upstream, Optional.empty());
        }

        /** Lead a cluster that is nobody's standby, with the data that is there. */
        public Lead(
                Epoch epoch,
                boolean mayInitialize,
                Optional<SystemIdentifier> system,
                Optional<Lsn> notBefore,
                Optional<Quorum> quorum) {
            this(epoch, mayInitialize, system, notBefore, quorum, Optional.empty(), Optional.empty());
        }
    }

    /**
     * How to lead in quorum mode.
     *
     * @param standbys by which set writes are to be acknowledged; the way there is the agent's
     * @param revokedAt the revision of etcd's store at which the record of the old leader's standbys was written that the pledges
     *     were counted against: while it still is that one, the key may be taken although the old leader holds it. Absent when the
     *     old leader has given it back, or its lease has to run out
     * @param held the last epoch, where enough of {@code standbys} have all that was acknowledged in it: then the new leader owes nothing
     * @param inPause true if the set is maintained although the agent keeps its hands off; absent otherwise
     */
    record Quorum(
            StandbySet standbys,
            Optional<Long> revokedAt,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Epoch> held,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Boolean> inPause) {

        /** Perhaps nobody but the new leader has what the last one acknowledged. */
        public Quorum(StandbySet standbys, Optional<Long> revokedAt) {
            this(standbys, revokedAt, Optional.empty(), Optional.empty());
        }
    }

    /**
     * Be a standby of {@code leader}: stop being primary first, give the lease back, then clone, rewind or stream.
     *
     * @param quorum whether the leader counts acknowledgements: then the standby streams under a name that carries the epoch
     * @param leaderReady whether the leader accepts connections on its new timeline: nothing is cloned or rewound before
     * @param relay a standby of the leader to stream from instead
     * @param source a standby of the leader to copy instead, where a copy is needed
     * @param shared what WAL the leader has from the one before, where that is certain
     * @param handover whether a leader that is well gives way for that, and clients wait for its end
     * @param unlessBack whether the last leader is replaced because it was thought lost: then it is heard first, should it accept writes again.
     *     Whoever was chosen would lack them
     * @param counted whether the leader has counted acknowledgements earlier in this epoch; said by nobody, the agent keeps it in mind
     * @param history what a rewind or clone may discard; without it, no commit
     * @param succeeds whether this standby is to take over once {@code leader} has stopped in a switchover
     */
    @Withers
    record Follow(
            Epoch epoch,
            InstanceId leader,
            NodeAddress leaderAddress,
            int leaderPort,
            boolean leaderReady,
            Optional<SystemIdentifier> system,
            boolean quorum,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Relay> relay,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Relay> source,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<SharedWal> shared,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Boolean> handover,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Boolean> unlessBack,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Boolean> counted,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<RecordedHistory> history,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Boolean> succeeds)
            implements Assignment, AssignmentFollowBuilder.With {

        /** Follow a leader that waits for nobody. */
        public Follow(
                Epoch epoch,
                InstanceId leader,
                NodeAddress leaderAddress,
                int leaderPort,
                boolean leaderReady,
                Optional<SystemIdentifier> system) {
            this(epoch, leader, leaderAddress, leaderPort, leaderReady, system, false);
        }

        /** Follow a leader by streaming from it. */
        public Follow(
                Epoch epoch,
                InstanceId leader,
                NodeAddress leaderAddress,
                int leaderPort,
                boolean leaderReady,
                Optional<SystemIdentifier> system,
                boolean quorum) {
            this(epoch, leader, leaderAddress, leaderPort, leaderReady, system, quorum, Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());
        }

        /**
         * The same for who was told {@code earlier} before. A name that carries the epoch is kept as long as that lasts: only the leader knows when it
         * has ceased to count by it, and until then its writes would wait for who streams under another.
         */
        public Follow after(Assignment earlier) {
            var wasCounted = earlier instanceof Follow last && last.nameEpoch().equals(Optional.of(epoch));
            return wasCounted && !quorum ? with(Optional.of(true), relay, source, shared, handover, unlessBack) : this;
        }

        /** The epoch that its name carries ({@link StandbyName}); empty where it streams under its plain one. */
        public Optional<Epoch> nameEpoch() {
            return quorum || counted.orElse(false) ? Optional.of(epoch) : Optional.empty();
        }

        /** The same, where a leader gives way to that one. */
        public Follow atHandover() {
            return with(counted, relay, source, shared, Optional.of(true), unlessBack);
        }

        /** The same to the last leader, which was thought lost. */
        public Follow asThoughtLost() {
            return with(counted, relay, source, shared, handover, Optional.of(true));
        }

        /** The same of a leader that has so much of the old one's WAL. */
        public Follow having(Optional<SharedWal> wal) {
            return with(counted, relay, source, wal, handover, unlessBack);
        }

        /** The same by way of a standby. */
        public Follow by(Relay other) {
            return with(counted, Optional.of(other), source, shared, handover, unlessBack);
        }

        /** The same from the leader itself. */
        public Follow directly() {
            return with(counted, Optional.empty(), source, shared, handover, unlessBack);
        }

        /** The same, and spare the leader a copy. */
        public Follow copying(Relay other) {
            return with(counted, relay, Optional.of(other), shared, handover, unlessBack);
        }

        private Follow with(
                Optional<Boolean> named,
                Optional<Relay> via,
                Optional<Relay> from,
                Optional<SharedWal> wal,
                Optional<Boolean> gentle,
                Optional<Boolean> late) {
            return with().relay(via)
                    .source(from)
                    .shared(wal)
                    .handover(gentle)
                    .unlessBack(late)
                    .counted(named)
                    .build();
        }

        /** The same for the successor in a switchover. */
        public Follow asSuccessor() {
            return withSucceeds(Optional.of(true));
        }
    }

    /** A standby that passes on what it receives. */
    record Relay(InstanceId instance, NodeAddress address) {}

    /**
     * Pledge: take nothing more from any primary, and wait for word. Whatever was received stays, and a server that was stopped stays
     * so. It is answered by {@link AgentReport#pledged}.
     */
    record Detach(Epoch epoch) implements Assignment {}

    /** Have PostgreSQL stopped and the lease given back; the data stays. */
    record Rest(
            Epoch epoch,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Hold> hold) implements Assignment {

        /** Of an instance that leaves: its sidecars stop too. */
        public Rest(Epoch epoch) {
            this(epoch, Optional.empty());
        }
    }

    /**
     * A rest during a major upgrade: the sidecars run on, and the data directory may be replaced meanwhile.
     *
     * @param leader to whose pooler clients of the primary are sent
     * @param clientsWait whether the poolers hold their clients
     */
    record Hold(InstanceId leader, boolean clientsWait) {}
}
