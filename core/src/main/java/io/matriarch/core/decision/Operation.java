package io.matriarch.core.decision;

import io.matriarch.protocol.access.ApiRole;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.value.Withers;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Something that runs for a while, as a view of the cluster's state and the latest observations. Nothing is stored for it. An
 * implementation that {@code RunningOperations} lists has its admission, {@code abort}, route, console card and metric.
 */
public interface Operation {

    OperationId id();

    /** A stable word, such as {@code backup}; {@code abort} takes it in place of the id. */
    String kind();

    /** For messages, such as "full backup of pg-test-1". */
    String title();

    /** Its column in the admission table. */
    Admission.Stage stage();

    /** Where it is now. */
    Progress progress();

    /**
     * Whether the deadline that it shows has passed. Code that enforces a deadline asks this, or the source of {@link
     * #progress}.
     */
    default boolean isDue(Instant now) {
        return !now.isBefore(progress().deadline());
    }

    /**
     * Why it cannot go on until a host returns or an operator acts; a command then stops waiting for it. A host that is lost during
     * the operation counts only if no deadline will end the wait.
     */
    default Optional<String> blockedBy() {
        return Optional.empty();
    }

    /** What {@code abort} does now. It loses no commit, and does not assume that an unreachable host is off. */
    Optional<Ending> abort();

    /** What {@code abort --force} does instead. */
    default Optional<Ending> force() {
        return Optional.empty();
    }

    /** Commands besides {@code abort} that may end it. Only those are shown that would be accepted. */
    default List<Exit> otherExits() {
        return List.of();
    }

    /** Its answer to a command whose verdict is {@link Admission#BY_PHASE}; empty to refuse it. */
    default Optional<Ending> answer(ClusterCommand command) {
        return Optional.empty();
    }

    /** The events that end it for a command whose verdict is {@link Admission#SUPERSEDES}. */
    default List<ClusterEvent> supersededBy(ClusterCommand command) {
        return abort().orElseThrow().events();
    }

    /** The reason for the verdict {@link Admission#NOT_READY}. */
    default String whyNotReady(Requested requested) {
        return title() + " is in progress";
    }

    /** Whether it needs exclusive use of that instance. */
    default boolean occupies(InstanceId instance) {
        return false;
    }

    /** Whether it only waits for a time. Then {@code abort} without a name means another one, if any runs. */
    default boolean isIdle() {
        return false;
    }

    /** Whether {@code other} is one of its steps. */
    default boolean includes(Operation other) {
        return false;
    }

    /** The least role that may abort it: the one that may start it. */
    default ApiRole role() {
        return ApiRole.ADMIN;
    }

    /**
     * One phase.
     *
     * @param atDeadline what happens if the phase has not ended by then
     */
    @Withers
    record Progress(String phase, Instant since, String waitsFor, Instant deadline, String atDeadline)
            implements OperationProgressBuilder.With {

        /** For work that may only be slow, and for a choice that is the operator's. */
        public static final String OVERDUE = "it is reported as overdue, and goes on";

        /** The name of a phase, from its enum constant. */
        public static String word(Enum<?> phase) {
            return phase.name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /**
     * A way to end it.
     *
     * @param continuesAs the operation whose end the caller waits for
     * @param loses what is lost, for people
     */
    record Ending(Optional<OperationId> continuesAs, List<ClusterEvent> events, String loses) {

        public static final String NOTHING = "nothing";

        /** The reason in the events of an abort. */
        public static final String BY_OPERATOR = "an operator aborted it";

        public Ending {
            events = List.copyOf(events);
        }

        public static Ending atOnce(String loses, ClusterEvent... events) {
            return new Ending(Optional.empty(), List.of(events), loses);
        }

        public static Ending through(OperationId operation, List<ClusterEvent> events, String loses) {
            return new Ending(Optional.of(operation), events, loses);
        }

        /** The same with {@code first} recorded before it. */
        public Ending after(List<ClusterEvent> first) {
            return new Ending(
                    continuesAs, Stream.concat(first.stream(), events.stream()).toList(), loses);
        }
    }

    /**
     * A command that ends it.
     *
     * @param line as it is typed
     */
    record Exit(ClusterCommand command, String line, String loses) {}

    /** What that command does to it. */
    default Optional<Ending> endedBy(ClusterCommand.Abort command) {
        return command.force() ? force().or(this::abort) : abort();
    }
}
