package io.matriarch.core.host;

import io.matriarch.core.decision.ClusterCondition;
import io.matriarch.core.decision.CommandDecider;
import io.matriarch.core.decision.Decision;
import io.matriarch.core.decision.DecisionContext;
import io.matriarch.core.decision.LostHosts;
import io.matriarch.core.decision.Operation;
import io.matriarch.core.drain.Drain;
import io.matriarch.core.observation.StandbyCondition;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.HostEvents.HostSoftwareChanged;
import io.matriarch.protocol.event.HostEvents.HostWorkChanged;
import io.matriarch.protocol.host.HostWork;
import io.matriarch.protocol.host.HostWork.Phase;
import io.matriarch.protocol.host.Software;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.member.InstanceState;
import io.matriarch.protocol.member.Membership;
import io.matriarch.protocol.report.AgentReport;
import io.matriarch.protocol.report.Condition;
import io.matriarch.protocol.report.IntegrityReport;
import io.matriarch.protocol.report.PostgresReport;
import io.matriarch.protocol.report.StorageReport;
import io.matriarch.protocol.state.HostEligibility;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The steps of {@code work} that its cluster takes by itself. None is taken during a change of primary. */
public record HostProgress(DecisionContext context, InstanceState member, HostWork work) {

    /** What a standby may have left to replay when it returns to service. */
    private static final long CAUGHT_UP_BYTES = 16L << 20;

    /** For the proxies' health checks to notice, and with consent for the synchronous set to change if it can. */
    private static final Duration FOR_PROXIES = Duration.ofSeconds(3);

    /** A shorter break of another member does not end a maintenance. */
    private static final Duration BEFORE_RECALL = Duration.ofSeconds(5);

    private static final List<String> PROXIES = List.of("haproxy", "pgbouncer", "pgbouncer-leader");

    /** Records a change of a host's software. It comes before all other decisions, which depend on it. */
    public static Optional<ClusterEvent> software(DecisionContext context) {
        for (var member : context.state().instances().values()) {
            var found =
                    context.observed().node(member.id()).currentReport().flatMap(report -> unrecorded(member, report));
            if (found.isPresent()) {
                return Optional.of(new HostSoftwareChanged(member.id(), found.get(), context.now()));
            }
        }
        return Optional.empty();
    }

    public static Optional<Software> unrecorded(InstanceState member, AgentReport report) {
        return report.storage()
                .flatMap(StorageReport::integrity)
                .flatMap(IntegrityReport::software)
                .filter(found -> !found.equals(member.hostOrNone().software()));
    }

    public static List<ClusterEvent> events(DecisionContext context, CommandDecider decider) {
        return in(context)
                .map(host -> host.next(decider))
                .filter(events -> !events.isEmpty())
                .findFirst()
                .orElse(List.of());
    }

    static Stream<HostProgress> in(DecisionContext context) {
        return context.state().instances().values().stream()
                .filter(member -> member.hostOrNone().phase() != Phase.ENDED)
                .map(member -> new HostProgress(
                        context, member, member.hostOrNone().work().orElseThrow()));
    }

    /** The drain of the clients, once nothing else is left to wait for. */
    public static Optional<Drain> drain(DecisionContext context, InstanceState member) {
        return member.hostOrNone()
                .work()
                .filter(work -> work.phase() == Phase.LEAVING
                        && !context.state().isLedBy(member.id())
                        && new HostProgress(context, member, work).whyNeeded().isEmpty())
                .map(work -> new Drain(
                        context,
                        new OperationId(
                                work.order().operation() + "-" + member.id().seq()),
                        member.id()));
    }

    private List<ClusterEvent> next(CommandDecider decider) {
        var leads = context.state().isLedBy(member.id());
        if (leads
                && work.phase().isWithin(Phase.SWITCHING, Phase.REBOOTING)
                && !new HostDependency(context, member).isIrreplaceable()) {
            return to(
                    work.failed(
                            work.phase() == Phase.SWITCHING
                                    ? "the switchover was aborted"
                                    : "it was promoted as the last resort"),
                    Phase.ENDED);
        }
        if (work.order().successor().isPresent()
                && successor().isEmpty()
                && work.failure().isEmpty()) {
            return to(
                    work.failed("its successor was removed"),
                    work.phase().isOutOfService() ? Phase.RETURNING : Phase.ENDED);
        }
        var recall = whyRecalled();
        if (recall.isPresent()) {
            return to(work.failed(recall.get()), Phase.RETURNING);
        }
        if (failsAtDeadline() && !context.now().isBefore(deadline())) {
            var why = work.obstacle()
                    .or(() -> whyNeeded().filter(_ -> work.phase() == Phase.LEAVING))
                    .orElse("it has waited in vain for " + waitsFor());
            return to(work.failed(why), Phase.RETURNING);
        }
        if ((work.phase() == Phase.PATCHING || work.phase() == Phase.RETURNING)
                && work.failure().isEmpty()
                && !context.now().isBefore(deadline())) {
            // The failure ends the queue. Otherwise the next host would begin when this one is repaired.
            return List.of(new HostWorkChanged(
                    member.id(), work.failed("it has waited too long for " + waitsFor()), context.now()));
        }
        return switch (work.phase()) {
            case BUILDING ->
                successor().map(other -> whenReady(other, Phase.QUEUED)).orElse(List.of());
            // Leaving reconfigures every member, which must not compete with the clients that were held.
            case SWITCHING ->
                context.hasLasted(context.state().leader().orElseThrow().since(), FOR_PROXIES)
                        ? to(work, Phase.LEAVING)
                        : List.of();
            case LEAVING ->
                drain(context, member)
                        .map(clients -> context.isLost(member.id())
                                ? to(work, Phase.STOPPING)
                                : clients.then(to(work, Phase.STOPPING), _ -> List.of()))
                        .orElse(List.of());
            case STOPPING -> hasStopped() ? to(work, Phase.DRAINED) : List.of();
            case DRAINED ->
                successor()
                        .filter(other -> !work.awaitsOperator() && isReady(other))
                        .map(_ -> removal(decider))
                        .orElse(List.of());
            case RETURNING -> whenReady(member, Phase.ENDED);
            case QUEUED, PATCHING, PATCHED, REBOOTING, ENDED -> List.of();
        };
    }

    /** Between two steps of a job nothing runs on the host, so its member can stand in for one that is lost. */
    private Optional<String> whyRecalled() {
        var isIdle = (work.phase() == Phase.DRAINED || work.phase() == Phase.PATCHED)
                && work.order().job().isPresent()
                && !work.awaitsOperator();
        if (!isIdle || work.order().force() || !context.hasLasted(work.since(), BEFORE_RECALL)) {
            return Optional.empty();
        }
        var isAnotherLost = context.state().instances().values().stream()
                .anyMatch(other -> !other.id().equals(member.id())
                        && (other.membership() == Membership.LOST || context.isLost(other.id())));
        return new HostDependency(context, member).obstacle().filter(_ -> isAnotherLost);
    }

    private Optional<String> whyNeeded() {
        var need = new HostDependency(context, member);
        if (!context.hasLasted(work.since(), FOR_PROXIES)) {
            return Optional.of("the proxies may still send it readers");
        }
        if (successor().filter(other -> !isReady(other)).isPresent()) {
            return Optional.of("its successor does not stream");
        }
        var staysSynchronous = (work.order().force() || need.leavesPrimaryAlone())
                && context.state().standbys().standbys().contains(member.id());
        return need.obstacle()
                .filter(_ -> !work.order().force())
                .or(() -> Optional.of("it has not left the synchronous set")
                        .filter(_ -> need.isSynchronous() && !staysSynchronous));
    }

    private boolean hasStopped() {
        var node = context.observed().node(member.id());
        return node.currentReport().isPresent()
                ? LostHosts.isStoppedWithoutKey(node)
                : work.order().job().isEmpty() && context.isLost(member.id());
    }

    /** Its data stay on the host. */
    private List<ClusterEvent> removal(CommandDecider decider) {
        return decider.decideAutomatic(
                                context, new ClusterCommand.RemoveInstance(member.id(), false), "its host is replaced")
                        instanceof Decision.Accepted(var _, var events)
                ? events
                : List.of();
    }

    private List<ClusterEvent> whenReady(InstanceState ready, Phase next) {
        if (!isReady(ready)) {
            return List.of();
        }
        var differences = new HostEligibility(context.state(), ready).differences();
        return differences.isEmpty()
                ? to(work, next)
                : to(work.failed(ready.id() + " " + String.join("; ", differences)), Phase.ENDED);
    }

    /** Whether it streams, has caught up, has its slots, and has reported its software. */
    private boolean isReady(InstanceState one) {
        var state = context.state();
        var node = context.observed().node(one.id());
        if (!ClusterCondition.hasStablePrimary(state)
                || node.currentReport().filter(HostProgress::servesClients).isEmpty()
                || node.storage().integrityOrNone().software().isEmpty()) {
            return false;
        }
        if (state.isLedBy(one.id())) {
            return true;
        }
        var server = node.postgres().orElseThrow();
        var primary =
                context.observed().node(state.leader().orElseThrow().instance()).postgres();
        return one.membership() == Membership.JOINED
                && StandbyCondition.isAsDeclared(state, context.observed(), one)
                && (!one.spec().mayBePromoted()
                        || StandbyCondition.delay(state, one).isPresent()
                        || primary.filter(other -> server.userSlots()
                                        .lacking(other.userSlots())
                                        .isEmpty())
                                .flatMap(PostgresReport::position)
                                .flatMap(end -> server.replayed().map(end::bytesAheadOf))
                                .filter(lag -> lag <= CAUGHT_UP_BYTES)
                                .isPresent());
    }

    /** A patch that breaks a proxy must not reach the next host. A host may run without one installed. */
    private static boolean servesClients(AgentReport report) {
        return Condition.in(report).stream()
                .noneMatch(one -> one.is(Condition.Code.SIDECAR_FAILING) && PROXIES.contains(one.subject()));
    }

    private Optional<InstanceState> successor() {
        return work.order().successor().flatMap(context.state()::instance);
    }

    String waitsFor() {
        return switch (work.phase()) {
            case BUILDING -> work.order().successor().orElseThrow() + " to stream";
            case QUEUED -> "the turn of " + member.id();
            case SWITCHING -> "the switchover";
            case LEAVING -> member.id() + " to leave the synchronous set, and for its readers";
            case STOPPING -> member.id() + " to stop";
            case DRAINED, PATCHED, ENDED ->
                work.awaitsOperator()
                        ? "`matriarch host undrain %s`".formatted(member.spec().address())
                        : "the next step on " + member.spec().address();
            case PATCHING -> "the command on " + member.spec().address();
            case REBOOTING -> member.spec().address() + " to boot";
            case RETURNING -> member.id() + " to stream, catch up, have its slots and run its proxies";
        };
    }

    boolean failsAtDeadline() {
        return !work.awaitsOperator()
                && work.phase().isWithin(Phase.LEAVING, Phase.REBOOTING)
                && work.phase() != Phase.PATCHING;
    }

    Instant deadline() {
        return context.deadline(
                work.since(),
                switch (work.phase()) {
                    case BUILDING, QUEUED, ENDED -> Duration.ofHours(12);
                    case LEAVING -> Duration.ofMinutes(3);
                    case DRAINED, PATCHED -> work.awaitsOperator() ? Duration.ofDays(1) : Duration.ofMinutes(1);
                    case SWITCHING, STOPPING, REBOOTING, RETURNING -> Duration.ofMinutes(30);
                    case PATCHING -> Duration.ofHours(1);
                });
    }

    /** Only force interrupts the wait for a command or a boot. */
    List<ClusterEvent> aborted(boolean force) {
        var next = switch (work.phase()) {
            case BUILDING, QUEUED, SWITCHING, RETURNING, ENDED -> Phase.ENDED;
            case LEAVING, STOPPING, DRAINED, PATCHED -> Phase.RETURNING;
            case PATCHING, REBOOTING -> force ? Phase.ENDED : work.phase();
        };
        return to(work.failed(Operation.Ending.BY_OPERATOR), next);
    }

    private List<ClusterEvent> to(HostWork next, Phase phase) {
        return changed(context, member, next.in(phase, context.now()));
    }

    /** A standby whose drain ends before its host is surveyed again may have any version of libc. */
    static List<ClusterEvent> changed(DecisionContext context, InstanceState member, HostWork next) {
        var host = member.hostOrNone();
        var event = new HostWorkChanged(member.id(), next, context.now());
        var node = context.observed().node(member.id());
        var isUnsurveyed = host.phase().isWithin(Phase.DRAINED, Phase.RETURNING)
                && !next.phase().isOutOfService()
                && !context.state().isLedBy(member.id())
                && !host.software().collations().isEmpty()
                && (node.currentReport().isEmpty()
                        || node.storage().integrityOrNone().software().isEmpty());
        return isUnsurveyed
                ? List.of(
                        new HostSoftwareChanged(member.id(), host.software().withUnknownVersions(), context.now()),
                        event)
                : List.of(event);
    }
}
