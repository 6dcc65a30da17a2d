package io.matriarch.simulator.trial;

import io.matriarch.core.cluster.ClusterView;
import io.matriarch.core.decision.CommandAnswer;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.member.Membership;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.simulator.runtime.AkkaRuntime;
import io.matriarch.simulator.runtime.JournalRow;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A simulated operator who gives commands and waits for results, while virtual time advances. */
final class SimulatedOperator {

    static final Duration ANSWER = Duration.ofSeconds(5);
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

    private final AkkaRuntime runtime;
    private final World world;

    SimulatedOperator(AkkaRuntime runtime, World world) {
        this.runtime = runtime;
        this.world = world;
    }

    /**
     * A command, and its answer once that arrives.
     *
     * @param events the journal's length before the command
     */
    record Given(ClusterCommand command, int events, AtomicReference<@Nullable CommandAnswer> answer) {}

    /** What {@code list} shows; null without an answer. */
    @Nullable
    ClusterView list() {
        var view = new AtomicReference<@Nullable ClusterView>();
        world.orchestrators.view(view::set);
        runUntil(ANSWER, () -> view.get() != null);
        return view.get();
    }

    Stream<ClusterEvent> journal() {
        return world.orchestrators.journal().stream().map(JournalRow::event);
    }

    /**
     * Any declaration can start a rollout of pending parameters, which may end in a switchover. A standby is a
     * candidate only once it has joined.
     */
    boolean isAtRest() {
        var state = state();
        return state.change().isEmpty()
                && state.rollout().isEmpty()
                && state.instances().values().stream().allMatch(instance -> instance.membership() == Membership.JOINED);
    }

    /** A complaint if the cluster does not become healthy and idle. */
    Optional<String> settles() {
        return within(
                TIMEOUT,
                "all replicas are streaming and no operation is in progress",
                () -> world.isHealthy() && isAtRest());
    }

    ClusterSettings declared() {
        return state().settings();
    }

    private ClusterState state() {
        return journal().reduce(ClusterState.unknown(world.spec.name()), ClusterState::evolve, (_, last) -> last);
    }

    /** Null without an answer. */
    @Nullable
    CommandAnswer answerTo(ClusterCommand command) {
        return answer(give(command));
    }

    Optional<String> accepted(ClusterCommand command) {
        return accepted(give(command));
    }

    Optional<String> accepted(Given given) {
        return answer(given) instanceof CommandAnswer.Accepted accepted
                ? AnswerChecks.complaint(given.command(), accepted, journalSince(given))
                : Optional.of("%s was not accepted: %s".formatted(given.command(), given.answer()));
    }

    Optional<String> refused(ClusterCommand command) {
        var given = give(command);
        return answer(given) instanceof CommandAnswer.Refused refused
                ? AnswerChecks.complaint(command, refused, journalSince(given))
                : Optional.of("%s was not refused".formatted(command));
    }

    List<JournalRow> journalSince(Given given) {
        var all = world.orchestrators.journal();
        return all.subList(given.events(), all.size());
    }

    Given give(ClusterCommand command) {
        var given = new Given(command, world.orchestrators.journal().size(), new AtomicReference<>());
        world.orchestrators.execute(command, given.answer()::set);
        return given;
    }

    private @Nullable CommandAnswer answer(Given given) {
        runUntil(ANSWER, () -> given.answer().get() != null);
        return given.answer().get();
    }

    Optional<String> within(Duration timeout, String what, BooleanSupplier isSo) {
        return runUntil(timeout, isSo)
                ? Optional.empty()
                : Optional.of("timed out after %d s waiting until %s".formatted(timeout.toSeconds(), what));
    }

    boolean runUntil(Duration timeout, BooleanSupplier isSo) {
        var limit = runtime.time().nowNanos() + timeout.toNanos();
        while (!isSo.getAsBoolean() && runtime.time().nowNanos() < limit) {
            runtime.runUntil(runtime.time().nowNanos() + POLL_INTERVAL.toNanos());
        }
        return isSo.getAsBoolean();
    }
}
