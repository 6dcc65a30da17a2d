package io.matriarch.agent.rules;

import io.matriarch.agent.postgres.PostgresServer.DataDirectory;
import io.matriarch.agent.postgres.PostgresServer.Upstream;
import io.matriarch.agent.state.AssignmentAge;
import io.matriarch.agent.state.RunningWork;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.SystemIdentifier;
import io.matriarch.protocol.report.FrozenPrimary;
import io.matriarch.protocol.report.PostgresReport;
import io.matriarch.protocol.report.PostgresReport.ServerState;
import io.matriarch.protocol.value.Withers;
import java.util.Optional;

/**
 * What is known of the server.
 *
 * @param directory the data directory, if it has been inspected since it last changed
 * @param lastPoll the result of the last poll
 * @param mayWrite whether it may accept writes, now or as soon as what was begun succeeds; false only on proof
 * @param mustKill whether it has to be killed before anything else: it has crashed and may have left processes, or could
 *     not be stopped
 * @param crashed whether it last exited unexpectedly
 * @param crashCause why, if that is known
 * @param exitReported whether a postmaster's exit was reported since the last poll
 * @param needsEndOfWal whether it last ran as primary: then the end of its WAL decides what happens next
 * @param endOfWalSearched whether that end has been searched for since it stopped
 * @param following the upstream that a running standby is configured with
 * @param restoring whether it is configured to fetch WAL from the archive
 * @param streamedIn the epoch of the primary that it was last seen streaming from, in quorum mode
 * @param detached whether a running standby is known to have no upstream
 * @param hasReplacedData whether a data directory that a clone replaced may still exist
 * @param converged whether it has its slots, and a primary its roles and databases
 * @param convergedNanos when those were last applied
 * @param standbysChangedNanos when it was promoted, or the standbys that decide about its slots last changed
 * @param affirmed whether, since it stopped, etcd has recorded that this primary goes on, or has not answered for a
 *     requested restart
 * @param reassigned whether a new assignment has come since it stopped, which is the orchestrator's decision after a crash
 * @param assignment whether the assignment is known to be current
 * @param demotesAt when an unavailable primary demotes itself ({@link SelfDemotion})
 * @param sinceNanos when it came up, or went down
 * @param appliedNanos when a standby was last seen to apply WAL, or to have none to apply
 * @param blockCheckedNanos when the primary was last asked whether its commits wait for a blocked replay here
 * @param firstValidPoll polls with a lower id began before the last change of the server, and are ignored
 * @param storage what checks of its WAL have found
 * @param deadline whether it has a write deadline, and whether that has frozen it
 */
@Withers
public record ServerView(
        Presence presence,
        Optional<DataDirectory> directory,
        PostgresReport lastPoll,
        boolean mayWrite,
        boolean mustKill,
        boolean crashed,
        Optional<String> crashCause,
        boolean exitReported,
        boolean needsEndOfWal,
        boolean endOfWalSearched,
        Optional<Lsn> endOfWal,
        Optional<Upstream> following,
        boolean restoring,
        Optional<Epoch> streamedIn,
        boolean detached,
        boolean hasReplacedData,
        boolean converged,
        long convergedNanos,
        long standbysChangedNanos,
        boolean affirmed,
        boolean reassigned,
        AssignmentAge assignment,
        Optional<Long> demotesAt,
        long sinceNanos,
        long appliedNanos,
        long blockCheckedNanos,
        long firstValidPoll,
        StorageView storage,
        WriteDeadline deadline)
        implements ServerViewBuilder.With {

    /** Whether there are processes. */
    enum Presence {
        /** Not checked yet. */
        UNCHECKED,
        /** None is left. */
        DOWN,
        /** There are, or may be. */
        UP
    }

    static ServerView unchecked(long now) {
        return new ServerView(
                Presence.UNCHECKED,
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

    public boolean isDown() {
        return presence == Presence.DOWN;
    }

    /** The data directory, if it is complete. */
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
        return with().presence(Presence.UP)
                .deadline(deadline.withoutServer())
                .storage(storage.afterStartOrStop())
                .lastPoll(PostgresReport.of(ServerState.UNKNOWN)
                        .withSupplies(lastPoll.supplies().disks()))
                .mayWrite(writes)
                .mustKill(false)
                .crashed(false)
                .crashCause(Optional.empty())
                .exitReported(false)
                .needsEndOfWal(false)
                .endOfWalSearched(false)
                .endOfWal(Optional.empty())
                .following(Optional.empty())
                .streamedIn(Optional.empty())
                .detached(false)
                .converged(false)
                .standbysChangedNanos(now)
                .sinceNanos(now)
                .appliedNanos(now)
                .build();
    }

    /** No process is left. */
    ServerView down(long now) {
        return with().needsEndOfWal(mayWrite && presence == Presence.UP)
                .presence(Presence.DOWN)
                .deadline(deadline.withoutServer())
                .storage(storage.afterStartOrStop())
                .directory(Optional.empty())
                .lastPoll(PostgresReport.of(ServerState.STOPPED)
                        .withSupplies(lastPoll.supplies().disks()))
                .mayWrite(false)
                .mustKill(false)
                .endOfWalSearched(false)
                .endOfWal(Optional.empty())
                .following(Optional.empty())
                .streamedIn(Optional.empty())
                .detached(false)
                .converged(false)
                .affirmed(false)
                .reassigned(false)
                .sinceNanos(now)
                .build();
    }

    public boolean shouldAcceptLogins(RunningWork work) {
        var state = lastPoll.state();
        return isUp()
                && !mustKill
                && !FrozenPrimary.isShownBy(lastPoll)
                && !work.isStarting()
                && !work.isStopping()
                && (state == ServerState.RUNNING || state == ServerState.UNKNOWN);
    }
}
