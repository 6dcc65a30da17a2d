package io.matriarch.core.cluster;

import io.matriarch.core.backup.BackupCalendar;
import io.matriarch.core.catalog.CatalogProgress;
import io.matriarch.core.decision.ClusterCondition;
import io.matriarch.core.decision.DecisionContext;
import io.matriarch.core.decision.Operation;
import io.matriarch.core.job.JobAssignments;
import io.matriarch.core.journal.JournalGap;
import io.matriarch.core.observation.FreeSpace;
import io.matriarch.core.observation.NodeView;
import io.matriarch.protocol.disk.DiskReport;
import io.matriarch.protocol.member.InstanceState;
import io.matriarch.protocol.report.ClosedPrimary;
import io.matriarch.protocol.report.Condition;
import io.matriarch.protocol.rollout.Schedule;
import io.matriarch.protocol.state.CatalogState;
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
        var observed = context.observed();
        return ClusterCondition.isAllHealthy(state, observed)
                && state.leader()
                        .filter(leader -> leader.unfinished().isEmpty() && observed.isHeldBy(leader.instance()))
                        .isPresent()
                && !JournalGap.exists(state, observed)
                && !CatalogState.of(state).awaitsPrimary()
                && CatalogProgress.message(context).isEmpty()
                && JobAssignments.of(context).isEmpty();
    }

    private static boolean isQuiet(DecisionContext context, InstanceState member) {
        var node = context.observed().node(member.id());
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
