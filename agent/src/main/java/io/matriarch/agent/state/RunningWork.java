package io.matriarch.agent.state;

import io.matriarch.agent.postgres.PostgresServer.Progress;
import io.matriarch.protocol.value.Withers;
import java.util.Optional;

/**
 * The work under way on PostgreSQL: at most one main work, one background work that changes nothing, and a kill.
 *
 * @param killNotBefore when a kill that failed may be tried again
 * @param reconfigure whether a new configuration still has to be applied
 * @param syncChange a change of {@code synchronous_standby_names}, which may run beside the work of {@link
 *     #isOnlyConfiguring}
 * @param syncChangeNotBefore when a primary may repeat such a change that has failed
 */
@Withers
public record RunningWork(
        Optional<Entry> main,
        Optional<Entry> background,
        Optional<Long> kill,
        long killNotBefore,
        boolean reconfigure,
        Optional<Entry> syncChange,
        long syncChangeNotBefore)
        implements RunningWorkBuilder.With {

    public static RunningWork none(long now) {
        return new RunningWork(Optional.empty(), Optional.empty(), Optional.empty(), now, false, Optional.empty(), now);
    }

    public RunningWork begin(long id, ServerWork work) {
        var begun = Optional.of(new Entry(id, work, Optional.empty()));
        if (work instanceof ServerWork.Count) {
            return changingSync(begun, syncChangeNotBefore);
        }
        return work.runsInBackground() ? withBackground(begun) : withMain(begun);
    }

    public RunningWork progress(Progress progress) {
        var further = main.map(b -> new Entry(b.id(), b.work(), Optional.of(progress)));
        return withMain(further);
    }

    public RunningWork changingSync(Optional<Entry> next, long notBefore) {
        return with().syncChange(next).syncChangeNotBefore(notBefore).build();
    }

    public RunningWork end(ServerWork work) {
        if (work instanceof ServerWork.Count) {
            return changingSync(Optional.empty(), syncChangeNotBefore);
        }
        return work.runsInBackground() ? withBackground(Optional.empty()) : withMain(Optional.empty());
    }

    /** Stops waiting for a timeline comparison with the previous upstream, which may never answer. */
    public RunningWork withoutTimelineCheck() {
        return withBackground(background.filter(b -> !(b.work() instanceof ServerWork.CheckFit)));
    }

    public RunningWork killing(long id) {
        return withKill(Optional.of(id));
    }

    public RunningWork killed(long notBefore) {
        return with().kill(Optional.empty()).killNotBefore(notBefore).build();
    }

    /** Whether the next main work may begin. */
    public boolean isIdle() {
        return main.isEmpty() && kill.isEmpty() && syncChange.isEmpty();
    }

    /** Such work leaves the server's role alone, and a user's lock or a baseline can make it take minutes. */
    public boolean isOnlyConfiguring() {
        return (isRunning(ServerWork.Converge.class) || isRunning(ServerWork.Reconfigure.class))
                && kill.isEmpty()
                && syncChange.isEmpty();
    }

    public boolean mayChangeSync() {
        return isIdle() || isOnlyConfiguring();
    }

    public boolean isStarting() {
        return main.filter(b -> b.work().startsProcess()).isPresent();
    }

    public boolean isStopping() {
        return isRunning(ServerWork.Stop.class) || kill.isPresent();
    }

    public boolean isRunning(Class<? extends ServerWork> work) {
        return main.filter(b -> work.isInstance(b.work())).isPresent();
    }

    public Optional<ServerWork> workOf(long id) {
        return main.filter(b -> b.id() == id)
                .or(() -> background.filter(b -> b.id() == id))
                .or(() -> syncChange.filter(b -> b.id() == id))
                .map(Entry::work);
    }

    /** One work that has begun. */
    public record Entry(long id, ServerWork work, Optional<Progress> progress) {}
}
