package io.matriarch.agent.state;

import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.leadership.StandbyName;
import io.matriarch.protocol.leadership.StandbySet;
import io.matriarch.protocol.report.PostgresReport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Which standbys keep up with a primary that may go on without them (ADR 66). A standby keeps up while it has flushed what the primary had a
 * second ago. Times are nanoseconds for which the primary was observed.
 *
 * @param polledAt the monotonic time of the last poll
 * @param positions where the primary's WAL ended at the polls of the last second and the one before, oldest first
 */
public record StandbyLag(
        Epoch epoch, long polledAt, List<Position> positions, SortedMap<InstanceId, Standby> standbys) {

    public static final StandbyLag NONE = new StandbyLag(Epoch.NONE, 0, List.of(), new TreeMap<>());

    private static final long KEEPS_UP_WITHIN = Duration.ofSeconds(1).toNanos();

    /** A commit has then waited for 3.5 s. The rest of the promised 5 s is for the polls, the journal, etcd and the reload. */
    private static final long MOST_BEHIND = Duration.ofMillis(2_500).toNanos();

    /** So many seconds of keeping up make up for one second behind. Short stalls that follow each other therefore add up. */
    private static final int RECOVERY_RATE = 10;

    /** How long a standby has to keep up, by the number of times that it has been dropped. No failover may be possible meanwhile. */
    private static final List<Duration> ADMIT_AFTER =
            List.of(Duration.ofSeconds(1), Duration.ofSeconds(5), Duration.ofSeconds(30), Duration.ofSeconds(60));

    private static final long FORGET_DROPS_AFTER = Duration.ofMinutes(10).toNanos();

    /** After a longer gap between polls the primary itself may have stalled, which is no standby's lag. */
    private static final long LONGEST_GAP = Duration.ofSeconds(1).toNanos();

    record Position(long at, Lsn end) {}

    /**
     * What one poll shows of one standby.
     *
     * @param flushed the last position that it confirmed while it streamed
     * @param assigned whether it is in the synchronous set of the assignment
     */
    record Poll(Lsn flushed, boolean streams, boolean keepsUp, boolean assigned) {

        private boolean isHealthy() {
            return streams && keepsUp;
        }
    }

    /**
     * @param behind for how long it has not kept up, less what it has made up for
     * @param lagging whether it must not be synchronous
     * @param since when its wait for admission began, or when it was admitted
     */
    record Standby(Poll last, long behind, boolean lagging, long since, int drops) {

        private Standby after(Poll poll, boolean isNeeded, long elapsed, long now) {
            var total = poll.keepsUp() ? behind - recovered(elapsed) : last.keepsUp() ? behind : behind + elapsed;
            var owed = Math.clamp(total, 0, MOST_BEHIND);
            var hasFailed = !poll.keepsUp() && owed == MOST_BEHIND;
            if (lagging) {
                return mayBeAdmitted(poll, isNeeded, now)
                        ? new Standby(poll, 0, false, now, drops)
                        : new Standby(poll, owed, true, hasFailed || !poll.streams() ? now : since, drops);
            }
            var recent = now - since < FORGET_DROPS_AFTER ? drops : 0;
            // The decider drops a lost standby sooner than its lag would.
            return hasFailed || (!poll.assigned() && !poll.isHealthy())
                    ? new Standby(poll, MOST_BEHIND, true, now, last.assigned() ? recent + 1 : recent)
                    : new Standby(poll, owed, false, since, recent);
        }

        private static long recovered(long elapsed) {
            return elapsed / RECOVERY_RATE;
        }

        private boolean mayBeAdmitted(Poll poll, boolean isNeeded, long now) {
            return poll.isHealthy()
                    && now - since
                            >= admitAfter(isNeeded && !poll.assigned() ? 0 : drops)
                                    .toNanos();
        }
    }

    public StandbyLag {
        positions = List.copyOf(positions);
        standbys = Collections.unmodifiableSortedMap(new TreeMap<>(standbys));
    }

    private static Duration admitAfter(int drops) {
        return ADMIT_AFTER.get(Math.min(drops, ADMIT_AFTER.size() - 1));
    }

    /** After a poll of the primary of {@code current}, whose WAL ends at {@code end}. */
    public StandbyLag polled(
            Epoch current,
            List<InstanceId> members,
            StandbySet assigned,
            List<PostgresReport.StandbyLink> links,
            Lsn end,
            long nanos) {
        var before = current.equals(epoch) ? this : NONE;
        var elapsed = before.positions.isEmpty() ? 0 : Math.min(nanos - polledAt, LONGEST_GAP);
        var now = before.positions.isEmpty() ? 0 : before.positions.getLast().at() + elapsed;
        var trail = new ArrayList<>(before.positions);
        trail.add(new Position(now, end));
        while (trail.size() > 1 && now - trail.get(1).at() >= KEEPS_UP_WITHIN) {
            trail.removeFirst();
        }
        var polls = new TreeMap<InstanceId, Poll>();
        members.forEach(id -> polls.put(id, before.poll(id, current, assigned, links, trail.getFirst())));
        // A standby that still waits for its admission is better than going on alone, which would cost a checkpoint
        // too.
        var isNeeded = polls.values().stream()
                        .filter(poll -> poll.assigned() && poll.keepsUp())
                        .count()
                < assigned.acknowledgements();
        var next = new TreeMap<InstanceId, Standby>();
        polls.forEach((id, poll) -> next.put(
                id,
                before.standby(id)
                        .map(standby -> standby.after(poll, isNeeded, elapsed, now))
                        .orElseGet(() -> new Standby(poll, 0, !poll.assigned(), now, 0))));
        return new StandbyLag(current, nanos, trail, next);
    }

    private Poll poll(
            InstanceId id, Epoch current, StandbySet assigned, List<PostgresReport.StandbyLink> links, Position due) {
        var confirmed = confirmedBy(StandbyName.of(id, Optional.of(current)), links);
        var flushed = confirmed
                .or(() -> standby(id).map(standby -> standby.last().flushed()))
                .orElse(Lsn.ZERO);
        return new Poll(
                flushed,
                confirmed.isPresent(),
                flushed.isAtLeast(due.end()),
                assigned.standbys().contains(id));
    }

    private Optional<Standby> standby(InstanceId id) {
        return Optional.ofNullable(standbys.get(id));
    }

    /** PostgreSQL does not count a standby that is still catching up. */
    private static Optional<Lsn> confirmedBy(String name, List<PostgresReport.StandbyLink> links) {
        return links.stream()
                .filter(link ->
                        link.applicationName().equals(name) && link.state().equals("streaming"))
                .flatMap(link -> link.flushed().stream())
                .reduce(Lsn::max);
    }

    /** The standbys that must not be synchronous now. */
    public List<InstanceId> lagging() {
        return standbys.entrySet().stream()
                .filter(standby -> standby.getValue().lagging())
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Whether commits wait for {@code set} because of standbys that have to leave it. */
    public boolean holdsCommits(StandbySet set) {
        return set.standbys().stream()
                        .flatMap(id -> standby(id).stream())
                        .filter(standby -> standby.lagging() && !standby.last().keepsUp())
                        .count()
                >= set.detachmentsNeeded();
    }
}
