package io.matriarch.core.plan;

import io.matriarch.core.cluster.AgentTasks;
import io.matriarch.core.cluster.ModelCluster;
import io.matriarch.core.decision.DecisionContext;
import io.matriarch.core.leadership.ModelHost;
import io.matriarch.protocol.drain.ClientsReport;
import io.matriarch.protocol.host.Software;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.job.JobResult;
import io.matriarch.protocol.job.JobStatus;
import io.matriarch.protocol.job.SideJob;
import io.matriarch.protocol.leadership.StandbyName;
import io.matriarch.protocol.report.AgentReport;
import io.matriarch.protocol.report.IntegrityReport;
import io.matriarch.protocol.report.PostgresReport;
import io.matriarch.protocol.report.SlotReport;
import io.matriarch.protocol.report.StorageReport;
import io.matriarch.protocol.site.PeerServer;
import io.matriarch.protocol.site.SiteRecord;
import io.matriarch.protocol.site.SiteReport;
import io.matriarch.protocol.site.SiteRole;
import io.matriarch.protocol.state.SitePair;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** What the hosts of a {@link ModelCluster} report beyond their roles, so that a command has something to harm. */
final class BusyHosts {

    static final NodeAddress PEER = new NodeAddress("10.9.0.1");

    /** A declaration with this parameter needs a restart of every member. */
    static final String NEEDS_RESTART = "shared_buffers";

    private BusyHosts() {}

    static String transactionOn(InstanceId id) {
        return "pid 7 (%s)".formatted(id);
    }

    /** Every running server has a transaction that outlasts any drain. */
    static AgentReport withOpenTransaction(DecisionContext context, AgentReport report) {
        if (report.postgres().state() != PostgresReport.ServerState.RUNNING) {
            return report;
        }
        var id = report.instance();
        // Orders go out right after the last reports. A round later the lease in them would look too short.
        var sentAt = context.observed().node(id).reportedAt().orElse(context.now());
        var sent = DecisionContext.preview(context.state(), context.observed(), sentAt);
        var progress = AgentTasks.drain(sent, context.state().instance(id).orElseThrow())
                .map(order -> new ClientsReport.Progress(
                        order.operation(),
                        order.prewarm().isPresent() ? ClientsReport.Phase.PREWARMED : ClientsReport.Phase.OVERDUE))
                .or(() -> context.observed()
                        .node(id)
                        .report()
                        .flatMap(AgentReport::clients)
                        .flatMap(ClientsReport::progress));
        return report.withClients(new ClientsReport(List.of(transactionOn(id)), progress));
    }

    static AgentReport stoppedWhileDrained(DecisionContext context, AgentReport report) {
        var id = report.instance();
        var phase = context.state().instance(id).orElseThrow().hostOrNone().phase();
        return phase.keepsStopped() && !context.state().isLedBy(id)
                ? report.with(report.postgres().withState(PostgresReport.ServerState.STOPPED))
                : report;
    }

    /** Work on a host waits for its survey. */
    static AgentReport surveyed(AgentReport report) {
        return surveyed(report, List.of());
    }

    private static AgentReport surveyed(AgentReport report, List<JobStatus> jobs) {
        var integrity = new IntegrityReport(
                Optional.empty(), Optional.empty(), jobs, List.of(), Optional.of(Software.NONE), Optional.empty());
        return report.withStorage(Optional.of(StorageReport.NONE.with(integrity)));
    }

    /** The first member has a slot that no standby has copied. */
    static AgentReport withUnreadySlot(AgentReport report) {
        return report.postgres()
                .parameters()
                .filter(_ -> report.instance().seq() == 1 && report.postgres().isWritable())
                .map(parameters -> report.with(report.postgres().with(parameters.with(SlotReport.of(List.of("feed"))))))
                .orElse(report);
    }

    /** Every branch accepts connections at once. */
    static AgentReport withOpenBranches(DecisionContext context, AgentReport report) {
        var opened = new JobResult(Duration.ZERO, Optional.empty(), List.of(), Optional.empty(), Optional.of(15_432));
        var jobs = context.state().instance(report.instance()).orElseThrow().integrityOrNone().jobs().stream()
                .filter(running -> running.job().work() instanceof SideJob.Branch)
                .map(running -> new JobStatus(running.job().id(), "open", Optional.empty(), Optional.of(opened)))
                .toList();
        return surveyed(report, jobs);
    }

    static AgentReport withPendingRestart(DecisionContext context, AgentReport report) {
        var state = context.state();
        var isPending = state.settings().parameters().containsKey(NEEDS_RESTART)
                && state.rollout()
                        .filter(rollout -> !rollout.turns().containsKey(report.instance()))
                        .isPresent();
        return report.postgres()
                .parameters()
                .filter(_ -> isPending)
                .map(parameters -> parameters.withPending(new TreeMap<>(Map.of(NEEDS_RESTART, "128MB"))))
                .map(parameters -> report.with(report.postgres().with(parameters)))
                .orElse(report);
    }

    /** The tasks of {@code slow} never end by themselves. */
    static AgentReport withoutOutcomesOf(List<OperationId> slow, AgentReport report) {
        return report.withOutcomes(report.outcomes().stream()
                .filter(outcome -> !slow.contains(outcome.operation()))
                .toList());
    }

    /** The other site is a standby that streams from this one. */
    static AgentReport withStandbySite(DecisionContext context, AgentReport report) {
        var end = Optional.of(ModelHost.END);
        var peer = new PeerServer(
                PEER,
                ModelHost.OLD,
                false,
                new Timeline(1),
                Optional.of(SiteRecord.of(0, SiteRole.STANDBY)),
                Optional.empty(),
                Optional.empty(),
                List.of(),
                List.of(),
                ModelHost.END,
                Optional.empty());
        var link = new PostgresReport.StandbyLink(
                StandbyName.of(SitePair.LINK, Optional.empty()), "streaming", end, end, end);
        var server = report.postgres();
        var site = new SiteReport(
                SiteRecord.of(context.state().settings()),
                List.of(peer),
                List.of(),
                Optional.empty(),
                Optional.empty(),
                false);
        return report.with(
                        server.isWritable()
                                ? server.withStandbys(Stream.concat(server.standbys().stream(), Stream.of(link))
                                        .toList())
                                : server)
                .withSite(Optional.of(site));
    }
}
