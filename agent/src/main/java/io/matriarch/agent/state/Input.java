package io.matriarch.agent.state;

import io.matriarch.agent.postgres.PostgresServer.Outcome;
import io.matriarch.agent.postgres.PostgresServer.Progress;
import io.matriarch.protocol.agent.ToAgent;
import io.matriarch.protocol.backup.ArchiveReport;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.report.Condition;
import io.matriarch.protocol.report.HostProbe;
import io.matriarch.protocol.report.IntegrityReport;
import io.matriarch.protocol.report.PostgresReport;
import io.matriarch.protocol.site.PeerServer;
import java.util.List;
import java.util.Optional;

/** Everything that an agent can learn, one at a time. An {@code id} is that of the {@link Action} it answers. */
public sealed interface Input {

    /** The channel through etcd, open while agents can decide. An answer on it is dropped. */
    long DECIDER_CHANNEL = -1;

    /** An orchestrator has connected and sent a valid hello. */
    record ChannelOpened(long channel) implements Input {}

    /** An orchestrator has disconnected. */
    record ChannelClosed(long channel) implements Input {}

    /** A message of an orchestrator or of a deciding agent. */
    record Received(long channel, ToAgent message) implements Input {}

    /** The postmaster has exited, and no other had been started by then. */
    record PostmasterExited() implements Input {}

    /** The cause of that exit in PostgreSQL's log. */
    record ExitExplained(String cause) implements Input {}

    /** The server that came up at {@code sinceNanos} has accepted no login for too long, for a reason of its own. */
    record LoginsFail(long sinceNanos, String cause) implements Input {}

    /** The result of a poll that began after its action. */
    record Polled(long id, PostgresReport report) implements Input {}

    /**
     * A heartbeat write has ended.
     *
     * @param sentNanos the monotonic time just before it was sent, from which the write deadline counts
     * @param outcome done only if all standbys that it waited for have flushed it
     */
    record HeartbeatEnded(long id, long sentNanos, Outcome outcome) implements Input {}

    /** A TCP handshake has ended; without a result if it failed on this host. */
    record Probed(long id, Optional<HostProbe> result) implements Input {}

    /** The probe of one member has ended. All probes of a round have the same id. */
    record MemberProbed(long id, MemberProbeResult result) implements Input {}

    /** A work has ended, or a kill. */
    record WorkEnded(long id, WorkResult result) implements Input {}

    /** The progress of a long work. */
    record Progressed(long id, Progress progress) implements Input {}

    /**
     * A call to etcd has ended. The write deadline counts from {@code sentNanos}, the monotonic time just before the
     * call.
     */
    record LeaseAnswered(long id, long sentNanos, LeaseAnswer answer) implements Input {}

    /** The backup repository was checked. */
    record RepositoryChecked(long id, ArchiveReport report) implements Input {}

    /** Damaged pages, gaps in the archive or the jobs have changed. */
    record IntegrityChanged(IntegrityReport report) implements Input {}

    /** A backup has ended. */
    record BackedUp(long id, Outcome outcome) implements Input {}

    /** The agent state file is on disk, or could not be written. */
    record Saved(long id, boolean onDisk) implements Input {}

    /** The watchdog enforces this deadline from now on. */
    record DeadlineAcknowledged(long untilNanos) implements Input {}

    /** All current health conditions of the sidecars and other side features. */
    record ConditionsChanged(List<Condition> conditions) implements Input {
        public ConditionsChanged {
            conditions = List.copyOf(conditions);
        }
    }

    /** Extension packages were installed, so more of the declaration may apply. */
    record SoftwareInstalled() implements Input {}

    /** Publishing to etcd has begun to fail, or works again. */
    record PublishingChanged(boolean works) implements Input {}

    /** A host of the other site has answered, or has not because of {@code problem}. */
    record PeerSeen(NodeAddress address, Optional<PeerServer> server, String problem) implements Input {}

    /** Time has passed. */
    record Tick() implements Input {}
}
