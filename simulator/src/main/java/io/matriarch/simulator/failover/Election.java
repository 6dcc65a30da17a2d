package io.matriarch.simulator.failover;

import io.matriarch.protocol.evidence.CandidateVerdict;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.leadership.Leadership;
import io.matriarch.protocol.member.Membership;
import io.matriarch.protocol.report.PostgresReport;
import io.matriarch.protocol.report.PostgresReport.ServerRole;
import io.matriarch.protocol.report.PostgresReport.ServerState;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.simulator.invariant.Declared;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The choice of a new primary with what was known at the time, evaluated independently of the product.
 *
 * @param timeline the old primary's
 * @param forkedAt where that begins
 * @param mayLackBytes how far the chosen one may be behind
 * @param known the last report of each instance
 * @param leadersEnd the old primary's last reported WAL position; it reports none while it starts
 * @param mustHave the end of the old leader's WAL, when the chosen one has to have all of it
 * @param tried candidates whose promotion failed, in order; they rank last
 * @param surelyThere whether an instance was certainly connected, and so had to be considered
 */
record Election(
        ClusterState state,
        Leadership leader,
        Timeline timeline,
        Lsn forkedAt,
        InstanceId chosen,
        long mayLackBytes,
        SortedMap<InstanceId, PostgresReport> known,
        Lsn leadersEnd,
        Optional<Lsn> mustHave,
        List<InstanceId> tried,
        Predicate<InstanceId> surelyThere) {

    /** Why the choice is wrong, if it is. */
    Optional<String> complaint() {
        return objection(chosen)
                .map(why -> "%s was chosen although %s".formatted(chosen, why))
                .or(this::missing)
                .or(this::better);
    }

    /** A standby that had all of the primary's WAL and could have been promoted at once. */
    Optional<InstanceId> successor() {
        return state.instances().keySet().stream()
                .filter(id -> !id.equals(leader.instance()) && !tried.contains(id))
                .filter(id -> !isOnAnOlderTimeline(id) && objection(id).isEmpty() && surelyThere.test(id))
                .filter(id -> mustHave.filter(position(id)::isAtLeast).isPresent())
                .findFirst();
    }

    /**
     * A complaint if the event understates the lag of a candidate, or gives a lag that the reports cannot show.
     *
     * @param readable where the damaged WAL of an instance ends, which its agent knows also if the server reports no position
     */
    Optional<String> understated(List<CandidateVerdict> candidates, Function<InstanceId, Optional<Lsn>> readable) {
        for (var verdict : candidates) {
            var id = verdict.instance();
            var lag = verdict.lagBytes();
            if (lag.isPresent() && verdict.verdict() != CandidateVerdict.Verdict.REJECTED && isLeftBehind(id)) {
                return Optional.of("%s is recorded as lagging by %d bytes, but it was on a timeline long before %s"
                        .formatted(id, lag.get(), timeline));
            }
            var has = readable.apply(id)
                    .map(end -> isOnAnOlderTimeline(id) ? end.min(forkedAt) : end)
                    .orElseGet(() -> shared(id));
            var least = mustHave.orElseGet(this::mostKnown).bytesAheadOf(has);
            if (lag.isPresent() && lag.get() < least) {
                return Optional.of("%s is recorded as lagging by %d bytes, but was known to lag by %d"
                        .formatted(id, lag.get(), least));
            }
        }
        return Optional.empty();
    }

    private Optional<String> missing() {
        return mustHave.filter(end -> !position(chosen).isAtLeast(end))
                .map(end -> "%s was chosen with WAL up to %s, but the primary had reported WAL up to %s"
                        .formatted(chosen, position(chosen), end));
    }

    private Optional<String> better() {
        return state.instances().keySet().stream()
                .filter(other -> !other.equals(leader.instance()) && !other.equals(chosen))
                .filter(other -> !isOnAnOlderTimeline(other))
                .filter(other -> objection(other).isEmpty() && surelyThere.test(other))
                .filter(this::comesFirst)
                .findFirst()
                .map(other -> "%s was chosen with WAL up to %s%s, but %s had %s"
                        .formatted(
                                chosen,
                                position(chosen),
                                tried.contains(chosen) ? " after its promotion had already failed" : "",
                                other,
                                position(other)));
    }

    private boolean comesFirst(InstanceId other) {
        var order = Integer.compare(tried.indexOf(other), tried.indexOf(chosen));
        if (order != 0) {
            return order < 0;
        }
        return shared(other).equals(shared(chosen))
                ? position(other).equals(position(chosen)) && isPreferred(other)
                : shared(other).isAtLeast(shared(chosen));
    }

    private boolean isPreferred(InstanceId other) {
        return Declared.isPreferred(
                state.instance(other).orElseThrow().spec(),
                Objects.requireNonNull(known.get(other)),
                state.instance(chosen).orElseThrow().spec(),
                Objects.requireNonNull(known.get(chosen)));
    }

    /** Why {@code id} is not eligible, by the reports alone. */
    private Optional<String> objection(InstanceId id) {
        var instance = state.instance(id);
        var server = Optional.ofNullable(known.get(id));
        if (instance.isEmpty() || server.isEmpty()) {
            return Optional.of("it had not reported");
        }
        if (!Declared.mayBePromoted(instance.get().spec())
                || instance.get().membership() == Membership.EXPECTED
                || instance.get().task().isPresent()) {
            return Optional.of("it was %s, declared %s, with task %s"
                    .formatted(
                            instance.get().membership(),
                            instance.get().spec(),
                            instance.get().task()));
        }
        // A forced failover accepts any lag if there is no better candidate.
        var mayLackAnything = mayLackBytes == Long.MAX_VALUE && id.equals(chosen);
        var mayBeStopped = mayLackAnything
                && server.get().state() == ServerState.STOPPED
                && known.entrySet().stream()
                        .noneMatch(other -> !other.getKey().equals(leader.instance())
                                && other.getValue().state() == ServerState.RUNNING
                                && surelyThere.test(other.getKey()));
        if (!mayBeStopped
                && (server.get().state() != ServerState.RUNNING
                        || server.get()
                                .role()
                                .filter(ServerRole.STANDBY::equals)
                                .isEmpty())) {
            return Optional.of("its PostgreSQL was %s as %s"
                    .formatted(server.get().state(), server.get().role()));
        }
        if (isLeftBehind(id) && !mayLackAnything) {
            return Optional.of("it was on timeline %s and the primary on %s"
                    .formatted(server.get().timeline().get(), timeline));
        }
        var lag = mostKnown().bytesAheadOf(shared(id));
        return lag > mayLackBytes
                ? Optional.of(
                        "its replication lag of %d bytes exceeded the limit of %d bytes".formatted(lag, mayLackBytes))
                : Optional.empty();
    }

    private boolean isOnAnOlderTimeline(InstanceId id) {
        return olderTimeline(id).isPresent();
    }

    /** Whether it is two or more timelines behind, so that the point where its WAL diverges is unknown. */
    private boolean isLeftBehind(InstanceId id) {
        return olderTimeline(id)
                .filter(own -> own.value() + 1 != timeline.value())
                .isPresent();
    }

    /** Its timeline, if that is older than the primary's. */
    private Optional<Timeline> olderTimeline(InstanceId id) {
        return Optional.ofNullable(known.get(id))
                .flatMap(PostgresReport::timeline)
                .filter(own -> own.compareTo(timeline) < 0);
    }

    /** How much of the primary's WAL it has. On the previous timeline that ends at the fork. */
    private Lsn shared(InstanceId id) {
        return isOnAnOlderTimeline(id) ? position(id).min(forkedAt) : position(id);
    }

    private Lsn position(InstanceId id) {
        return Optional.ofNullable(known.get(id))
                .flatMap(PostgresReport::position)
                .orElse(Lsn.ZERO);
    }

    private Lsn mostKnown() {
        return known.entrySet().stream()
                .filter(server -> server.getValue().system().isEmpty()
                        || server.getValue().system().equals(state.system()))
                .map(server -> position(server.getKey()))
                .reduce(leadersEnd, Lsn::max);
    }
}
