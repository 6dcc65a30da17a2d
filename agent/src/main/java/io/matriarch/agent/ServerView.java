package io.matriarch.agent;

import io.matriarch.protocol.internal.report.FrozenPrimary;
import io.matriarch.protocol.Withers;
import io.matriarch.agent.postgres.PostgresServer.DataDirectory;
import io.matriarch.agent.postgres.PostgresServer.Upstream;
import io.matriarch.protocol.agent.PostgresReport;
import io.matriarch.protocol.agent.PostgresReport.ServerState;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.SystemIdentifier;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * What is known of the server.
 *
 * @param directory what lies on disk, when that has been looked at since it last changed
 * @param seen the last observation
 * @param mayWrite whether it may accept writes, now or as soon as what was begun succeeds; false only on proof
 * @param doomed whether it has to be killed before anything else: it ended by itself and may have left processes, or it could
 *     not be stopped
 * @param crashed whether it last ended by itself
 * @param crashCause why, if that is known
 * @param exitHeard whether a postmaster was said to have ended, since the last look
 * @param endWanted whether it last ran as primary: then the end of its WAL decides what happens next
 * @param endSought whether that was looked for since it stopped
 * @param following from where a running standby was told to stream
 * @param restoring whether it was told to fetch WAL from the archive
 * @param streamedIn the epoch of the leader from which it was last seen streaming, where that one counts acknowledgements
 * @param detached whether it is certain that a running standby receives from nobody
 * @param leftover whether a data directory that a clone replaced may still lie beside
 * @param converged whether it has its slots, and a primary its roles and databases
 * @param convergedNanos when that was last seen to
 * @param gatheredNanos when it came to lead, or somebody last came to stream from it or left on whom it depends for whom it keeps WAL
 * @param affirmed whether etcd was told since it went down that this instance leads on, or did not answer
 * @param bidden whether the orchestrator has decided something else since it went down: that is its word on what follows a crash
 * @param assignment whether the assignment is known to be current
 * @param resignsAt when a leader that serves nobody is to make room ({@link Resignation})
 * @param sinceNanos when it came up, or went down
 * @param appliedNanos when a standby was last seen to apply WAL, or to have none to apply
 * @param blockCheckedNanos when the leader was last asked whether its commits wait for a blocked replay here
 * @param trustFrom observations with a lower id were ordered before the last thing that was done to the server
 * @param storage what checks of its WAL have found
 * @param deadline whether it has a write deadline, and whether that has frozen it
 */
@Withers
record ServerView(
        Presence presence,
        Optional<DataDirectory> directory,
        PostgresReport seen,
        boolean mayWrite,
        boolean doomed,
        boolean crashed,
        Optional<String> crashCause,
        boolean exitHeard,
        boolean endWanted,
        boolean endSought,
        Optional<Lsn> endOfWal,
        Optional<Upstream> following,
        boolean restoring,
        Optional<Epoch> streamedIn,
        boolean detached,
        boolean leftover,
        boolean converged,
        long convergedNanos,
        long gatheredNanos,
        boolean affirmed,
        boolean bidden,
        AssignmentAge assignment,
        Optional<Long> resignsAt,
        long sinceNanos,
        long appliedNanos,
        long blockCheckedNanos,
        long trustFrom,
        StorageView storage,
        WriteDeadline deadline)
        implements ServerViewBuilder.With {

    /** Whether there are processes. */
    enum Presence {
        /** Nobody has looked. */
        UNSEEN,
        /** None is left. */
        DOWN,
        /** There are, or may be. */
        UP
    }

    static ServerView unseen(long now) {
        return new ServerView(
                Presence.UNSEEN,
                Optional.empty(),
                PostgresReport.of(ServerState.UNKNOWN),
                true,
                false,
                false,
                Optional.empty(),
                false,
                false,
                false,
                Optional.empty(),
                Optional.empty(),
                false,
                Optional.empty(),
                false,
                true,
                false,
                now,
                now,
                false,
                false,
                AssignmentAge.unknown(now),
                Optional.empty(),
                now,
                now,
                now,
                0,
                StorageView.NONE,
                WriteDeadline.none(now));
    }

    boolean isUp() {
        return presence == Presence.UP;
    }

    boolean isDown() {
        return presence == Presence.DOWN;
    }

    /** The whole data directory that was found, if one was. */
    Optional<DataDirectory.Present> data() {
        return directory.flatMap(
                found -> found instanceof DataDirectory.Present whole ? Optional.of(whole) : Optional.empty());
    }

    /** Whether this is a data directory of another cluster than {@code ours}. */
    boolean isForeignTo(SystemIdentifier ours) {
        return data().filter(whole -> !whole.system().equals(ours)).isPresent();
    }

    /** Processes are there from now on, or may be. */
    ServerView up(boolean writes, long now) {
        return with()
                .presence(Presence.UP)
                .deadline(deadline.withoutServer())
                .storage(storage.afterStartOrStop())
                .seen(PostgresReport.of(ServerState.UNKNOWN)
                    .withSupplies(seen.supplies().disks()))
                .mayWrite(writes)
                .doomed(false)
                .crashed(false)
                .crashCause(Optional.empty())
                .exitHeard(false)
                .endWanted(false)
                .endSought(false)
                .endOfWal(Optional.empty())
                .following(Optional.empty())
                .streamedIn(Optional.empty())
                .detached(false)
                .converged(false)
                .gatheredNanos(now)
                .sinceNanos(now)
                .appliedNanos(now)
                .build();
    }

    /** No process is left. */
    ServerView down(long now) {
        return with()
                .endWanted(mayWrite && presence == Presence.UP)
                .presence(Presence.DOWN)
                .deadline(deadline.withoutServer())
                .storage(storage.afterStartOrStop())
                .directory(Optional.empty())
                .seen(PostgresReport.of(ServerState.STOPPED)
                    .withSupplies(seen.supplies().disks()))
                .mayWrite(false)
                .doomed(false)
                .endSought(false)
                .endOfWal(Optional.empty())
                .following(Optional.empty())
                .streamedIn(Optional.empty())
                .detached(false)
                .converged(false)
                .affirmed(false)
                .bidden(false)
                .sinceNanos(now)
                .build();
    }

    boolean shouldAcceptLogins(Duty duty) {
        var state = seen.state();
        return isUp()
                && !doomed
                && !FrozenPrimary.isShownBy(seen)
                && !duty.isStarting()
                && !duty.isStopping()
                && (state == ServerState.RUNNING || state == ServerState.UNKNOWN);
    }
}
