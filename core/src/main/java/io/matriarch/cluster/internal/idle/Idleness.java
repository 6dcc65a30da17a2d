package io.matriarch.cluster.internal.idle;

import io.matriarch.cluster.internal.DecisionContext;
import io.matriarch.cluster.internal.Operation;
import io.matriarch.cluster.internal.backup.BackupCalendar;
import io.matriarch.cluster.internal.catalog.CatalogProgress;
import io.matriarch.cluster.internal.common.ClusterCondition;
import io.matriarch.cluster.internal.job.JobAssignments;
import io.matriarch.cluster.internal.journal.JournalGap;
import io.matriarch.failover.NodeView;
import io.matriarch.failover.FreeSpace;
import io.matriarch.protocol.cluster.InstanceState;
import io.matriarch.protocol.internal.ClosedPrimary;
import io.matriarch.protocol.internal.catalog.CatalogState;
import io.matriarch.protocol.internal.condition.Condition;
import io.matriarch.protocol.internal.disk.DiskReport;
import io.matriarch.protocol.spec.Schedule;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A cluster is idle while neither time nor an unchanged report can lead to a decision or an order. A rule that waits
 * for a time, or that reads a report's figures, needs a line here: otherwise it is only evaluated at the next change,
 * or after {@link #LONGEST}.
 */
public final class Idleness {

    private static final Duration LONGEST = Duration.ofHours(1);

    private Idleness() {}

    /**
     * The nearest deadline of an idle cluster, and empty for any other.
     *
     * @param context one in which the reactions and the calendar have just found nothing to do
     */
    public static Optional<Instant> until(DecisionContext context, List<Operation> running, BackupCalendar calendar) {
        var state = context.state();
        var now = context.now();
        if (running.size() > state.scheduled().size()
                || !isSettled(context)
                || !state.instances().values().stream().allMatch(member -> isQuiet(context, member))) {
            return Optional.empty();
        }
        return Stream.of(
                        Stream.of(now.plus(LONGEST)),
                        state.scheduled().stream().map(Schedule::due),
                        calendar.deadlines(context))
                .flatMap(deadlines -> deadlines)
                .min(Comparator.naturalOrder())
                .filter(now::isBefore);
    }

    /** Whether a decision reads something in {@code after} that {@link AgentReport#saysTheSameAs} takes for a figure. */
    public static boolean figuresMatter(NodeView before, NodeView after) {
        return FreeSpace.isExhausted(after) || !diskSteps(before).equals(diskSteps(after));
    }

    private static Optional<?> diskSteps(NodeView node) {
        return node.postgres().flatMap(server -> server.supplies().space()).map(DiskReport::steps);
    }

    private static boolean isSettled(DecisionContext context) {
        var state = context.state();
        var observations = context.observations();
        return ClusterCondition.isAllHealthy(state, observations)
                && state.leader()
                        .filter(leader -> leader.unfinished().isEmpty() && observations.isHeldBy(leader.instance()))
                        .isPresent()
                && !JournalGap.exists(state, observations)
                && !CatalogState.of(state).awaitsPrimary()
                && CatalogProgress.message(state, observations, context.now()).isEmpty()
                && JobAssignments.of(context).isEmpty();
    }

    private static boolean isQuiet(DecisionContext context, InstanceState member) {
        var node = context.observations().node(member.id());
        var leader = context.state().leader().orElseThrow().instance();
        return member.ailment().isEmpty()
                && member.integrityOrNone().pageDamage().isEmpty()
                && !FreeSpace.isExhausted(node)
                && node.reportedAfter(context.now().minus(context.timings().lateReport()))
                && node.currentReport()
                        .filter(report -> report.ailment().isEmpty()
                                && report.appeal().isEmpty()
                                && report.probe().isEmpty())
                        .filter(report ->
                                ClosedPrimary.in(Condition.in(report), leader).isEmpty())
                        .isPresent();
    }
}
