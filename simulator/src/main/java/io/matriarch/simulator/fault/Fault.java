package io.matriarch.simulator.fault;

import io.matriarch.protocol.Require;
import io.matriarch.simulator.fault.internal.OperatorCommand;

/**
 * One thing that goes wrong. Those that last end after {@link PlannedFault#lasts}; the others are over at once. What is known of all
 * faults of one kind is in {@link FaultKind}.
 */
public sealed interface Fault {

    // PostgreSQL

    /** {@code kill -9}: the agent sees it at once. */
    record PostmasterKilled(Target target) implements OnNodes {}

    /**
     * As {@link PostmasterKilled}, and so much was written since the last checkpoint that it takes {@code seconds} more until it has recovered.
     */
    record KilledUnderLoad(Target target, double seconds) implements OnNodes {
        public KilledUnderLoad {
            Require.that(seconds > 0 && seconds <= 600, "seconds %s must be above 0 and at most 600", seconds);
        }

        @Override
        public long costsNanos() {
            return (long) (seconds * 1_000_000_000L);
        }
    }

    /** SIGSTOP to every process of it: connections hang, nothing ends. Lasts. */
    record PostmasterHung(Target target) implements OnNodes {}

    /** WAL cannot be written: PostgreSQL panics at the next write, and cannot start until it is over. Lasts. */
    record DiskFull(Target target) implements OnNodes {}

    /** Hardly any room is left on the disk, and writes go on: PostgreSQL is well, and will not be for long. Lasts. */
    record DiskRunsFull(Target target) implements OnNodes {}

    /** No file can be created: commits go on, but a checkpoint, a start and a promotion fail. The disk reports as full. Lasts. */
    record InodesRunOut(Target target) implements OnNodes {}

    /** fsync does not return: commits hang, so do pledges. Lasts. */
    record FsyncStalled(Target target) implements OnNodes {}

    /** No connection is to be had, for clients and the agent's looks alike. Lasts. */
    record ConnectionsExhausted(Target target) implements OnNodes {}

    /** The WAL receiver stays away although everything else works. Lasts. */
    record ReplicationBroken(Target target) implements OnNodes {}

    /** As {@link ReplicationBroken}; and by the time it is over, the others have removed the WAL that it lacks. Lasts. */
    record WalRemoved(Target target) implements OnNodes {}

    /**
     * The WAL sender that serves it is stopped in the middle of an answer, and goes on with that: whatever it should have heard meanwhile
     * comes after. Lasts.
     */
    record WalSenderHung(Target target) implements OnNodes {}

    /** A standby flushes and confirms all WAL so many seconds late, at most 15. Lasts. */
    record ReplicationSlow(Target target, double seconds) implements OnNodes {
        public ReplicationSlow {
            Require.that(seconds > 0 && seconds <= 15, "seconds %s must be above 0 and at most 15", seconds);
        }
    }

    /** WAL is received and not replayed. Lasts. */
    record ReplayPaused(Target target) implements OnNodes {}

    /** pg_rewind fails halfway and leaves a data directory that does not start. Lasts. */
    record RewindFails(Target target) implements OnNodes {}

    /** Somebody promotes it by hand, past everybody who knows who leads. Nothing when it is no standby that runs. */
    record PromotedByHand(Target target) implements OnNodes {}

    // Nodes

    /** The machine is gone with all its processes; what was written is there when it boots again at the end. Lasts. */
    record HostCrashed(Target target) implements OnNodes {}

    /** As {@link HostCrashed}, and what was not yet fsynced is lost. Lasts. */
    record PowerLost(Target target) implements OnNodes {}

    /**
     * As {@link HostCrashed}, and where the data directory was there is nothing: the volume was replaced, or is not mounted. What the agent
     * keeps is still there. Lasts.
     */
    record DataLost(Target target) implements OnNodes {}

    /**
     * The machine restarts, and where its data directory was lies that of another system: the wrong volume is mounted. At the end it restarts
     * with its own. Lasts.
     */
    record VolumeSwapped(Target target) implements OnNodes {}

    /** A disk that does not return what was written to it. */
    sealed interface OnStorage extends OnNodes {}

    /** A record of its WAL becomes unreadable: one that it has not replayed yet if there is any, else a recent one. */
    record WalDamaged(Target target) implements OnStorage {}

    /** As {@link PowerLost}, and the end of its flushed WAL is gone. Lasts. */
    record WalMissing(Target target) implements OnStorage {}

    /** As {@link PowerLost}, and all its WAL files are empty. Lasts. */
    record WalEmptied(Target target) implements OnStorage {}

    /** A snapshot of all its files is taken, the agent's too. At the end the host restarts from that snapshot. Lasts. */
    record OlderCopy(Target target) implements OnStorage {}

    /** A copy of the host's files boots on another machine, under another address, and runs until the fault ends. */
    record CopyBoots(Target target) implements OnNodes {}

    /** {@code kill -9} of the agent; PostgreSQL lives. */
    record AgentKilled(Target target) implements OnNodes {}

    /** SIGSTOP to the agent; PostgreSQL lives. Lasts, unless it is replaced. */
    record AgentFrozen(Target target) implements OnNodes {}

    /** Its agent ends, and none can be started: its Java was removed, or there is no memory for it. PostgreSQL lives. Lasts. */
    record AgentBroken(Target target) implements OnNodes {}

    /**
     * As {@link AgentBroken}, and whoever logs in over SSH gets no process either, such as one that ends PostgreSQL: he is told so at once, or
     * waits in vain ({@code hang}). PostgreSQL lives. Lasts.
     */
    record LoginsBroken(Target target, boolean hang) implements OnNodes {}

    /** {@code kill -9} of the deadman; agent and PostgreSQL live. */
    record DeadmanKilled(Target target) implements OnNodes {}

    /** The virtual machine stands still, and goes on where it was. Lasts. */
    record MachineStalled(Target target) implements OnNodes {}

    /** The node's monotonic clock runs at {@code rate} of real time, 0.5 to 2. Lasts. */
    record ClockRate(Target target, double rate) implements OnNodes {
        public ClockRate {
            Require.that(rate >= 0.5 && rate <= 2, "rate %s must be from 0.5 to 2", rate);
        }
    }

    /** Wall clocks of orchestrators are set by so much, a day at most; monotonic clocks are not. */
    record ClockStepped(double seconds) implements Fault {
        public ClockStepped {
            Require.that(Math.abs(seconds) <= 86_400, "seconds %s must be from -86400 to 86400", seconds);
        }
    }

    // Network

    /** Nothing reaches the node, nothing leaves it. Lasts. */
    record NodeCutOff(Target target) implements OnNodes {}

    /** One direction only: what it says arrives nowhere when {@code outgoing}, else it hears nothing. Lasts. */
    record NodeHalfCutOff(Target target, boolean outgoing) implements OnNodes {}

    /** The other nodes of the cluster cannot be reached and cannot reach it. Lasts. */
    record CutFromPeers(Target target) implements OnNodes {}

    /** Lasts. */
    record CutFromEtcd(Target target) implements OnNodes {}

    /** Lasts. */
    record CutFromOrchestrators(Target target) implements OnNodes {}

    /** Lasts. */
    record CutFromClients(Target target) implements OnNodes {}

    /** Every message is lost with that probability, 0.9 at most, and has to be sent again; some arrive twice. Lasts. */
    record NetworkLossy(double probability) implements Fault {
        public NetworkLossy {
            Require.that(probability >= 0 && probability <= 0.9, "probability %s must be from 0 to 0.9", probability);
        }
    }

    /** Every way takes so many times as long, 1 to 10,000. Lasts. */
    record NetworkSlow(double factor) implements Fault {
        public NetworkSlow {
            Require.that(factor >= 1 && factor <= 10_000, "factor %s must be from 1 to 10000", factor);
        }
    }

    // etcd

    /** It takes calls and answers none. Lasts. */
    record EtcdFrozen() implements Fault {}

    /** Two of three members are gone: no call succeeds. Lasts. */
    record EtcdQuorumLost() implements Fault {}

    /** Its leader changes: a short pause, and every lease is refreshed to its full time to live. */
    record EtcdLeaderChanged() implements Fault {}

    /** Calls are carried out with that probability and time out all the same. Lasts. */
    record EtcdAmbiguous(double probability) implements Fault {
        public EtcdAmbiguous {
            Require.that(probability >= 0 && probability <= 1, "probability %s must be from 0 to 1", probability);
        }
    }

    /** Watches fall silent without an error, and what happened meanwhile is compacted away. */
    record EtcdWatchesLost() implements Fault {}

    /** Somebody deletes the leader key, as one does with other tools to have another leader. */
    record LeaderKeyDeleted() implements Fault {}

    /** Somebody writes the name of another instance into the leader key, and deletes that at the end if it is still there. Lasts. */
    record LeaderKeyOverwritten() implements Fault {}

    /** All that etcd has of the cluster is deleted. */
    record KeysDeleted() implements Fault {}

    // Orchestrators

    /** The one that hosts the cluster dies; another takes over after a while, and it comes back at the end. Lasts. */
    record OrchestratorCrashed() implements Fault {}

    /** It dies right after the next event is persisted and before anything is done about it. Lasts. */
    record OrchestratorCrashedAfterPersist() implements Fault {}

    /** Both host the cluster at once. Lasts. */
    record TwoOrchestrators() implements Fault {}

    /** Its process gets no CPU, as in a long garbage collection: messages and timers wait, connections stay open. Lasts. */
    record OrchestratorPaused() implements Fault {}

    /** A circumstance in which agents have to decide. Only in a plan with one of these do they start by themselves and take the decider key. */
    sealed interface Unattended extends Fault {}

    /** Every orchestrator is killed. Lasts. */
    record OrchestratorsDown() implements Unattended {}

    /** Every orchestrator is stopped by a signal: connections stay open. Lasts. */
    record OrchestratorsFrozen() implements Unattended {}

    /** The orchestrators reach etcd and no database host. Lasts. */
    record OrchestratorsCutFromHosts() implements Unattended {}

    /** The orchestrators reach the database hosts and not etcd. Lasts. */
    record OrchestratorsCutFromEtcd() implements Unattended {}

    /** No call to the journal succeeds. Lasts. */
    record OrchestratorsWithoutJournal() implements Unattended {}

    /** Each of the above ends now, and an orchestrator runs at once. */
    record OrchestratorsBack() implements Unattended {}

    /** The agent is of a release that cannot decide and does not report through etcd. Lasts. */
    record OldAgent(Target target) implements Unattended {}

    /** The next recovery finds an old snapshot only. */
    record SnapshotStale() implements Fault {}

    /** Every write to the journal fails. Lasts. */
    record JournalDown() implements Fault {}

    /** Writes to the journal take so long, a minute at most. Lasts. */
    record JournalSlow(double seconds) implements Fault {
        public JournalSlow {
            Require.that(seconds >= 0 && seconds <= 60, "seconds %s must be from 0 to 60", seconds);
        }
    }

    /** Writes are committed with that probability and reported as failed all the same. Lasts. */
    record JournalAmbiguous(double probability) implements Fault {
        public JournalAmbiguous {
            Require.that(probability >= 0 && probability <= 1, "probability %s must be from 0 to 1", probability);
        }
    }

    // Operators, who come when they come

    record Switchover() implements Fault {}

    record ForcedFailover() implements Fault {}

    /** Paused, and resumed at the end. Lasts. */
    record Pause() implements Fault {}

    record Restart(Target target) implements OnNodes {}

    record Reinit(Target target) implements OnNodes {}

    /** Something is declared that PostgreSQL reads only when it starts: all servers are restarted, one after the other. */
    record ParametersChanged() implements Fault {}

    /** The other durability mode is declared: quorum for async, async for quorum. What was declared before is declared again at the end. Lasts. */
    record DurabilityChanged() implements Fault {}

    /** A cluster that was the standby of a server outside is declared to be nobody's any more, and clients write to it from then on. */
    record ClusterPromoted() implements Fault {}

    /** An operator gives a command. A plan with one is a trial of operations, which lasts until they have ended. */
    record Command(OperatorCommand name) implements Fault {}

    /** Every step of an upgrade, adoption, release, backup or restore fails on that host. Lasts. */
    record StepFails(Target target) implements OnNodes {}

    // The server outside that a standby cluster follows

    /** Nothing reaches it, nothing leaves it. Lasts. */
    record UpstreamCutOff() implements OnUpstream {}

    /** Its host is gone; it runs again soon after that is back. Lasts. */
    record UpstreamCrashed() implements OnUpstream {}

    /** Another has taken its place, at the same address, on a timeline of its own; {@code behind}: it lacks the last of the WAL. */
    record UpstreamReplaced(boolean behind) implements OnUpstream {}

    /** What hits that server. */
    sealed interface OnUpstream extends Fault {}

    /** What hits nodes. */
    sealed interface OnNodes extends Fault {
        Target target();
    }

    /** Whether it can happen only where a cluster is a standby of a server outside. */
    default boolean needsUpstream() {
        return this instanceof OnUpstream || this instanceof ClusterPromoted;
    }

    /** How long something that is over at once can go on to cost, in nanoseconds. */
    default long costsNanos() {
        return 0;
    }

    /** What is known of all faults like this one. */
    default FaultKind kind() {
        return FaultKind.of(getClass());
    }

    /** Its name in plans, reports and on the command line, such as {@code host-crashed}. */
    default String word() {
        return kind().word();
    }
}
