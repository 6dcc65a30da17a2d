package io.matriarch.core.upgrade;

import io.matriarch.core.decision.ClusterCondition;
import io.matriarch.core.decision.CommandDecider;
import io.matriarch.core.decision.Decision;
import io.matriarch.core.decision.DecisionContext;
import io.matriarch.core.decision.OperationEndings;
import io.matriarch.core.decision.Requested;
import io.matriarch.core.observation.CascadingReplication;
import io.matriarch.core.observation.LeaderWatch.LeaderKey;
import io.matriarch.core.observation.Observations;
import io.matriarch.core.observation.StandbyCondition;
import io.matriarch.core.replication.NeededStandbys;
import io.matriarch.protocol.command.Refusal;
import io.matriarch.protocol.event.UpgradeEvents.MajorUpgradeStarted;
import io.matriarch.protocol.id.IdGenerator;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.member.InstanceState;
import io.matriarch.protocol.report.PostgresReport;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.protocol.state.HostEligibility;
import io.matriarch.protocol.upgrade.MajorUpgrade;
import io.matriarch.protocol.upgrade.UpgradePhase;
import io.matriarch.protocol.upgrade.UpgradePlan;
import io.matriarch.protocol.upgrade.UpgradeRequest;
import io.matriarch.protocol.upgrade.UpgradeStep;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Decides the start, the confirmation and the rollback of a major upgrade. */
public final class MajorUpgradeDecider {

    private final ClusterState state;
    private final Observations observed;
    private final Instant now;
    private final IdGenerator ids;
    private final DecisionContext context;
    private final CommandDecider decider;

    private MajorUpgradeDecider(DecisionContext context, CommandDecider decider) {
        this.state = context.state();
        this.observed = context.observed();
        this.now = context.now();
        this.ids = context.ids();
        this.context = context;
        this.decider = decider;
    }

    public static Decision decide(DecisionContext context, CommandDecider decider, UpgradeRequest request) {
        var upgrade = new MajorUpgradeDecider(context, decider);
        return switch (request) {
            case UpgradeRequest.Start start -> upgrade.start(start);
            case UpgradeRequest.Confirm _ -> upgrade.whenUndecided(upgrade::confirm);
            case UpgradeRequest.Rollback(var force) ->
                upgrade.cancel().orElseGet(() -> upgrade.whenUndecided(running -> upgrade.rollBack(running, force)));
        };
    }

    private static Refusal busy(MajorUpgrade upgrade) {
        return new Refusal.Busy("the upgrade to PostgreSQL " + upgrade.plan().to(), upgrade.operation());
    }

    /** What keeps the cluster from going offline now, a reason each. */
    static List<String> obstacles(DecisionContext context, CommandDecider decider) {
        var state = context.state();
        var observed = context.observed();
        var reasons = new ArrayList<String>();
        decider.refusal(context.asPreview(), Requested.UPGRADE, other -> !(other instanceof UpgradeOperation))
                .map(refusal -> refusal instanceof Refusal.NotReady(var _, var why, var _) ? why : refusal.sentence())
                .ifPresent(reasons::add);
        if (observed.key() instanceof LeaderKey.Unknown) {
            reasons.add("etcd is unreachable");
        }
        for (var instance : state.instances().values()) {
            if (observed.node(instance.id()).currentReport().isEmpty()) {
                reasons.add("the agent of %s is unreachable".formatted(instance.id()));
            } else if (!state.isLedBy(instance.id()) && !StandbyCondition.isAsDeclared(state, observed, instance)) {
                reasons.add(instance.id() + " does not stream");
            }
        }
        if (reasons.isEmpty() && !ClusterCondition.isAllHealthy(state, observed)) {
            reasons.add("its primary is unhealthy, or a standby has not joined");
        }
        return reasons;
    }

    private Decision start(UpgradeRequest.Start request) {
        if (state.isStandby()) {
            return notReady("it is a standby cluster of %s; upgrade the upstream, then build it again"
                    .formatted(state.upstream().orElseThrow()));
        }
        var obstacles = obstacles(context, decider);
        if (!obstacles.isEmpty()) {
            return notReady(String.join("; ", obstacles));
        }
        var primary = state.leader().orElseThrow().instance();
        var from = observed.node(primary)
                .postgres()
                .flatMap(PostgresReport::version)
                .map(MajorUpgradeDecider::major);
        if (from.isEmpty()) {
            return notReady(primary + " has not reported its version yet");
        }
        if (from.get() == request.to()) {
            return new Decision.Refused(
                    new Refusal.NothingToDo("%s already runs PostgreSQL %s".formatted(state.name(), request.to())));
        }
        if (request.fallback().filter(id -> state.instance(id).isEmpty()).isPresent()) {
            return new Decision.Refused(
                    new Refusal.NoSuchInstance(state.name(), request.fallback().get()));
        }
        var fallback = request.noFallback()
                ? Optional.<InstanceId>empty()
                : request.fallback().or(this::bestFallback);
        var plan = new UpgradePlan(
                from.get(),
                request.to(),
                primary,
                fallback,
                request.dryRun(),
                request.dropSlots(),
                Optional.of(request.consent()));
        var contradictions = contradictions(plan, request);
        if (!contradictions.isEmpty()) {
            return new Decision.Refused(new Refusal.Contradiction(contradictions));
        }
        var operation = ids.next();
        return new Decision.Accepted(Optional.of(operation), List.of(new MajorUpgradeStarted(operation, plan, now)));
    }

    /** A running server reports server_version_num, a stopped one its major version. */
    private static int major(int version) {
        return version < 1000 ? version : version / 10_000;
    }

    private List<String> contradictions(UpgradePlan plan, UpgradeRequest.Start request) {
        var reasons = new ArrayList<String>();
        if (plan.to() < plan.from()) {
            reasons.add("%s runs PostgreSQL %s, and pg_upgrade cannot downgrade to %s"
                    .formatted(state.name(), plan.from(), plan.to()));
        }
        if (plan.reversible() && request.noFallback()) {
            reasons.add("--reversible needs a fallback");
        }
        if (plan.fallback().isEmpty() && !request.noFallback()) {
            reasons.add("no standby can be kept as the fallback; add one, or upgrade with --no-fallback");
        }
        plan.fallback()
                .filter(id -> !mayBeFallback(state.instance(id).orElseThrow()))
                .ifPresent(id -> reasons.add(
                        "%s cannot be the fallback: that takes a standby that is eligible for promotion, is not delayed, and has no standby streaming from it"
                                .formatted(id)));
        if (NeededStandbys.areRequired(state)
                && plan.fallback().filter(id -> !leavesSyncStandby(id)).isPresent()) {
            reasons.add(
                    "with pg_rpo 0 writes need a synchronous standby besides the fallback; add one, or upgrade with --no-fallback");
        }
        return reasons;
    }

    private Optional<InstanceId> bestFallback() {
        var candidates = state.instances().values().stream()
                .filter(this::mayBeFallback)
                .map(InstanceState::id)
                .toList()
                .reversed();
        return candidates.stream()
                .filter(this::leavesSyncStandby)
                .findFirst()
                .or(() -> candidates.stream().findFirst());
    }

    private boolean mayBeFallback(InstanceState instance) {
        return !state.isLedBy(instance.id())
                && new HostEligibility(state, instance).asCandidate().mayBePromoted()
                && instance.spec().delay().isEmpty()
                && state.instances().keySet().stream()
                        .flatMap(id -> CascadingReplication.upstreamOf(state, id).stream())
                        .noneMatch(relay -> relay.id().equals(instance.id()));
    }

    private boolean leavesSyncStandby(InstanceId fallback) {
        return !state.standbys().without(fallback).isEmpty();
    }

    private Optional<Decision> cancel() {
        return state.majorUpgrade()
                .flatMap(upgrade -> MajorUpgradeProgress.cancel(context)
                        .or(() -> new OfflineUpgrade(context).admitDiffering())
                        .map(events -> new Decision.Accepted(Optional.of(upgrade.operation()), events)));
    }

    private Decision whenUndecided(Function<MajorUpgrade, Decision> decision) {
        return state.majorUpgrade()
                .filter(upgrade -> upgrade.phase() != UpgradePhase.CLOSING)
                .map(upgrade ->
                        upgrade.phase().mayRollBack() ? decision.apply(upgrade) : new Decision.Refused(busy(upgrade)))
                .orElseGet(() -> new Decision.Refused(new Refusal.NothingToDo(
                        "%s has no major upgrade that waits for confirmation".formatted(state.name()))));
    }

    /** With a member lost, the steps after the start may wait for the fallback's acknowledgements, so it is let in ahead of their end. */
    private Decision confirm(MajorUpgrade upgrade) {
        var fallback = upgrade.keptFallback().stream().toList();
        var isEarly = upgrade.phase() != UpgradePhase.UNCONFIRMED;
        if (isEarly
                && (fallback.isEmpty()
                        || context.members(id -> !observed.node(id).isAttached())
                                .isEmpty())) {
            return new Decision.Refused(busy(upgrade));
        }
        if (!fallback.isEmpty() && !context.primaryServes()) {
            return notReady("no primary runs on PostgreSQL %s, so the fallback may have the only data"
                    .formatted(upgrade.plan().to()));
        }
        var isCloned = upgrade.plan().reversible();
        var operation = isEarly ? upgrade.operation() : ids.next();
        var event = new UpgradeTransition(state, isEarly ? upgrade.phase() : UpgradePhase.CONFIRMING)
                .as(operation)
                .order(fallback, isCloned ? UpgradeStep.DISCARD : UpgradeStep.LINK)
                .at(
                        now,
                        "confirmed"
                                + (fallback.isEmpty()
                                        ? ""
                                        : "; %s the fallback %s"
                                                .formatted(isCloned ? "cloning" : "upgrading", fallback.getFirst())));
        return new Decision.Accepted(Optional.of(operation), List.of(event));
    }

    private Decision rollBack(MajorUpgrade upgrade, boolean force) {
        var wayBack = WayBack.of(context).filter(_ -> !force);
        if (wayBack.isPresent()) {
            return wayBack.get().start();
        }
        var rollback = new UpgradeRollback(context, upgrade);
        return rollback.obstacle().map(this::notReady).orElseGet(() -> OperationEndings.accepted(rollback.start()));
    }

    private Decision notReady(String why) {
        return new Decision.Refused(new Refusal.NotReady(state.name(), why));
    }
}
