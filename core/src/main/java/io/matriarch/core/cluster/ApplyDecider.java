package io.matriarch.core.cluster;

import io.matriarch.core.catalog.CatalogDecisions;
import io.matriarch.core.decision.Decision;
import io.matriarch.core.decision.DecisionContext;
import io.matriarch.core.etcd.EtcdMoveOperation;
import io.matriarch.core.journal.JournalGap;
import io.matriarch.core.leadership.Promotion;
import io.matriarch.core.observation.Observations;
import io.matriarch.core.rollout.RolloutProgress;
import io.matriarch.protocol.command.Refusal;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.FailoverEvents.PromotionStarted;
import io.matriarch.protocol.event.InstanceEvents.InstanceAdded;
import io.matriarch.protocol.event.InstanceEvents.InstanceRedeclared;
import io.matriarch.protocol.event.LifecycleEvents.ClusterReconfigured;
import io.matriarch.protocol.event.LifecycleEvents.ClusterRegistered;
import io.matriarch.protocol.event.RolloutEvents.RolloutStarted;
import io.matriarch.protocol.id.IdGenerator;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.member.InstanceState;
import io.matriarch.protocol.report.PostgresReport;
import io.matriarch.protocol.spec.ClusterSpec;
import io.matriarch.protocol.spec.InstanceSpec;
import io.matriarch.protocol.spec.ParameterChange;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.protocol.state.Rollout;
import io.matriarch.protocol.state.SitePair;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Decides {@code apply} and the addition of an instance. */
public record ApplyDecider(ClusterState state, Observations observed, Instant now, IdGenerator ids) {

    public Decision register(ClusterSpec spec) {
        var events = new ArrayList<ClusterEvent>();
        events.add(new ClusterRegistered(spec.name(), spec.settings().datedAt(now), now));
        spec.instances().forEach(instance -> events.add(new InstanceAdded(instance, now)));
        CatalogDecisions.onApply(state, spec.settings(), spec, now).ifPresent(events::add);
        return new Decision.Accepted(Optional.empty(), events);
    }

    public Decision converge(ClusterSpec spec) {
        var contradictions = new ArrayList<String>();
        var events = new ArrayList<ClusterEvent>();
        for (var declared : spec.instances()) {
            var known = state.instance(declared.id());
            if (known.isPresent()) {
                contradiction(known.get(), declared).ifPresent(contradictions::add);
                var next = known.get().spec().redeclaredAs(declared);
                if (!next.equals(known.get().spec())) {
                    events.add(new InstanceRedeclared(next, now));
                }
            } else {
                addressInUse(declared).ifPresent(contradictions::add);
                events.add(new InstanceAdded(declared, now));
            }
        }
        var settings = SitePair.inForce(state, spec.settings())
                .keepingDatesOf(state.settings(), now)
                .datedAt(now);
        if (!settings.equals(state.settings())) {
            events.add(new ClusterReconfigured(settings, now));
        }
        if (settings.databaseSettings().upstream().isPresent()
                && !state.isStandby()
                && (state.leader().isPresent() || state.change().isPresent())) {
            contradictions.add(whyNoUpstream(state));
        }
        if (!contradictions.isEmpty()) {
            return new Decision.Refused(new Refusal.Contradiction(contradictions));
        }
        var unknownDrop = CatalogDecisions.objection(state, settings, spec);
        if (unknownDrop.isPresent()) {
            return new Decision.Refused(new Refusal.NotReady(state.name(), unknownDrop.get()));
        }
        CatalogDecisions.onApply(state, settings, spec, now).ifPresent(events::add);
        spec.etcdDestination()
                .ifPresent(
                        to -> events.add(EtcdMoveOperation.start(new DecisionContext(state, observed, now, ids), to)));
        var rollout = rollout(after(events), events);
        var next = after(events);
        var promotion = Promotion.event(new DecisionContext(next, observed, now, ids))
                .filter(_ -> !JournalGap.exists(state, observed));
        promotion.ifPresent(events::add);
        return new Decision.Accepted(promotion.map(PromotionStarted::operation).or(() -> rollout), events);
    }

    /** The refusal of {@code pg_upstream}. It advises no deletion, since the journal may be older than the cluster. */
    public static String whyNoUpstream(ClusterState state) {
        return "%s has data of its own according to the journal, so it cannot become a standby cluster; take pg_upstream out. If it is one already, use a newer or an empty journal"
                .formatted(state.name());
    }

    private ClusterState after(List<ClusterEvent> events) {
        return events.stream().reduce(state, ClusterState::evolve, (_, last) -> last);
    }

    /** Starts a rollout if parameters have changed, or if earlier ones still wait for a restart. */
    private Optional<OperationId> rollout(ClusterState declared, List<ClusterEvent> events) {
        var changed = state.instances().keySet().stream()
                .flatMap(id -> ParameterChange.of(state.settingsOf(id), declared.settingsOf(id)).names().stream())
                .distinct()
                .sorted()
                .toList();
        var underWay = state.rollout().map(Rollout::operation);
        if (changed.isEmpty() && underWay.isPresent()) {
            return underWay;
        }
        if (state.leader().isEmpty() || (changed.isEmpty() && !isAnythingLeftToRollOut())) {
            return Optional.empty();
        }
        state.rollout()
                .ifPresent(before -> events.add(before.abandoned("superseded by a newer parameter change", now)));
        var operation = ids.next();
        events.add(new RolloutStarted(operation, changed, now));
        return Optional.of(operation);
    }

    private boolean isAnythingLeftToRollOut() {
        return state.instances().keySet().stream()
                .flatMap(id -> observed.node(id).postgres().flatMap(PostgresReport::parameters).stream())
                .anyMatch(parameters -> parameters.awaitsRestart()
                        || !parameters.refused().isEmpty()
                        || RolloutProgress.awaitsLowerValue(state, observed, parameters));
    }

    private Optional<String> contradiction(InstanceState known, InstanceSpec declared) {
        if (!known.spec().address().equals(declared.address())) {
            return Optional.of("%s runs on %s but the inventory declares it on %s; remove it and add it again"
                    .formatted(declared.id(), known.spec().address(), declared.address()));
        }
        return state.isLedBy(declared.id()) && !declared.role().mayBePromoted()
                ? Optional.of(
                        "%s is the leader and cannot be declared %s, a role that is never promoted; switch over first"
                                .formatted(declared.id(), declared.role()))
                : Optional.empty();
    }

    private Optional<String> addressInUse(InstanceSpec declared) {
        return state.instances().values().stream()
                .filter(other -> other.spec().address().equals(declared.address()))
                .findFirst()
                .map(other -> "node %s is in use by %s".formatted(declared.address(), other.id()));
    }

    public Decision add(InstanceSpec instance) {
        if (state.instance(instance.id()).isPresent()) {
            return new Decision.Refused(new Refusal.AlreadyDeclared(instance.id()));
        }
        return addressInUse(instance)
                .<Decision>map(why -> new Decision.Refused(new Refusal.Contradiction(List.of(why))))
                .orElseGet(() -> new Decision.Accepted(Optional.empty(), List.of(new InstanceAdded(instance, now))));
    }
}
