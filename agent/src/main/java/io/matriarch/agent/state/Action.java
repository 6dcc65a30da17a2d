package io.matriarch.agent.state;

import io.matriarch.agent.deadman.WatchdogDeadline;
import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.etcd.lease.LeaderLease.LeaseHandle;
import io.matriarch.protocol.agent.FromAgent;
import io.matriarch.protocol.backup.BackupType;
import io.matriarch.protocol.backup.RestoreSpec;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.leadership.StandbySet;
import io.matriarch.protocol.member.AgentConfig;
import io.matriarch.protocol.member.Member;
import io.matriarch.protocol.report.AgentReport;
import io.matriarch.protocol.spec.CatalogObject;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * What the agent's process has to do, in the order given. An action with an {@code id} runs beside the loop, and its
 * result is an {@link Input} with that id. At most one {@link RunWork}, one {@link Kill} and one {@link Call} are under
 * way at a time.
 */
public sealed interface Action {

    /** Fencing: kill every process of the server, whatever else is under way. */
    record Kill(long id) implements Action {}

    /**
     * Sets the write deadline; empty if the server cannot accept writes or needs no deadline. Work that enables writes
     * begins only after {@link Input.DeadlineAcknowledged}.
     *
     * @param freezeNanos how long the server stays frozen after the deadline before it is killed
     */
    record MoveDeadline(Optional<Long> untilNanos, long freezeNanos) implements Action {

        /** The server is killed at the deadline. */
        public MoveDeadline(Optional<Long> untilNanos) {
            this(untilNanos, 0);
        }

        /** The order for the watchdog process. */
        public WatchdogDeadline watchdogOrder() {
            return untilNanos
                    .<WatchdogDeadline>map(until -> new WatchdogDeadline.Armed(until, freezeNanos))
                    .orElse(new WatchdogDeadline.Disarmed());
        }
    }

    /** The watchdog keeps the server frozen until then, whatever its deadline, and does not kill it for that. A past moment ends such a freeze. */
    record FreezeUntil(long untilNanos) implements Action {}

    /** Work on the server or its data directory. */
    record RunWork(long id, ServerWork work) implements Action {}

    /** Poll the server. */
    record Poll(long id) implements Action {}

    /**
     * Commit a heartbeat write on the primary.
     *
     * @param count the synchronous standbys that PostgreSQL must be configured to wait for; empty for a local commit
     */
    record WriteHeartbeat(long id, Optional<SyncStandbys> count) implements Action {}

    /** The standbys that a commit waits for, under their names of {@code epoch}. */
    record SyncStandbys(Epoch epoch, StandbySet standbys) {}

    /** Check the backup repository. A primary prepares it for the server first. */
    record CheckRepository(long id, ServerSettings settings, boolean leads) implements Action {}

    /** Stop the backup or restore {@code running}, and delete what a restore of that operation has made. */
    record CancelJob(OperationId operation, Optional<Long> running) implements Action {}

    /** Take a backup of the server. */
    record Backup(long id, ServerSettings settings, BackupType type, boolean takesOver) implements Action {}

    /** Restore a backup into a directory beside the server's. */
    record Restore(long id, ServerSettings settings, OperationId operation, RestoreSpec restoration)
            implements Action {}

    /** Try a TCP handshake with the primary. */
    record Probe(long id, NodeAddress address, int port, Duration timeout) implements Action {}

    /** Ask the REST port of another member for its epoch. */
    record ProbeMember(long id, Member member, Duration timeout) implements Action {}

    /** A call to etcd. */
    record Call(long id, LeaseCall call) implements Action {}

    /** Write the agent state file, with fsync of the file and of its directory. */
    record Save(long id, PersistedState persisted) implements Action {}

    /** Save this configuration for the next start. */
    record SaveConfig(AgentConfig config) implements Action {}

    /** Answer one channel. */
    record Send(long channel, FromAgent message) implements Action {}

    /** Close a channel. An orchestrator that still runs connects again. */
    record CloseChannel(long channel) implements Action {}

    /** Look for manual changes of roles, databases and settings, and answer on that channel. */
    record FindDrift(long channel, long question, List<CatalogObject> drops) implements Action {}

    /** Send the report on every channel. */
    record Report(AgentReport report) implements Action {}

    /** Publish the report in etcd, and with a lease also the primary's keys. Best effort. */
    record Publish(AgentReport report, Optional<LeaseHandle> leader) implements Action {}

    /** End the agent, not PostgreSQL. */
    record Exit() implements Action {}
}
