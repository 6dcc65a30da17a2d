package io.matriarch.core.catalog;

import io.matriarch.core.decision.DecisionContext;
import io.matriarch.core.observation.Observations;
import io.matriarch.protocol.agent.ToAgent;
import io.matriarch.protocol.catalog.CatalogOrder;
import io.matriarch.protocol.catalog.CatalogReport;
import io.matriarch.protocol.event.CatalogEvents.CatalogChangeAbandoned;
import io.matriarch.protocol.event.CatalogEvents.CatalogChanged;
import io.matriarch.protocol.event.CatalogEvents.CatalogRepaired;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.leadership.Leadership;
import io.matriarch.protocol.report.AgentReport;
import io.matriarch.protocol.report.DatabaseObjectsReport;
import io.matriarch.protocol.report.ParameterReport;
import io.matriarch.protocol.report.PostgresReport;
import io.matriarch.protocol.state.CatalogState;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.protocol.state.Lifecycle;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Carries the open generation to the primary, and what the primary has done into the journal. */
public final class CatalogProgress {

    /** After this, the catalog may have been changed by hand in ways that the plan has not shown. */
    static final Duration LIMIT = Duration.ofHours(1);

    private CatalogProgress() {}

    /** What follows from the report of a healthy primary. */
    public static List<ClusterEvent> events(DecisionContext context) {
        var state = context.state();
        var now = context.now();
        var leader = state.leader().orElseThrow();
        var report = report(context.observed(), leader);
        var catalog = CatalogState.of(state);
        var events = new ArrayList<ClusterEvent>();
        catalog.order()
                .flatMap(order -> progress(report, order).isPresent()
                        ? change(order, progress(report, order).get(), leader, now)
                        : obstacle(state, order, now).map(why -> new CatalogChangeAbandoned(why, order.drops(), now)))
                .ifPresent(events::add);
        report.repairs().reversed().stream()
                .takeWhile(repair -> !catalog.lastRepair().equals(Optional.of(repair.at())))
                .toList()
                .reversed()
                .forEach(repair -> events.add(new CatalogRepaired(leader.instance(), repair, now)));
        return events;
    }

    /** The message for the primary, until it reports that it has the open generation. */
    public static Optional<ToAgent.ChangeCatalog> message(DecisionContext context) {
        var state = context.state();
        var observed = context.observed();
        var open = CatalogState.of(state).order();
        if (open.isEmpty()
                || state.lifecycle() != Lifecycle.MANAGED
                || state.isOutdated()
                || state.isStandby()
                || state.change().isPresent()
                || state.handsOff().isPresent()
                || obstacle(state, open.get(), context.now()).isPresent()) {
            return Optional.empty();
        }
        return state.leader()
                .filter(leader -> server(observed, leader)
                        .filter(PostgresReport::isWritable)
                        .isPresent())
                .filter(leader -> !hasLaterEpoch(state, observed, leader))
                .filter(leader -> progress(report(observed, leader), open.get()).isEmpty())
                .map(leader -> new ToAgent.ChangeCatalog(
                        open.get(), state.settingsOf(leader.instance()).databaseObjectsDigest()));
    }

    /** The journal is older than the cluster then, and the generation may have ended since. */
    private static boolean hasLaterEpoch(ClusterState state, Observations observed, Leadership leader) {
        return observed.node(leader.instance())
                .currentReport()
                .filter(report -> state.epoch().isBefore(report.accepted()))
                .isPresent();
    }

    private static Optional<ClusterEvent> change(
            CatalogOrder order, CatalogReport.Progress progress, Leadership leader, Instant now) {
        if (progress.rest().equals(order)) {
            return Optional.empty();
        }
        // The report also has what an earlier event has recorded.
        var changes = progress.changes().stream()
                .filter(change -> order.retries()
                        .map(retries -> retries.stream()
                                .anyMatch(retry ->
                                        retry.statement().map(change::equals).orElse(true)))
                        .orElse(true))
                .toList();
        var dropped =
                progress.dropped().stream().filter(order.drops()::contains).toList();
        return Optional.of(new CatalogChanged(leader.instance(), changes, dropped, progress.rest(), now));
    }

    private static Optional<String> obstacle(ClusterState state, CatalogOrder order, Instant now) {
        if (state.settings().databaseSettings().upstream().isPresent()) {
            return Optional.of("the cluster has become a standby cluster");
        }
        return state.leader().flatMap(leader -> {
            if (order.restoredIn().filter(leader.epoch()::isBefore).isPresent()) {
                return Optional.of("the restored data were not promoted");
            }
            // Building a primary can take days.
            var since =
                    order.cause() == CatalogOrder.Cause.APPLY || leader.since().isBefore(order.openedAt())
                            ? order.openedAt()
                            : leader.since();
            return order.retries().isEmpty() && now.isAfter(since.plus(LIMIT))
                    ? Optional.of(
                            "no primary has confirmed it within an hour; run `matriarch apply` again, and for a drop, once without its entry and once with it")
                    : Optional.empty();
        });
    }

    private static Optional<CatalogReport.Progress> progress(CatalogReport report, CatalogOrder order) {
        return report.progress().filter(progress -> progress.rest().continues(order));
    }

    private static CatalogReport report(Observations observed, Leadership leader) {
        return server(observed, leader)
                .flatMap(PostgresReport::parameters)
                .flatMap(ParameterReport::contents)
                .flatMap(DatabaseObjectsReport::catalog)
                .orElse(CatalogReport.NONE);
    }

    private static Optional<PostgresReport> server(Observations observed, Leadership leader) {
        return observed.node(leader.instance()).currentReport().map(AgentReport::postgres);
    }
}
