package io.matriarch.agent;

import io.matriarch.agent.deadman.Vigil;
import io.matriarch.agent.postgres.ServerSettings;
import io.matriarch.lease.LeaderLease.LeaseHandle;
import io.matriarch.protocol.agent.AgentConfig;
import io.matriarch.protocol.agent.AgentReport;
import io.matriarch.protocol.agent.FromAgent;
import io.matriarch.protocol.agent.Member;
import io.matriarch.protocol.cluster.StandbySet;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.internal.catalog.CatalogObject;
import io.matriarch.protocol.spec.BackupType;
import io.matriarch.protocol.spec.Restoration;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * What the shell has to do, in the order given. Those with an {@code id} run beside the loop and come back as an
 * {@link Input} with that id; at most one {@link Serve}, one {@link Kill} and one {@link Call} are under way at any time.
 */
public sealed interface Action {

    /** The fence: end every process of the server, whatever else is under way. */
    record Kill(long id) implements Action {}

    /**
     * Until when the server may accept writes, for those who watch over this agent; empty when it cannot or needs no deadline. A work that gives writes
     * is begun only when the deadman has acknowledged it ({@link Input.DeadlineAcknowledged}).
     *
     * @param freezeNanos how long it stays frozen after that moment before it is killed
     */
    record MoveDeadline(Optional<Long> untilNanos, long freezeNanos) implements Action {

        /** It is killed at that moment. */
        public MoveDeadline(Optional<Long> untilNanos) {
            this(untilNanos, 0);
        }

        /** The order for the watchdog process. */
        public Vigil vigil() {
            return untilNanos
                    .<Vigil>map(until -> new Vigil.Guard(until, freezeNanos))
                    .orElse(new Vigil.Rest());
        }
    }

    /** The watchdog keeps the server frozen until then, whatever its deadline, and does not kill it for that. A past moment ends such a freeze. */
    record FreezeUntil(long untilNanos) implements Action {}

    /** Work on the server or its data directory. */
    record Serve(long id, ServerWork work) implements Action {}

    /** A look at the server. */
    record Observe(long id) implements Action {}

    /**
     * Commit something small on the primary.
     *
     * @param count by whom PostgreSQL has to count while it waits for standbys; absent when it shall wait for none
     */
    record Sing(long id, Optional<Count> count) implements Action {}

    /** Standbys whose acknowledgements under their names of {@code epoch} are waited for. */
    record Count(Epoch epoch, StandbySet standbys) {}

    /** A look at the repository of backups; on the leader it is made ready for the server first. */
    record LookAtArchive(long id, ServerSettings settings, boolean leads) implements Action {}

    /** Stop the backup or restore {@code running}, and delete what a restore of that operation has made. */
    record CancelJob(OperationId operation, Optional<Long> running) implements Action {}

    /** Take a backup of the server. */
    record Backup(long id, ServerSettings settings, BackupType type, boolean takesOver) implements Action {}

    /** Make data of another time from a backup, beside the server. */
    record Restore(long id, ServerSettings settings, OperationId operation, Restoration restoration)
            implements Action {}

    /** Try a TCP handshake with the primary. */
    record Probe(long id, NodeAddress address, int port, Duration patience) implements Action {}

    /** Ask the REST port of another member for its epoch. */
    record ProbeMember(long id, Member member, Duration patience) implements Action {}

    /** A call to etcd. */
    record Call(long id, LeaseCall call) implements Action {}

    /** Bring the pledge to disk: fsync of the file and of its directory. */
    record Save(long id, Pledge pledge) implements Action {}

    /** Keep this configuration for the next start. */
    record KeepConfig(AgentConfig config) implements Action {}

    /** Answer one channel. */
    record Send(long channel, FromAgent message) implements Action {}

    /** Close a channel: that orchestrator attaches anew if it is still there. */
    record HangUp(long channel) implements Action {}

    /** Look what of the inside of the server somebody has changed by hand, and answer that channel. */
    record FindDrift(long channel, long question, List<CatalogObject> drops) implements Action {}

    /** Tell every channel. */
    record Tell(AgentReport report) implements Action {}

    /** Show the report in etcd; as the leader, when the lease is given. Best effort. */
    record Publish(AgentReport report, Optional<LeaseHandle> leader) implements Action {}

    /** End the agent, not PostgreSQL. */
    record Exit() implements Action {}
}
