package io.matriarch.simulator.history;

import io.matriarch.agent.Pledge;
import io.matriarch.agent.ServerWork;
import io.matriarch.agent.WorkResult;
import io.matriarch.node.NodeConnector.FenceOutcome;
import io.matriarch.protocol.agent.AgentReport;
import io.matriarch.protocol.agent.Appeal;
import io.matriarch.protocol.agent.LoggedDecision;
import io.matriarch.protocol.agent.ToAgent;
import io.matriarch.protocol.cluster.ClusterState;
import io.matriarch.protocol.cluster.LeadershipChange;
import io.matriarch.protocol.cluster.StandbyRecord;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.fault.PlannedFault;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * One event of a trial, as an observer of the whole simulation sees it. The simple names of the records appear in
 * traces.
 */
public sealed interface Happening {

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
            implements Happening {

        /** To a client on the network. */
        public WriteAcknowledged(long write, InstanceId by, Timeline timeline, Lsn end, long sentNanos) {
            this(write, by, timeline, end, sentNanos, false);
        }
    }

    /** A write was refused or found no primary, so it is not committed. */
    record WriteFailed(long write, String why, long sentNanos) implements Happening {}

    /** The connection broke or the client timed out; the write may be committed. */
    record WriteUnknown(long write, String why, long sentNanos) implements Happening {}

    /** Clients send their writes to {@code leader} from here on; empty if they find no primary. */
    record Routed(Optional<InstanceId> leader) implements Happening {}

    // PostgreSQL

    /**
     * The server can acknowledge writes.
     *
     * @param parent the timeline that {@code timeline} forked off at {@code forkedAt}; itself on the first
     */
    record BecameWritable(InstanceId instance, Timeline timeline, Timeline parent, Lsn forkedAt) implements Happening {}

    /** The server can no longer acknowledge writes. */
    record CeasedToBeWritable(InstanceId instance, String why) implements Happening {
        public static final String FROZEN = "frozen by the watchdog process";
    }

    /** PostgreSQL exited or was killed. */
    record ServerEnded(InstanceId instance, String why) implements Happening {}

    /** A standby streams from {@code upstream}, under that {@code application_name}. */
    record StreamingBegan(InstanceId instance, InstanceId upstream, String name) implements Happening {}

    record StreamingEnded(InstanceId instance, String why) implements Happening {}

    /** A rewind removed WAL, or a crash lost WAL that was not flushed. */
    record WalDiscarded(InstanceId instance, Timeline timeline, Lsn from, Lsn to, boolean quarantined)
            implements Happening {}

    /**
     * A standby requests WAL from {@code upstream} on a different timeline with the same number. PostgreSQL compares
     * only numbers, and would overwrite the standby's WAL.
     */
    record ForksMixed(InstanceId instance, InstanceId upstream, Timeline timeline) implements Happening {}

    /** The data directory was replaced, created or deleted. With {@code keptOld} the previous one is kept beside it. */
    record DataReplaced(InstanceId instance, String how, boolean keptOld) implements Happening {}

    /**
     * A disk has lost or damaged flushed WAL after {@code from}.
     *
     * @param traceless whether nothing on that host shows that there was more
     */
    record WalLost(InstanceId instance, Timeline timeline, Lsn from, Lsn to, boolean traceless) implements Happening {}

    /** The old data directory that a replacement had kept was deleted. */
    record LeftoverDeleted(InstanceId instance, boolean replacementStreams) implements Happening {}

    /** The replication slots that retain WAL on a primary after its agent has updated them. */
    record WalKept(InstanceId instance, List<String> slots) implements Happening {}

    // Agents

    /** {@code accepted} is the epoch in which its agent acts, whether or not that is on disk. */
    record WorkBegun(InstanceId instance, ServerWork work, Epoch accepted) implements Happening {}

    record WorkEnded(InstanceId instance, ServerWork work, WorkResult result) implements Happening {}

    record PledgeSaved(InstanceId instance, Pledge pledge) implements Happening {}

    /**
     * A heartbeat write was acknowledged by the required number of synchronous standbys, under their names of {@code
     * epoch}.
     *
     * @param sentNanos when it was sent
     */
    record CanaryAcknowledged(InstanceId instance, Epoch epoch, long sentNanos) implements Happening {}

    /** A primary sends or withdraws a failsafe request, or the member {@code by} acknowledges one. */
    record AppealTold(InstanceId by, Appeal appeal) implements Happening {}

    /** An agent has set a write deadline that is later, by this much, than it was granted. */
    record DeadlineUnproven(InstanceId instance, Duration by) implements Happening {}

    /** An agent is about to enable writes without a watchdog process. */
    record WritesUnguarded(InstanceId instance) implements Happening {}

    /** An agent took this many steps within one second. */
    record AgentRestless(InstanceId instance, int steps) implements Happening {}

    /** PostgreSQL is killed by the agent, its watch, the watchdog process, or the orchestrator over SSH. */
    record KillOrdered(InstanceId instance, String by) implements Happening {}

    record AgentStarted(InstanceId instance) implements Happening {}

    /** An agent on a copy of that instance's machine has begun to act in its name. */
    record CopyActed(InstanceId instance) implements Happening {}

    record AgentEnded(InstanceId instance, String why) implements Happening {
        /** Its state and its watchdog process are gone too, and PostgreSQL is no longer its own. */
        public static final String RELEASED = "released";
    }

    record DeadmanKilled(InstanceId instance) implements Happening {}

    /** An agent has started a new watchdog process. */
    record DeadmanReplaced(InstanceId instance) implements Happening {}

    /** The write deadline of a running primary was waived, or set again. */
    record DeadlineWaived(InstanceId instance, boolean waived) implements Happening {}

    /** A wait for standbys has ended after seconds. */
    record CommitHeld(InstanceId instance, Duration waited) implements Happening {}

    // etcd, as it is committed

    record KeyTaken(String holder, Epoch epoch, long revision) implements Happening {}

    record KeyGone(String holder, String why, long revision) implements Happening {
        /** The key was deleted manually, and its holder's lease is still valid. */
        public static final String BY_HAND = "deleted by hand";

        public boolean isByHand() {
            return why.equals(BY_HAND);
        }
    }

    /** etcd has recorded the synchronous standby sets. */
    record StandbysRecorded(StandbyRecord record, long revision) implements Happening {}

    record EpochRecorded(Epoch epoch, String by, long revision) implements Happening {}

    /**
     * The transaction that wrote {@code written} would also have succeeded after a concurrent change of {@code
     * changed}.
     */
    record ChangeOverlooked(String written, String changed) implements Happening {}

    /** The decider key was written, or is gone. */
    record DeciderChanged(Optional<String> holder) implements Happening {}

    /** An orchestrator has stored its state after {@code sequence} events, and deleted the decision log. */
    record StateStored(long sequence, Optional<LeadershipChange> change, boolean paused) implements Happening {}

    /** An agent has written that entry of the decision log. */
    record AgentDecided(int number, LoggedDecision entry) implements Happening {
        /** The name of an agent as a decider, where an orchestrator's would stand. */
        public static String nameOf(InstanceId decider) {
            return "the agent of " + decider;
        }
    }

    // Orchestrators

    record OrchestratorStarted(String orchestrator) implements Happening {}

    record OrchestratorEnded(String orchestrator, String why) implements Happening {}

    /** The cluster's actor has restarted on that orchestrator, and has no reports yet. */
    record JournalRead(String orchestrator) implements Happening {}

    /** An event is in the journal. {@code writer} is one incarnation of the cluster's actor. */
    record EventPersisted(String persistenceId, long sequenceNumber, String writer, ClusterEvent event)
            implements Happening {}

    /** An operator has restored the journal from a backup, or emptied it. It now has that many events, which give {@code state}. */
    record JournalReplaced(long events, ClusterState state) implements Happening {}

    /** A write to the journal failed. {@code committed}: it is in there all the same. */
    record PersistFailed(String persistenceId, long sequenceNumber, String writer, boolean committed)
            implements Happening {}

    /** A message left an orchestrator for an agent. */
    record Told(String orchestrator, InstanceId instance, ToAgent message) implements Happening {}

    /** A report reached an orchestrator. */
    record Heard(String orchestrator, AgentReport report) implements Happening {}

    /** An orchestrator starts to connect to a host. */
    record LinkSought(String orchestrator, InstanceId instance) implements Happening {}

    record FenceBegun(String orchestrator, InstanceId instance) implements Happening {}

    record FenceEnded(String orchestrator, InstanceId instance, FenceOutcome outcome) implements Happening {}

    /** The operator declares these bounds. The command that follows holds the product's reading of them. */
    record BoundsDeclared(Bounds bounds) implements Happening {}

    /** An operator has given a command. */
    record CommandGiven(ClusterCommand command) implements Happening {}

    /** It was answered. */
    record CommandAnswered(ClusterCommand command, boolean accepted, String answer) implements Happening {}

    // The trial

    /** The cluster is healthy for the first time. */
    record Built() implements Happening {}

    /** {@code on} names the affected hosts. */
    record FaultBegan(PlannedFault fault, String on) implements Happening {

        /** Whether the data of {@code instance} is gone with that. */
        public boolean takesDataOf(InstanceId instance) {
            return fault.fault() instanceof Fault.DataLost lost && new Trouble(lost, on, 0, 0).hits(instance);
        }
    }

    record FaultEnded(PlannedFault fault, String on) implements Happening {}

    /** All faults have ended, and the cluster has to recover by itself. */
    record Healed() implements Happening {}

    record TrialEnded() implements Happening {}

    /** In a trial of two sites: what has happened at one of them. */
    record AtSite(ClusterName site, Happening happening) implements Happening {}

    /** In a trial of two sites: a round, or a fault that concerns both. */
    record BetweenSites(String what) implements Happening {}
}
