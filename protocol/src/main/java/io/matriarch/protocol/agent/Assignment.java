package io.matriarch.protocol.agent;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.id.SystemIdentifier;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.leadership.SharedWal;
import io.matriarch.protocol.leadership.StandbySet;
import io.matriarch.protocol.postgres.UpstreamSpec;
import io.matriarch.protocol.site.SiteRecord;
import io.matriarch.protocol.state.DeadlineWaiver;
import io.matriarch.protocol.value.Withers;
import io.matriarch.protocol.wal.RecordedHistory;
import java.util.Optional;

/**
 * The role that an instance is to have. It is a goal, not a step: the agent reaches it from any state, and maintains
 * it. An assignment of a lower epoch than the agent has accepted is refused.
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
     * Be the primary: acquire the leader key for this epoch, then promote or start.
     *
     * @param mayInitialize whether initdb is allowed when there is no data directory: at bootstrap only
     * @param system the cluster's system identifier, once known; another data directory is refused
     * @param notBefore the position on which the decision relied; replay has to reach it before the promotion
     * @param quorum the synchronous standbys; absent in async mode
     * @param restored the restore whose data first replace the data directory
     * @param upstream the server to follow as the leader of a standby cluster, which holds the key and accepts no
     *     writes
     * @param timeline the least timeline number that a promotion may take; absent where any will do
     * @param history its recorded timeline, so that an older copy of the data directory is not started, and the WAL
     *     that decisions have given up
     * @param site the direction of its pair, which the configuration may bring only later
     * @param standbyEpoch the epoch of a standby leader that it replaces. It then takes the key from that leader, and
     *     from no later one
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

        /** Be the primary of an ordinary cluster, with the present data. */
        public Lead(
                Epoch epoch,
                boolean mayInitialize,
                Optional<SystemIdentifier> system,
                Optional<Lsn> notBefore,
                Optional<Quorum> quorum) {
            this(
                    epoch,
                    mayInitialize,
                    system,
                    notBefore,
                    quorum,
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty());
        }
    }

    /**
     * The primary's synchronous standbys in quorum mode.
     *
     * @param standbys the set to reach; the agent chooses the steps
     * @param revokedAt the revision of the old primary's standby record against which the detached standbys were
     *     counted. While the record has that revision, the key may be taken from the old primary. Absent if that has
     *     released the key, or its lease has to expire
     * @param held the previous epoch, if a quorum of {@code standbys} has all its acknowledged writes; the new primary
     *     then need not keep the former sets in force
     * @param inPause true if the set is maintained although the agent keeps its hands off; absent otherwise
     */
    record Quorum(
            StandbySet standbys,
            Optional<Long> revokedAt,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Epoch> held,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Boolean> inPause) {

        /** For a new primary that may have the only copy of some acknowledged writes. */
        public Quorum(StandbySet standbys, Optional<Long> revokedAt) {
            this(standbys, revokedAt, Optional.empty(), Optional.empty());
        }
    }

    /**
     * Be a standby of {@code leader}: first stop being primary and release the lease, then clone, rewind or stream.
     *
     * @param quorum whether the primary has synchronous standbys; the standby's name then carries the epoch
     * @param leaderReady whether the leader accepts connections on its new timeline: nothing is cloned or rewound
     *     before
     * @param relay the standby to stream from instead, in cascading replication
     * @param source the standby to clone from instead, if a clone is needed
     * @param shared the WAL that the new primary is known to have from its predecessor
     * @param handover whether this is a switchover from a healthy primary, for whose end clients wait
     * @param unlessBack whether the old primary is being replaced because it seemed lost. If it accepts writes again,
     *     it reports first, because the candidate would lack those writes
     * @param counted whether the primary had synchronous standbys earlier in this epoch; never sent, the agent records
     *     it itself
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

        /** Follow a primary that has no synchronous standbys. */
        public Follow(
                Epoch epoch,
                InstanceId leader,
                NodeAddress leaderAddress,
                int leaderPort,
                boolean leaderReady,
                Optional<SystemIdentifier> system) {
            this(
                    epoch,
                    leader,
                    leaderAddress,
                    leaderPort,
                    leaderReady,
                    system,
                    false,
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty());
        }

        /**
         * This assignment for an agent whose previous one was {@code earlier}. A name that carries the epoch is kept
         * until the epoch ends: only the primary knows when it has stopped waiting for that name, and until then
         * another name would block its commits.
         */
        public Follow after(Assignment earlier) {
            var wasCounted = earlier instanceof Follow last && last.nameEpoch().equals(Optional.of(epoch));
            return wasCounted && !quorum ? with(Optional.of(true), relay, source, shared, handover, unlessBack) : this;
        }

        /** The epoch that its name carries ({@code StandbyName}); empty where it streams under its plain one. */
        public Optional<Epoch> nameEpoch() {
            return quorum || counted.orElse(false) ? Optional.of(epoch) : Optional.empty();
        }

        /** The same in a switchover. */
        public Follow inSwitchover() {
            return with(counted, relay, source, shared, Optional.of(true), unlessBack);
        }

        /** The same for an old primary that seemed lost. */
        public Follow forSuspectedPrimary() {
            return with(counted, relay, source, shared, handover, Optional.of(true));
        }

        /** The same with the WAL that the new primary has from the old one. */
        public Follow withSharedWal(Optional<SharedWal> wal) {
            return with(counted, relay, source, wal, handover, unlessBack);
        }

        /** The same, streaming from that standby. */
        public Follow streamingFrom(Relay other) {
            return with(counted, Optional.of(other), source, shared, handover, unlessBack);
        }

        /** The same, streaming from the primary itself. */
        public Follow streamingFromPrimary() {
            return with(counted, Optional.empty(), source, shared, handover, unlessBack);
        }

        /** The same, cloning from that standby to spare the primary. */
        public Follow cloningFrom(Relay other) {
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

    /** A standby from which another streams or is cloned. */
    record Relay(InstanceId instance, NodeAddress address) {}

    /**
     * Persist the epoch, receive no more WAL from any primary, and wait for the next assignment. The received WAL
     * stays, and a stopped server stays stopped. Confirmed by {@code AgentReport.pledged}.
     */
    record Detach(Epoch epoch) implements Assignment {}

    /** Keep PostgreSQL stopped and release the lease; the data stays. */
    record Rest(
            Epoch epoch,
            @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Hold> hold) implements Assignment {

        /** Of an instance that leaves: its sidecars stop too. */
        public Rest(Epoch epoch) {
            this(epoch, Optional.empty());
        }
    }

    /**
     * A stop during a major upgrade: the sidecars keep running, and the data directory may be replaced meanwhile.
     *
     * @param leader to whose pooler clients of the primary are sent
     * @param clientsWait whether the poolers hold their clients
     */
    record Hold(InstanceId leader, boolean clientsWait) {}
}
