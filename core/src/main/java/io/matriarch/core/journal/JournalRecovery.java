package io.matriarch.core.journal;

import io.matriarch.core.decision.Decision;
import io.matriarch.core.decision.DecisionContext;
import io.matriarch.core.decision.Reaction;
import io.matriarch.core.observation.LeaderWatch.LeaderKey;
import io.matriarch.core.observation.Observations;
import io.matriarch.core.observation.Timings;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.command.Refusal;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.InstanceEvents.InstanceAdded;
import io.matriarch.protocol.event.InstanceEvents.InstanceRemoved;
import io.matriarch.protocol.event.JournalEvents.ClusterAdopted;
import io.matriarch.protocol.event.JournalEvents.JournalOutdated;
import io.matriarch.protocol.event.LifecycleEvents.BootstrapStarted;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.member.InstanceState;
import io.matriarch.protocol.member.Member;
import io.matriarch.protocol.report.NewerConfiguration;
import io.matriarch.protocol.spec.DeclaredRole;
import io.matriarch.protocol.spec.InstanceSpec;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.protocol.state.Lifecycle;
import io.matriarch.protocol.state.SitePair;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Brings a journal that is older than its cluster up to date (docs/control-plane.md). It changes nothing on any host:
 * the instance that acquired the leader key last is recorded as the primary, in the epoch that it already has. If that
 * instance has failed, the failover policy replaces it afterwards, by its usual rules.
 */
public final class JournalRecovery {

    private static final String DATA = "data of this cluster";

    private sealed interface Step {
        /** The journal is up to date, or there is no data to adopt. */
        record NotNeeded() implements Step {}

        record Wait(String reason) implements Step {}

        record Persist(List<ClusterEvent> events) implements Step {}
    }

    private final ClusterState state;
    private final Observations observed;
    private final Instant now;
    private final FoundCluster found;
    private final EarlierData earlier;

    private JournalRecovery(ClusterState state, Observations observed, Instant now) {
        this.state = state;
        this.observed = observed;
        this.now = now;
        this.found = new FoundCluster(state, observed, now);
        this.earlier = new EarlierData(found);
    }

    /** What takes the place of all other reactions; empty where the journal can be relied on. */
    public static Optional<Reaction> react(ClusterState state, Observations observed, Instant now) {
        return switch (step(state, observed, now)) {
            case Step.NotNeeded _ -> Optional.empty();
            case Step.Wait _ -> Optional.of(new Reaction(List.of(), Collections.emptySortedSet()));
            case Step.Persist(var events) -> Optional.of(new Reaction(events, new TreeSet<>()));
        };
    }

    /** Why the cluster is not managed now, for people; empty where it is. */
    public static Optional<String> obstacle(ClusterState state, Observations observed, Instant now) {
        var what = !JournalGap.isProven(state, observed)
                ? "etcd has lost its data, so nothing confirms the journal"
                : state.leader().isPresent() || state.isOutdated()
                        ? "the journal is older than the cluster"
                        : "a cluster of this name has run before";
        return switch (step(state, observed, now)) {
            case Step.NotNeeded _ -> Optional.empty();
            case Step.Wait(var reason) -> Optional.of(what + ": " + reason);
            case Step.Persist _ -> Optional.of(what + ": adopting it");
        };
    }

    /** Why a cluster without data is not bootstrapped yet, once that has taken long; empty otherwise. */
    public static Optional<String> beforeBootstrap(ClusterState state, Observations observed, Instant now) {
        return Optional.of(state)
                .filter(EarlierData::concerns)
                .map(_ -> new JournalRecovery(state, observed, now))
                .filter(progress -> !progress.found.silent().isEmpty() && progress.hasWaitedForReports())
                .map(progress -> progress.earlier.waitingFor(progress.found.silent(), DATA));
    }

    /**
     * The answer to {@code failover --force} where the journal does not know the primary: go on with the members that
     * have reported.
     */
    public static Decision force(DecisionContext context, ClusterCommand.Failover consent) {
        var state = context.state();
        var progress = new JournalRecovery(state, context.observed(), context.now());
        return switch (progress.step(Optional.of(consent))) {
            case Step.Persist(var events)
            when events.getFirst() instanceof ClusterAdopted -> new Decision.Accepted(Optional.empty(), events);
            case Step.Persist _ -> notReady(state, "its journal is being brought up to date");
            case Step.Wait(var reason) -> notReady(state, reason);
            case Step.NotNeeded _ ->
                bootstrapOf(context)
                        .filter(started ->
                                progress.found.report(started.leader()).isPresent())
                        .filter(started -> consent.candidate()
                                .map(started.leader()::equals)
                                .orElse(true))
                        .<Decision>map(
                                started -> new Decision.Accepted(Optional.of(started.operation()), List.of(started)))
                        .orElseGet(
                                () -> notReady(
                                        state,
                                        "no reachable instance has data, and only a reachable one that is declared primary can be initialized"));
        };
    }

    private static Decision notReady(ClusterState state, String why) {
        return new Decision.Refused(new Refusal.NotReady(state.name(), why));
    }

    private static Step step(ClusterState state, Observations observed, Instant now) {
        return state.lifecycle() == Lifecycle.MANAGED && JournalGap.exists(state, observed)
                ? new JournalRecovery(state, observed, now).step(Optional.empty())
                : new Step.NotNeeded();
    }

    private Step step(Optional<ClusterCommand.Failover> consent) {
        var newer = JournalGap.newerConfiguration(state, observed);
        if (newer.isPresent() && !state.isOutdated()) {
            return persist(new JournalOutdated(List.of(found.evidenceOf(newer.get())), now));
        }
        if (state.isOutdated() && observed.applied().isEmpty()) {
            return new Step.Wait(
                    "automatic failover is suspended until you run `matriarch apply` with the current inventory");
        }
        if (observed.key() instanceof LeaderKey.Unknown(var why)) {
            return new Step.Wait("waiting for etcd: " + why);
        }
        var silent = found.silent();
        if (silent.size() == state.instances().size() || (!silent.isEmpty() && !hasWaitedForReports())) {
            return waitFor(silent);
        }
        if (!SitePair.isIn(state.settings())
                && found.reports()
                        .flatMap(report -> report.site().stream())
                        .anyMatch(site -> site.own().generation() > 0)) {
            return new Step.Wait(
                    "its hosts are one of two sites that have changed places; apply an inventory that declares the other in pg_site_peer");
        }
        var members = newer.map(this::membershipChanges).orElse(List.of());
        if (!members.isEmpty()) {
            return new Step.Persist(members);
        }
        if (consent.isPresent() && earlier.unreachableHolder().isPresent()) {
            return new Step.Wait("%s holds the leader key, so it may be accepting writes"
                    .formatted(earlier.unreachableHolder().get()));
        }
        if (found.reports().allMatch(report -> report.postgres().system().isEmpty())) {
            return withoutData(consent.isPresent() ? List.of() : silent);
        }
        // Before the other waits that failover --force ends, because here that also promotes.
        if (consent.isEmpty() && found.lacksUpstream()) {
            var remedy = state.leader().isPresent()
                    ? "use a newer or an empty journal"
                    : "declare its pg_upstream and apply again";
            return new Step.Wait(
                    "it is a standby cluster; %s. If the upstream stays down, `matriarch failover %s --force` promotes it"
                            .formatted(remedy, state.name()));
        }
        if (!EarlierData.concerns(state) && !earlier.mayHaveUnseenLeader()) {
            var candidate = consent.flatMap(ClusterCommand.Failover::candidate);
            return found.leader()
                    .map(leader -> candidate.stream().allMatch(leader.instance()::equals)
                            ? adopt(leader, false)
                            : new Step.Wait("%s was the last leader".formatted(leader.instance())))
                    .orElseGet(() -> new Step.Wait(
                            "neither etcd nor an agent names an instance of this cluster as the last primary"));
        }
        return consent.map(this::adoptByForce).orElseGet(this::adoptLatest);
    }

    private Step adoptLatest() {
        var obstacle = earlier.obstacle();
        if (obstacle.isPresent()) {
            return new Step.Wait(obstacle.get());
        }
        var leader = earlier.leader();
        // A stopped server reports the end of its WAL a moment after its timeline.
        if (!leader.equals(found.leader()) && !hasWaitedForReports()) {
            return new Step.Wait("comparing the members' WAL");
        }
        return leader.map(claim -> adopt(claim, false))
                .orElseGet(() -> new Step.Wait(
                        "no member is known to have the latest history. `matriarch failover %s --force --candidate INSTANCE` goes on with the data of that one, and without any commit that it lacks"
                                .formatted(state.name())));
    }

    private Step adoptByForce(ClusterCommand.Failover consent) {
        return earlier.forced(consent)
                .map(leader -> adopt(leader, true))
                .orElseGet(() ->
                        new Step.Wait("name a reachable instance that has data and may be promoted with --candidate"));
    }

    /** Counted from the first connection, or from when an instance was last added. */
    private boolean hasWaitedForReports() {
        var since = Stream.concat(
                        observed.attachedSince().stream(),
                        state.instances().values().stream().map(InstanceState::since))
                .max(Comparator.naturalOrder())
                .orElse(now);
        return !now.isBefore(since.plus(Timings.of(state.settings()).tolerance()));
    }

    /** An instance is dropped only if neither the hosts nor the inventory know it: it was removed after the journal's last event. */
    private List<ClusterEvent> membershipChanges(NewerConfiguration newer) {
        var declared = observed.applied().map(Observations.Applied::instances).orElse(List.of());
        var events = new ArrayList<ClusterEvent>();
        for (var id : state.instances().keySet()) {
            if (!declared.contains(id) && Member.of(id, newer.members()).isEmpty()) {
                events.add(new InstanceRemoved(id, false, now));
            }
        }
        for (var member : newer.members()) {
            if (state.instance(member.instance()).isEmpty()) {
                var role = member.declared().orElse(DeclaredRole.REPLICA);
                events.add(new InstanceAdded(
                        new InstanceSpec(member.instance(), member.address(), role).withTags(member.tags()), now));
            }
        }
        return events;
    }

    /** Keys in etcd outlive a removed cluster. A bootstrap may follow them, unless the last primary could still have the data. */
    private Step withoutData(List<InstanceId> silent) {
        var lastPrimary = found.leader().map(FoundCluster.Claim::instance).filter(silent::contains);
        if (lastPrimary.isPresent()) {
            return EarlierData.concerns(state)
                    ? new Step.Wait(earlier.waitingFor(silent, DATA))
                    : waitFor(List.of(lastPrimary.get()));
        }
        return state.leader().isEmpty() && !state.isOutdated()
                ? new Step.NotNeeded()
                : new Step.Wait(
                        "no reachable instance has a data directory; if the cluster was deleted, run `matriarch remove %s`"
                                .formatted(state.name()));
    }

    private Step adopt(FoundCluster.Claim leader, boolean isForced) {
        var holder = JournalGap.lastHolder(observed)
                .filter(name -> found.member(name).isEmpty());
        if (holder.isPresent() && observed.key() instanceof LeaderKey.Held) {
            return new Step.Wait("the leader key is held by %s, which is not in the inventory".formatted(holder.get()));
        }
        var systems = found.systems(leader.instance());
        if (systems.size() > 1) {
            return new Step.Wait("the instances have different system identifiers, and the last primary %s reports none"
                    .formatted(leader.instance()));
        }
        return found.timeline(leader.instance(), systems.getFirst())
                .map(timeline -> persist(found.adopted(leader, systems.getFirst(), timeline, isForced)))
                .orElseGet(() -> new Step.Wait("no instance has reported its timeline yet"));
    }

    private static Step waitFor(List<InstanceId> silent) {
        return new Step.Wait("waiting for a report from "
                + silent.stream().map(InstanceId::value).collect(Collectors.joining(", ")));
    }

    private static Step persist(ClusterEvent event) {
        return new Step.Persist(List.of(event));
    }

    /** Empty if no instance is declared primary. */
    public static Optional<BootstrapStarted> bootstrapOf(DecisionContext context) {
        return context.state().instances().values().stream()
                .filter(instance -> instance.spec().role() == DeclaredRole.PRIMARY)
                .findFirst()
                .map(primary -> new BootstrapStarted(
                        context.ids().next(),
                        context.observed().nextAfter(context.state().epoch()),
                        primary.id(),
                        context.now()));
    }
}
