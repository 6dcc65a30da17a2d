package io.matriarch.simulator.mutant;

import io.matriarch.agent.state.PersistedState;
import io.matriarch.agent.state.ServerWork;
import io.matriarch.core.failover.DetachedStandbys;
import io.matriarch.etcd.lease.LeaderSnapshot;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.leadership.StandbyRecord;
import io.matriarch.protocol.leadership.StandbySet;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** Hooks that plant bugs in quorum mode. */
public final class QuorumHooks {

    private QuorumHooks() {}

    /** The newest accepted epoch, whether or not it is persisted. */
    public static Optional<Epoch> theNewest(Optional<Epoch> kept, Object step) {
        return kept.map(_ -> ((PersistedState) PrivateAccess.value(step, "persisted")).accepted());
    }

    /** Configures PostgreSQL before etcd records the set. */
    public static void tellFirst(Object step, StandbyRecord next, long revision) {
        if (PrivateAccess.callBoolean(PrivateAccess.value(step, "work"), "isIdle")) {
            PrivateAccess.call(step, "begin", new ServerWork.Count(next.epoch(), next.current(), false));
        }
        PrivateAccess.callStatic(step, "io.matriarch.agent.rules.LeaseRules", "record", step, next, revision);
    }

    /** Drops the former synchronous standby sets. */
    public static StandbyRecord withoutFormer(StandbyRecord record) {
        return record.completed();
    }

    /** Only the last set counts. */
    public static List<StandbySet> onlyCurrent(StandbyRecord record) {
        return List.of(record.current());
    }

    /** One too few. */
    public static int oneLess(int pledges) {
        return pledges - 1;
    }

    /** Takes the minimum instead of the maximum. */
    public static <T> Optional<T> least(Stream<T> some, Comparator<? super T> order) {
        return some.min(order);
    }

    /** The end of WAL from before the last WAL sender reloaded. */
    public static Optional<Lsn> theBarrier(Optional<Lsn> end, Object step) {
        var applied = (Optional<?>) PrivateAccess.value(PrivateAccess.value(step, "sync"), "applied");
        return applied.map(known -> ((Optional<?>) PrivateAccess.value(known, "barrier")).map(Lsn.class::cast))
                .orElse(end);
    }

    /** Takes a set that is already in force. */
    public static StandbySet theFirst(Collection<StandbySet> sets, InstanceId leader) {
        return sets.iterator().next();
    }

    /** Assumes that the synchronous standby set has not changed. */
    public static long asCounted(
            LeaderSnapshot now, LeaderSnapshot seen, String self, Epoch epoch, Optional<Long> counted) {
        return counted.orElseThrow();
    }

    /** All detached standbys, regardless of their positions. */
    public static Collection<InstanceId> allThatDetached(DetachedStandbys detached, Object position) {
        return detached.instances();
    }

    /** Compares LSNs and ignores timelines. */
    public static int byPositionAlone(Comparator<?> order, Object one, Object other) {
        return ((Lsn) PrivateAccess.value(one, "lsn")).compareTo((Lsn) PrivateAccess.value(other, "lsn"));
    }

    /** Leaves the epoch out of a standby's name. */
    public static Optional<String> withoutEpoch(Optional<Epoch> epoch, Function<Epoch, String> name) {
        return Optional.empty();
    }
}
