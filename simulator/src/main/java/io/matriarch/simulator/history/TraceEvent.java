package io.matriarch.simulator.history;

import io.matriarch.agent.state.PersistedState;
import io.matriarch.agent.state.ServerWork;
import io.matriarch.agent.state.WorkResult;
import io.matriarch.orchestrator.node.NodeConnector.FenceOutcome;
import io.matriarch.protocol.agent.LoggedDecision;
import io.matriarch.protocol.agent.ToAgent;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.leadership.LeadershipChange;
import io.matriarch.protocol.leadership.StandbyRecord;
import io.matriarch.protocol.report.AgentReport;
import io.matriarch.protocol.report.FailsafeRequest;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.fault.PlannedFault;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * One event of a trial, as an observer of the whole simulation sees it. The simple names of the records appear in
 * traces.
 */
public sealed interface TraceEvent {

    /** Takes the place of an orchestrator's name when an agent holds the decider key. */
    String AGENTS = "agents";

    // Clients

    /**
     * A client was told that its write is committed.
     *
     * @param write its number, counted up over all clients
     * @param end where the WAL of its commit ends
     * @param sentNanos when the client sent it
     * @param local whether the client runs on the host of {@code by}: such a write can be lost, and ends no outage
     */
    record WriteAcknowledged(long write, InstanceId by, Timeline timeline, Lsn end, long sentNanos, boolean local)
            implements TraceEvent {

        /** To a client on the network. */
        public WriteAcknowledged(long write, InstanceId by, Timeline timeline, Lsn end, long sentNanos) {
            this(write, by, timeline, end, sentNanos, false);
        }
    }

    /** A write was refused or found no primary, so it is not committed. */
    record WriteFailed(long write, String why, long sentNanos) implements TraceEvent {}

    /** The connection broke or the client timed out; the write may be committed. */
    record WriteUnknown(long write, String why, long sentNanos) implements TraceEvent {}

    /** Clients send their writes to {@code leader} from here on; empty if they find no primary. */
    record Routed(Optional<InstanceId> leader) implements TraceEvent {}

    // PostgreSQL

    /**
     * The server can acknowledge writes.
     *
     * @param parent the timeline that {@code timeline} forked off at {@code forkedAt}; itself on the first
     */
    record BecameWritable(InstanceId instance, Timeline timeline, Timeline parent, Lsn forkedAt)
            implements TraceEvent {}

    /** The server can no longer acknowledge writes. */
    record CeasedToBeWritable(InstanceId instance, String why) implements TraceEvent {
        public static final String FROZEN = "frozen by the watchdog process";
    }

    /** PostgreSQL exited or was killed. */
    record ServerEnded(InstanceId instance, String why) implements TraceEvent {}

    /** A standby streams from {@code upstream}, under that {@code application_name}. */
    record StreamingBegan(InstanceId instance, InstanceId upstream, String name) implements TraceEvent {}

    record StreamingEnded(InstanceId instance, String why) implements TraceEvent {}

    /** A rewind removed WAL, or a crash lost WAL that was not flushed. */
    record WalDiscarded(InstanceId instance, Timeline timeline, Lsn from, Lsn to, boolean quarantined)
            implements TraceEvent {}

    /**
     * A standby requests WAL from {@code upstream} on a different timeline with the same number. PostgreSQL compares
     * only numbers, and would overwrite the standby's WAL.
     */
    record ForksMixed(InstanceId instance, InstanceId upstream, Timeline timeline) implements TraceEvent {}

    /** The data directory was replaced, created or deleted. With {@code keptOld} the previous one is kept beside it. */
    record DataReplaced(InstanceId instance, String how, boolean keptOld) implements TraceEvent {}

    /**
     * A disk has lost or damaged flushed WAL after {@code from}.
     *
     * @param traceless whether nothing on that host shows that there was more
     */
    record WalLost(InstanceId instance, Timeline timeline, Lsn from, Lsn to, boolean traceless) implements TraceEvent {}

    /** The old data directory that a replacement had kept was deleted. */
    record LeftoverDeleted(InstanceId instance, boolean replacementStreams) implements TraceEvent {}

    /** The replication slots that retain WAL on a primary after its agent has updated them. */
    record WalKept(InstanceId instance, List<String> slots) implements TraceEvent {}

    // Agents

    /** {@code accepted} is the epoch in which its agent acts, whether or not that is on disk. */
    record WorkBegun(InstanceId instance, ServerWork work, Epoch accepted) implements TraceEvent {}

    record WorkEnded(InstanceId instance, ServerWork work, WorkResult result) implements TraceEvent {}

    record PledgeSaved(InstanceId instance, PersistedState pledge) implements TraceEvent {}

    /**
     * A heartbeat write was acknowledged by the required number of synchronous standbys, under their names of {@code
     * epoch}.
     *
     * @param sentNanos when it was sent
     */
    record CanaryAcknowledged(InstanceId instance, Epoch epoch, long sentNanos) implements TraceEvent {}

    /** A primary sends or withdraws a failsafe request, or the member {@code by} acknowledges one. */
    record AppealTold(InstanceId by, FailsafeRequest appeal) implements TraceEvent {}

    /** An agent has set a write deadline that is later, by this much, than it was granted. */
    record DeadlineUnproven(InstanceId instance, Duration by) implements TraceEvent {}

    /** An agent is about to enable writes without a watchdog process. */
    record WritesUnguarded(InstanceId instance) implements TraceEvent {}

    /** An agent took this many steps within one second. */
    record AgentRestless(InstanceId instance, int steps) implements TraceEvent {}

    /** PostgreSQL is killed by the agent, its watch, the watchdog process, or the orchestrator over SSH. */
    record KillOrdered(InstanceId instance, String by) implements TraceEvent {}

    record AgentStarted(InstanceId instance) implements TraceEvent {}

    /** An agent on a copy of that instance's machine has begun to act in its name. */
    record CopyActed(InstanceId instance) implements TraceEvent {}

    record AgentEnded(InstanceId instance, String why) implements TraceEvent {
        /** Its state and its watchdog process are gone too, and PostgreSQL is no longer its own. */
        public static final String RELEASED = "released";
    }

    record DeadmanKilled(InstanceId instance) implements TraceEvent {}

    /** An agent has started a new watchdog process. */
    record DeadmanReplaced(InstanceId instance) implements TraceEvent {}

    /** The write deadline of a running primary was waived, or set again. */
    record DeadlineWaived(InstanceId instance, boolean waived) implements TraceEvent {}

    /** A wait for standbys has ended after seconds. */
    record CommitHeld(InstanceId instance, Duration waited) implements TraceEvent {}

    // etcd, as it is committed

    record KeyTaken(String holder, Epoch epoch, long revision) implements TraceEvent {}

    record KeyGone(String holder, String why, long revision) implements TraceEvent {
        /** The key was deleted manually, and its holder's lease is still valid. */
        public static final String BY_HAND = "deleted by hand";

        public boolean isByHand() {
            return why.equals(BY_HAND);
        }
    }

    /** etcd has recorded the synchronous standby sets. */
    record StandbysRecorded(StandbyRecord record, long revision) implements TraceEvent {}

    record EpochRecorded(Epoch epoch, String by, long revision) implements TraceEvent {}

    /**
     * The transaction that wrote {@code written} would also have succeeded after a concurrent change of {@code
     * changed}.
     */
    record ChangeOverlooked(String written, String changed) implements TraceEvent {}

    /** The decider key was written, or is gone. */
    record DeciderChanged(Optional<String> holder) implements TraceEvent {}

    /** An orchestrator has stored its state after {@code sequence} events, and deleted the decision log. */
    record StateStored(long sequence, Optional<LeadershipChange> change, boolean paused) implements TraceEvent {}

    /** An agent has written that entry of the decision log. */
    record AgentDecided(int number, LoggedDecision entry) implements TraceEvent {
        /** The name of an agent as a decider, where an orchestrator's would stand. */
        public static String nameOf(InstanceId decider) {
            return "the agent of " + decider;
        }
    }

    // Orchestrators

    record OrchestratorStarted(String orchestrator) implements TraceEvent {}

    record OrchestratorEnded(String orchestrator, String why) implements TraceEvent {}

    /** The cluster's actor has restarted on that orchestrator, and has no reports yet. */
    record JournalRead(String orchestrator) implements TraceEvent {}

    /** An event is in the journal. {@code writer} is one incarnation of the cluster's actor. */
    record EventPersisted(String persistenceId, long sequenceNumber, String writer, ClusterEvent event)
            implements TraceEvent {}

    /** An operator has restored the journal from a backup, or emptied it. It now has that many events, which give {@code state}. */
    record JournalReplaced(long events, ClusterState state) implements TraceEvent {}

    /** A write to the journal failed. {@code committed}: it is in there all the same. */
    record PersistFailed(String persistenceId, long sequenceNumber, String writer, boolean committed)
            implements TraceEvent {}

    /** A message left an orchestrator for an agent. */
    record Told(String orchestrator, InstanceId instance, ToAgent message) implements TraceEvent {}

    /** A report reached an orchestrator. */
    record Heard(String orchestrator, AgentReport report) implements TraceEvent {}

    /** An orchestrator starts to connect to a host. */
    record LinkSought(String orchestrator, InstanceId instance) implements TraceEvent {}

    record FenceBegun(String orchestrator, InstanceId instance) implements TraceEvent {}

    record FenceEnded(String orchestrator, InstanceId instance, FenceOutcome outcome) implements TraceEvent {}

    /** The operator declares these bounds. The command that follows holds the product's reading of them. */
    record BoundsDeclared(Bounds bounds) implements TraceEvent {}

    /** An operator has given a command. */
    record CommandGiven(ClusterCommand command) implements TraceEvent {}

    /** It was answered. */
    record CommandAnswered(ClusterCommand command, boolean accepted, String answer) implements TraceEvent {}

    // The trial

    /** The cluster is healthy for the first time. */
    record Built() implements TraceEvent {}

    /** {@code on} names the affected hosts. */
    record FaultBegan(PlannedFault fault, String on) implements TraceEvent {

        /** Whether the data of {@code instance} is gone with that. */
        public boolean destroysDataOf(InstanceId instance) {
            return fault.fault() instanceof Fault.DataLost lost && new InjectedFault(lost, on, 0, 0).hits(instance);
        }
    }

    record FaultEnded(PlannedFault fault, String on) implements TraceEvent {}

    /** All faults have ended, and the cluster has to recover by itself. */
    record Healed() implements TraceEvent {}

    record TrialEnded() implements TraceEvent {}

    /** In a trial of two sites: what has happened at one of them. */
    record AtSite(ClusterName site, TraceEvent happening) implements TraceEvent {}

    /** In a trial of two sites: a round, or a fault that concerns both. */
    record BetweenSites(String what) implements TraceEvent {}
}
