package io.matriarch.agent;

import io.matriarch.agent.rest.MemberProbeResult;
import io.matriarch.agent.postgres.PostgresServer.Outcome;
import io.matriarch.agent.postgres.PostgresServer.Progress;
import io.matriarch.agent.rest.MemberProbe;
import io.matriarch.protocol.agent.ArchiveReport;
import io.matriarch.protocol.agent.HostProbe;
import io.matriarch.protocol.agent.PostgresReport;
import io.matriarch.protocol.agent.ToAgent;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.internal.IntegrityReport;
import io.matriarch.protocol.internal.condition.Condition;
import io.matriarch.protocol.internal.condition.OlderSentences;
import io.matriarch.protocol.internal.site.PeerServer;
import java.util.List;
import java.util.Optional;

/** Everything that an agent can learn, one at a time. An {@code id} is that of the {@link Action} it answers. */
public sealed interface Input {

    /** The channel through etcd, open while agents can decide. An answer on it is dropped. */
    long DECIDER_CHANNEL = -1;

    /** An orchestrator has connected and has said a proper hello. */
    record ChannelOpened(long channel) implements Input {}

    /** It is gone. */
    record ChannelClosed(long channel) implements Input {}

    /** It said something. */
    record Received(long channel, ToAgent message) implements Input {}

    /** The postmaster has ended, and no other had been started by then; why is for the next observation to say. */
    record PostmasterExited() implements Input {}

    /** What PostgreSQL has logged as the cause of that. */
    record ExitExplained(String cause) implements Input {}

    /** The server that came up at {@code sinceNanos} has accepted no login for too long, for a reason of its own. */
    record LoginsFail(long sinceNanos, String cause) implements Input {}

    /** A look at the server, begun after the action was ordered. */
    record Observed(long id, PostgresReport report) implements Input {}

    /**
     * A canary has come back.
     *
     * @param sentNanos the monotonic time just before it was sent: authority counts from it
     * @param outcome done only when all whom it had to wait for have it
     */
    record Sung(long id, long sentNanos, Outcome outcome) implements Input {}

    /** A TCP handshake has ended; without a result if it failed on this host. */
    record Probed(long id, Optional<HostProbe> result) implements Input {}

    /** The probe of one member has ended. All probes of a round have the same id. */
    record MemberProbed(long id, MemberProbeResult result) implements Input {}

    /** A work has ended, or a kill. */
    record Ended(long id, WorkResult result) implements Input {}

    /** A long work has come this far. */
    record Progressed(long id, Progress progress) implements Input {}

    /** etcd has answered, or has not. {@code sentNanos} is the monotonic time just before the call: authority counts from it. */
    record Answered(long id, long sentNanos, LeaseAnswer answer) implements Input {}

    /** The repository of backups was looked at. */
    record ArchiveSeen(long id, ArchiveReport report) implements Input {}

    /** Damaged pages, gaps in the archive or the jobs have changed. */
    record IntegritySeen(IntegrityReport report) implements Input {}

    /** A backup has ended. */
    record BackedUp(long id, Outcome outcome) implements Input {}

    /** The pledge is on disk, or could not be written. */
    record Saved(long id, boolean onDisk) implements Input {}

    /** The deadman keeps to this deadline from now on. */
    record DeadlineAcknowledged(long untilNanos) implements Input {}

    /** This is wrong with the programs around PostgreSQL now, for people. */
    record Surrounded(List<Condition> conditions) implements Input {
        public Surrounded {
            conditions = List.copyOf(conditions);
        }
    }

    /** The host has software that it lacked before: a server may be able to do more of what is declared. */
    record Supplied() implements Input {}

    /** Whether etcd takes what this agent publishes; said when that changes. */
    record Heard(boolean byEtcd) implements Input {}

    /** A host of the other site has answered, or has not because of {@code problem}. */
    record PeerSeen(NodeAddress address, Optional<PeerServer> server, String problem) implements Input {}

    /** Time has passed. */
    record Tick() implements Input {}
}
