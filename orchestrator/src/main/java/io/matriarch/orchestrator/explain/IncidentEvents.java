package io.matriarch.orchestrator.explain;

import io.matriarch.core.observation.Timings;
import io.matriarch.protocol.disk.DiskStep;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.FailoverEvents.FailoverAbandoned;
import io.matriarch.protocol.event.FailoverEvents.FailoverCompleted;
import io.matriarch.protocol.event.FailoverEvents.FailoverDeferred;
import io.matriarch.protocol.event.FailoverEvents.FailoverRefused;
import io.matriarch.protocol.event.FailoverEvents.FailoverStarted;
import io.matriarch.protocol.event.FailoverEvents.LeaderRestartOrdered;
import io.matriarch.protocol.event.FailoverEvents.LeaderSuspected;
import io.matriarch.protocol.event.FailoverEvents.PromotionStarted;
import io.matriarch.protocol.event.FailoverEvents.RevocationStarted;
import io.matriarch.protocol.event.InstanceEvents.DiskStageReached;
import io.matriarch.protocol.event.InstanceEvents.InstanceHealthChanged;
import io.matriarch.protocol.event.InstanceEvents.InstanceJoined;
import io.matriarch.protocol.event.JournalEvents.ClusterAdopted;
import io.matriarch.protocol.event.LifecycleEvents.ClusterRegistered;
import io.matriarch.protocol.event.LifecycleEvents.ClusterRemovalStarted;
import io.matriarch.protocol.event.SiteEvents.SiteRoleChanged;
import io.matriarch.protocol.event.SiteEvents.SiteSwitchAdvanced;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverLeaderStopped;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverPrepared;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverStarted;
import io.matriarch.protocol.event.TaskEvents.InstanceTaskStarted;
import io.matriarch.protocol.event.UpgradeEvents.MajorUpgradeAdvanced;
import io.matriarch.protocol.evidence.Evidence;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.leadership.Leadership;
import io.matriarch.protocol.member.InstanceState;
import io.matriarch.protocol.member.Membership;
import io.matriarch.protocol.member.TaskKind;
import io.matriarch.protocol.report.AgentReport;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.protocol.upgrade.UpgradePhase;
import io.matriarch.protocol.wal.QuarantinedWal;
import io.matriarch.protocol.wal.Rebuild;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** The events of one incident, from the one that begins it until the cluster has a trusted primary and no change in progress. */
final class IncidentEvents {

    /** What began an incident. */
    enum Kind {
        FAILURE,
        MANUAL_FAILOVER,
        SWITCHOVER,
        RESTART,
        RESTORE,
        PROMOTION,
        UPGRADE,
        ROLLBACK,
        COMMIT_WAIT,
        WRITES_REFUSED,
        SITE_SWITCH,
        SITE_PROMOTION,
        SITE_FENCE;

        boolean isOfSite() {
            return this == SITE_SWITCH || this == SITE_PROMOTION || this == SITE_FENCE;
        }

        /** Whether the primary runs throughout, and only its writes are held up. */
        boolean isWait() {
            return this == COMMIT_WAIT || this == WRITES_REFUSED;
        }

        static Optional<Kind> begunBy(ClusterEvent event, ClusterState before) {
            return Optional.ofNullable(
                    switch (event) {
                        case LeaderSuspected _, LeaderRestartOrdered _, FailoverDeferred _, FailoverRefused _ ->
                            FAILURE;
                        case RevocationStarted e -> isRequested(e.evidence()) ? MANUAL_FAILOVER : FAILURE;
                        case FailoverStarted e when e.restored().isPresent() -> RESTORE;
                        case FailoverStarted e
                        when before.isStandby()
                                && e.evidence().size() <= 1
                                && !e.from().equals(Optional.of(e.to())) -> SWITCHOVER;
                        case FailoverStarted e -> isRequested(e.evidence()) ? MANUAL_FAILOVER : FAILURE;
                        case SwitchoverStarted _ -> SWITCHOVER;
                        case PromotionStarted _ -> PROMOTION;
                        case SiteSwitchAdvanced _, SiteRoleChanged _ ->
                            SiteIncident.begunBy(event, before).orElse(null);
                        case MajorUpgradeAdvanced e when e.phase() == UpgradePhase.STOPPING -> UPGRADE;
                        case MajorUpgradeAdvanced e
                        when e.phase() == UpgradePhase.ROLLING_BACK || e.phase() == UpgradePhase.CATCHING_UP ->
                            ROLLBACK;
                        case InstanceHealthChanged e
                        when before.isLedBy(e.instance())
                                && e.ailment()
                                        .filter(AgentReport.HealthCondition.COMMITS_WAIT::isRecordedAs)
                                        .isPresent() -> COMMIT_WAIT;
                        case DiskStageReached e
                        when before.isLedBy(e.instance()) && e.step().stage() == DiskStep.Stage.WRITES_REFUSED ->
                            WRITES_REFUSED;
                        case InstanceTaskStarted e
                        when e.kind() == TaskKind.RESTART && before.isLedBy(e.instance()) -> RESTART;
                        default -> null;
                    });
        }

        private static boolean isRequested(List<Evidence> evidence) {
            return evidence.stream().anyMatch(Evidence.OrderedByOperator.class::isInstance);
        }
    }

    private Kind kind;
    private final ClusterState before;
    private final List<IncidentStep> steps = new ArrayList<>();
    private final SortedMap<InstanceId, QuarantinedWal> quarantine = new TreeMap<>();
    private final SortedMap<InstanceId, Rebuild> rebuilds = new TreeMap<>();
    private Optional<Lsn> reliedOn = Optional.empty();
    private Timeline timeline;
    private Timeline written;
    private Optional<IncidentStep> rejoin = Optional.empty();
    private InstanceId primary;
    private boolean open = true;
    private Optional<Instant> end = Optional.empty();

    /** @param before the state before its first event, with a leader */
    IncidentEvents(Kind kind, ClusterState before) {
        this.kind = kind;
        this.before = before;
        primary = oldPrimary();
        timeline = leader().timeline();
        written = timeline;
    }

    void add(IncidentStep step, ClusterState after) {
        steps.add(step);
        primary = after.leader().map(Leadership::instance).orElse(primary);
        reliedOn = after.leader().flatMap(Leadership::begins);
        timeline = after.leader().map(Leadership::timeline).orElse(timeline);
        written = after.isStandby() ? written : timeline;
        open = !isInterrupted() && !SiteIncident.handsOver(step.event()) && !(isSettled(after) && acknowledges(after));
        if (kind == Kind.WRITES_REFUSED
                && step.event() instanceof DiskStageReached e
                && e.instance().equals(oldPrimary())
                && e.step().stage() == DiskStep.Stage.WRITES_RESUMED) {
            endAt(e.step().at());
        }
    }

    /** A failure that ends with another role of the site, or a switch that is forced, stays one incident with one outage. */
    void turnsInto(Kind other) {
        kind = other;
    }

    /** The last timeline on which the cluster had a primary. */
    Timeline written() {
        return written;
    }

    void endAt(Instant at) {
        open = false;
        end = Optional.of(at);
    }

    /** A primary that a major upgrade has started has no standby yet. */
    private boolean acknowledges(ClusterState state) {
        if (kind == Kind.WRITES_REFUSED) {
            return false;
        }
        if (kind == Kind.COMMIT_WAIT) {
            return state.standbys().isEmpty()
                    || (last().event() instanceof InstanceJoined joined
                            && state.standbys().standbys().contains(joined.instance()))
                    || state.instance(oldPrimary())
                            .flatMap(InstanceState::ailment)
                            .filter(AgentReport.HealthCondition.COMMITS_WAIT::isRecordedAs)
                            .isEmpty();
        }
        var joined = state.instances().values().stream()
                .filter(instance -> instance.membership() == Membership.JOINED)
                .map(InstanceState::id)
                .toList();
        return !state.isOfflineForUpgrade()
                && (UpgradeIncident.lastStart(this).isEmpty()
                        || last().event() instanceof FailoverCompleted
                        || state.standbys().count(joined) >= state.standbys().acknowledgements());
    }

    /** An aborted change leaves a higher epoch behind, in which the primary has yet to be confirmed. */
    private boolean isSettled(ClusterState state) {
        var restarts = kind == Kind.RESTART
                && state.isLedBy(oldPrimary())
                && state.instance(oldPrimary())
                        .flatMap(InstanceState::task)
                        .filter(task -> task.kind() == TaskKind.RESTART)
                        .isPresent();
        return !restarts
                && !(kind.isOfSite() && (state.siteSwitch().isPresent() || (last().event() instanceof SiteRoleChanged)))
                && state.change().isEmpty()
                && state.suspicion().isEmpty()
                && state.leader()
                        .filter(leader ->
                                leader.unfinished().isEmpty() && leader.epoch().equals(state.epoch()))
                        .isPresent()
                && !(last().event() instanceof FailoverAbandoned);
    }

    /** Whether a removal or an adoption has ended it early. */
    boolean isInterrupted() {
        var event = last().event();
        return event instanceof ClusterRemovalStarted
                || event instanceof ClusterAdopted
                || event instanceof ClusterRegistered;
    }

    void rejoined(IncidentStep step) {
        rejoin = rejoin.or(() -> Optional.of(step));
    }

    void quarantined(InstanceId instance, QuarantinedWal wal) {
        quarantine.put(instance, wal);
    }

    /** A clone after a failed rewind can no longer count what it discards. */
    void rebuilt(InstanceId instance, Rebuild rebuild) {
        rebuilds.merge(
                instance, rebuild, (earlier, later) -> earlier.method() == Rebuild.Method.KEEP ? later : earlier);
    }

    /** The member was promoted, or streams without a clone, so the WAL that it kept is the primary's. */
    void recovered(InstanceId instance) {
        rebuilds.computeIfPresent(instance, (_, rebuild) -> rebuild.method() == Rebuild.Method.KEEP ? null : rebuild);
    }

    /** The WAL that members had and the next primary lacked. */
    SortedMap<InstanceId, Rebuild> rebuilds() {
        return rebuilds;
    }

    /** Whether the primary was on {@code other} at its start or during it, and on a later timeline at its end. */
    boolean ends(Timeline other) {
        return leader().timeline().compareTo(other) <= 0 && other.compareTo(timeline) < 0;
    }

    /** The position that the new primary should have reached, where it was promoted from the old one's timeline. */
    Optional<Lsn> reliedOn() {
        return reliedOn.filter(_ -> newPrimary().isPresent()
                && timeline.value() == leader().timeline().value() + 1);
    }

    Kind kind() {
        return kind;
    }

    ClusterState before() {
        return before;
    }

    Leadership leader() {
        return before.leader().orElseThrow();
    }

    InstanceId oldPrimary() {
        return leader().instance();
    }

    Optional<InstanceId> newPrimary() {
        return Optional.of(primary).filter(id -> !id.equals(oldPrimary()));
    }

    List<IncidentStep> steps() {
        return steps;
    }

    IncidentStep first() {
        return steps.getFirst();
    }

    IncidentStep last() {
        return steps.getLast();
    }

    <E extends ClusterEvent> List<E> events(Class<E> type) {
        return steps.stream()
                .map(IncidentStep::event)
                .filter(type::isInstance)
                .map(type::cast)
                .toList();
    }

    /** The event that records that the replaced primary streams again. */
    Optional<IncidentStep> rejoin() {
        return rejoin;
    }

    SortedMap<InstanceId, QuarantinedWal> quarantine() {
        return quarantine;
    }

    boolean isOpen() {
        return open;
    }

    boolean contains(long sequence) {
        return (first().sequence() <= sequence && sequence <= last().sequence())
                || rejoin.filter(step -> step.sequence() == sequence).isPresent();
    }

    Instant startedAt() {
        var first = first().event().at();
        return outageStart().filter(first::isAfter).orElse(first);
    }

    Instant endOr(Instant now) {
        return Collections.max(
                List.of(startedAt(), open ? now : end.orElse(last().event().at())));
    }

    Duration distanceTo(Instant time, Instant now) {
        var end = endOr(now);
        if (time.isAfter(end)) {
            return Duration.between(end, time);
        }
        return time.isBefore(startedAt()) ? Duration.between(time, startedAt()) : Duration.ZERO;
    }

    /** The last moment at which writes were known to be possible; empty if they were never interrupted. */
    Optional<Instant> outageStart() {
        return steps.stream().flatMap(step -> stopsWrites(step).stream()).min(Comparator.naturalOrder());
    }

    private Optional<Instant> stopsWrites(IncidentStep step) {
        return Optional.ofNullable(
                switch (step.event()) {
                    case LeaderSuspected e -> e.lastWellAt();
                    case RevocationStarted e -> e.failedAt();
                    case FailoverStarted e
                    when e.restored().isPresent() || !e.from().equals(Optional.of(e.to())) -> e.failedAt();
                    case SwitchoverPrepared e -> e.at();
                    case ClusterEvent e when SiteIncident.stopsWrites(e) -> e.at();
                    case DiskStageReached e
                    when step.equals(first()) ->
                        Collections.max(List.of(e.step().at(), leader().since()));
                    case MajorUpgradeAdvanced e when e.phase().isOffline() -> e.at();
                    // The wait is recorded once it has lasted that long.
                    case InstanceHealthChanged e
                    when step.equals(first()) ->
                        e.at().minus(Timings.of(before.settings()).tolerance());
                    case SwitchoverLeaderStopped _
                    when events(SwitchoverPrepared.class).isEmpty() ->
                        first().event().at();
                    case InstanceTaskStarted e when step.equals(first()) -> e.at();
                    default -> null;
                });
    }
}
