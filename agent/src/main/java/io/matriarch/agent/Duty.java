package io.matriarch.agent;

import io.matriarch.protocol.Withers;
import io.matriarch.agent.postgres.PostgresServer.Progress;
import java.util.Optional;

/**
 * The work under way on PostgreSQL: at most one main work, one background work that changes nothing, and a kill.
 *
 * @param killNotBefore when a kill that failed may be tried again
 * @param reconfigure whether a new configuration still has to be applied
 * @param count a change of {@code synchronous_standby_names}, which may run beside the work of {@link
 *     #isOnlyConfiguring}
 * @param countNotBefore when a primary may repeat such a change that has failed
 */
@Withers
record Duty(
        Optional<Busy> busy,
        Optional<Busy> side,
        Optional<Long> kill,
        long killNotBefore,
        boolean reconfigure,
        Optional<Busy> count,
        long countNotBefore)
        implements DutyBuilder.With {

    static Duty none(long now) {
        return new Duty(Optional.empty(), Optional.empty(), Optional.empty(), now, false, Optional.empty(), now);
    }

    Duty begin(long id, ServerWork work) {
        var begun = Optional.of(new Busy(id, work, Optional.empty()));
        if (work instanceof ServerWork.Count) {
            return counting(begun, countNotBefore);
        }
        return work.runsBeside()
                ? withSide(begun)
                : withBusy(begun);
    }

    Duty progress(Progress progress) {
        var further = busy.map(b -> new Busy(b.id(), b.work(), Optional.of(progress)));
        return withBusy(further);
    }

    Duty counting(Optional<Busy> next, long notBefore) {
        return with().count(next).countNotBefore(notBefore).build();
    }

    Duty end(ServerWork work) {
        if (work instanceof ServerWork.Count) {
            return counting(Optional.empty(), countNotBefore);
        }
        return work.runsBeside()
                ? withSide(Optional.empty())
                : withBusy(Optional.empty());
    }

    /** Stops waiting for a timeline comparison with the previous upstream, which may never answer. */
    Duty withoutQuestion() {
        return withSide(side.filter(b -> !(b.work() instanceof ServerWork.CheckFit)));
    }

    Duty killing(long id) {
        return withKill(Optional.of(id));
    }

    Duty killed(long notBefore) {
        return with().kill(Optional.empty()).killNotBefore(notBefore).build();
    }

    /** Whether the next main work may begin. */
    boolean isIdle() {
        return busy.isEmpty() && kill.isEmpty() && count.isEmpty();
    }

    /** Such work leaves the server's role alone, and a user's lock or a baseline can make it take minutes. */
    boolean isOnlyConfiguring() {
        return (isAt(ServerWork.Converge.class) || isAt(ServerWork.Reconfigure.class))
                && kill.isEmpty()
                && count.isEmpty();
    }

    boolean mayCount() {
        return isIdle() || isOnlyConfiguring();
    }

    boolean isStarting() {
        return busy.filter(b -> b.work().startsProcess()).isPresent();
    }

    boolean isStopping() {
        return isAt(ServerWork.Stop.class) || kill.isPresent();
    }

    boolean isAt(Class<? extends ServerWork> work) {
        return busy.filter(b -> work.isInstance(b.work())).isPresent();
    }

    Optional<ServerWork> workOf(long id) {
        return busy.filter(b -> b.id() == id)
                .or(() -> side.filter(b -> b.id() == id))
                .or(() -> count.filter(b -> b.id() == id))
                .map(Busy::work);
    }

    /** One work that has begun. */
    record Busy(long id, ServerWork work, Optional<Progress> progress) {}
}
