package io.matriarch.simulator.fault;

import io.matriarch.protocol.value.Require;

/**
 * One fault. Those marked "Lasts" end after {@link PlannedFault#lasts}; the others are instantaneous. {@link FaultKind}
 * has the properties of each kind.
 */
public sealed interface Fault {

    // PostgreSQL

    /** {@code kill -9}: the agent sees it at once. */
    record PostmasterKilled(Target target) implements OnNodes {}

    /**
     * As {@link PostmasterKilled}, with so much WAL since the last checkpoint that recovery takes {@code seconds}
     * longer.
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

    /** SIGSTOP to all processes of PostgreSQL: connections hang and stay open. Lasts. */
    record PostmasterHung(Target target) implements OnNodes {}

    /** WAL cannot be written: PostgreSQL panics at the next write, and cannot start until it is over. Lasts. */
    record DiskFull(Target target) implements OnNodes {}

    /** Almost no disk space is left, but writes still succeed. Lasts. */
    record DiskRunsFull(Target target) implements OnNodes {}

    /** No file can be created: commits go on, but a checkpoint, a start and a promotion fail. The disk reports as full. Lasts. */
    record InodesRunOut(Target target) implements OnNodes {}

    /** fsync does not return: commits hang, and so do writes of the agent's state file. Lasts. */
    record FsyncStalled(Target target) implements OnNodes {}

    /** No connection is free, for clients or for health checks. Lasts. */
    record ConnectionsExhausted(Target target) implements OnNodes {}

    /** The WAL receiver cannot connect, although everything else works. Lasts. */
    record ReplicationBroken(Target target) implements OnNodes {}

    /** As {@link ReplicationBroken}, and by the end the other servers have removed the WAL that it lacks. Lasts. */
    record WalRemoved(Target target) implements OnNodes {}

    /**
     * The standby's WAL sender is stopped while it handles a reply, and finishes that before it reloads its
     * configuration. Lasts.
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

    /** An operator promotes it with {@code pg_ctl}, bypassing Matriarch. No effect unless it is a running standby. */
    record PromotedByHand(Target target) implements OnNodes {}

    // Nodes

    /** The machine crashes, and boots at the end with all that was written. Lasts. */
    record HostCrashed(Target target) implements OnNodes {}

    /** As {@link HostCrashed}, and what was not yet fsynced is lost. Lasts. */
    record PowerLost(Target target) implements OnNodes {}

    /**
     * As {@link HostCrashed}, and the data directory is gone, as with a replaced or unmounted volume. The agent's files
     * remain. Lasts.
     */
    record DataLost(Target target) implements OnNodes {}

    /**
     * The machine reboots with the wrong volume, which holds another system's data directory. At the end it reboots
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

    /** The agent exits and cannot be restarted, as without Java or memory. PostgreSQL keeps running. Lasts. */
    record AgentBroken(Target target) implements OnNodes {}

    /**
     * As {@link AgentBroken}, and commands over SSH, such as fencing, fail at once or {@code hang}. PostgreSQL keeps
     * running. Lasts.
     */
    record LoginsBroken(Target target, boolean hang) implements OnNodes {}

    /** {@code kill -9} of the watchdog; the agent and PostgreSQL keep running. */
    record DeadmanKilled(Target target) implements OnNodes {}

    /** The virtual machine is paused. Lasts. */
    record MachineStalled(Target target) implements OnNodes {}

    /** The node's monotonic clock runs at {@code rate} of real time, 0.5 to 2. Lasts. */
    record ClockRate(Target target, double rate) implements OnNodes {
        public ClockRate {
            Require.that(rate >= 0.5 && rate <= 2, "rate %s must be from 0.5 to 2", rate);
        }
    }

    /** The orchestrators' wall clocks jump by at most a day; monotonic clocks do not. */
    record ClockStepped(double seconds) implements Fault {
        public ClockStepped {
            Require.that(Math.abs(seconds) <= 86_400, "seconds %s must be from -86400 to 86400", seconds);
        }
    }

    // Network

    /** Nothing reaches the node, nothing leaves it. Lasts. */
    record NodeCutOff(Target target) implements OnNodes {}

    /** The node's outgoing or incoming packets are dropped. Lasts. */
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

    /** Every network delay is multiplied by 1 to 10,000. Lasts. */
    record NetworkSlow(double factor) implements Fault {
        public NetworkSlow {
            Require.that(factor >= 1 && factor <= 10_000, "factor %s must be from 1 to 10000", factor);
        }
    }

    // etcd

    /** etcd accepts calls and answers none. Lasts. */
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

    /** An operator deletes the leader key, as is done with other tools to force a failover. */
    record LeaderKeyDeleted() implements Fault {}

    /**
     * An operator writes another instance's name into the leader key, and deletes it at the end if it is still there.
     * Lasts.
     */
    record LeaderKeyOverwritten() implements Fault {}

    /** All of the cluster's keys are deleted. */
    record KeysDeleted() implements Fault {}

    // Orchestrators

    /**
     * The orchestrator that hosts the cluster dies. The other takes over after a while, and the first restarts at the
     * end. Lasts.
     */
    record OrchestratorCrashed() implements Fault {}

    /** It dies after persisting the next event and before acting on it. Lasts. */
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

    // Operator commands

    record Switchover() implements Fault {}

    record ForcedFailover() implements Fault {}

    /** Paused, and resumed at the end. Lasts. */
    record Pause() implements Fault {}

    record Restart(Target target) implements OnNodes {}

    record Reinit(Target target) implements OnNodes {}

    /** A parameter that needs a restart is changed, which causes a rolling restart. */
    record ParametersChanged() implements Fault {}

    /** The other durability mode is declared: quorum for async, async for quorum. What was declared before is declared again at the end. Lasts. */
    record DurabilityChanged() implements Fault {}

    /** A standby cluster is promoted, and clients write to it from then on. */
    record ClusterPromoted() implements Fault {}

    /** An operator gives a command. A plan with one is a trial of operations, which lasts until they have ended. */
    record Command(OperatorCommand name) implements Fault {}

    /** Every step of an upgrade, adoption, release, backup or restore fails on that host. Lasts. */
    record StepFails(Target target) implements OnNodes {}

    // The external upstream of a standby cluster

    /** Nothing reaches it, nothing leaves it. Lasts. */
    record UpstreamCutOff() implements OnUpstream {}

    /** Its host crashes; the server runs again soon after the end. Lasts. */
    record UpstreamCrashed() implements OnUpstream {}

    /** Another server replaces it at the same address, on a new timeline. {@code behind}: it lacks the latest WAL. */
    record UpstreamReplaced(boolean behind) implements OnUpstream {}

    /** A fault of the external upstream. */
    sealed interface OnUpstream extends Fault {}

    /** A fault of the nodes that its target selects. */
    sealed interface OnNodes extends Fault {
        Target target();
    }

    /** Whether it applies only to a standby cluster. */
    default boolean needsUpstream() {
        return this instanceof OnUpstream || this instanceof ClusterPromoted;
    }

    /** How long the effect of an instantaneous fault can last, in nanoseconds. */
    default long costsNanos() {
        return 0;
    }

    default FaultKind kind() {
        return FaultKind.of(getClass());
    }

    /** Its name in plans, reports and on the command line, such as {@code host-crashed}. */
    default String word() {
        return kind().word();
    }
}
