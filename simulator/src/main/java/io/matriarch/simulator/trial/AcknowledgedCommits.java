package io.matriarch.simulator.trial;

import io.matriarch.agent.state.ServerWork;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.FailoverEvents.FailoverAbandoned;
import io.matriarch.protocol.event.FailoverEvents.FailoverCompleted;
import io.matriarch.protocol.event.FailoverEvents.FailoverStarted;
import io.matriarch.protocol.event.FailoverEvents.LeaderRecovered;
import io.matriarch.protocol.event.FailoverEvents.PromotionStarted;
import io.matriarch.protocol.event.JournalEvents.ClusterAdopted;
import io.matriarch.protocol.event.SiteEvents.SiteRoleChanged;
import io.matriarch.protocol.evidence.Evidence;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.leadership.Leadership;
import io.matriarch.protocol.site.SiteRequest;
import io.matriarch.protocol.site.SiteRole;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.node.Node;
import io.matriarch.simulator.postgres.VirtualPostgres;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Follows every acknowledged commit on the disks of all hosts. It may leave its last data directory, or be missing on a new primary of its cluster,
 * only if a decision or a consent names it. What each one names is worked out here from the disks, and never asked of the product.
 * {@code NoLossWithoutConsent} limits how much a failover may name.
 */
final class AcknowledgedCommits {

    private static final class Commit {
        final World site;
        final InstanceId writer;
        final Predicate<VirtualPostgres> readers;

        /** The clusters whose members may discard it. */
        final Set<ClusterName> discardableIn = new TreeSet<>();

        /** Whether a primary may run without it. */
        boolean mayBeMissing;

        /** Whether an operator has consented to go on without it. The next decision may then give it up. */
        boolean leftOut;

        Commit(World site, InstanceId writer, Predicate<VirtualPostgres> readers) {
            this.site = site;
            this.writer = writer;
            this.readers = readers;
        }

        boolean isOn(Node node) {
            return readers.test(node.postgres());
        }
    }

    private final TwoSites sites;
    private final BiConsumer<Invariant, String> violations;
    private final List<Node> hosts;
    private final List<Commit> commits = new ArrayList<>();

    /** A decision of the agents is seen again when the journal imports it. */
    private final Set<String> decisions = new TreeSet<>();

    /** Primaries that a decision has replaced; what they still acknowledge is given up too. */
    private final Set<InstanceId> replaced = new TreeSet<>();

    /** The candidate that has yet to be promoted. */
    private final Map<ClusterName, InstanceId> awaited = new TreeMap<>();

    /** Members that were away at a promotion, which has given up what they still get from the former upstream. */
    private final Set<InstanceId> missedPromotion = new TreeSet<>();

    /** Of failovers that have not ended. */
    private final Set<InstanceId> candidates = new TreeSet<>();

    /** The predecessor's commits, by the instance whose data a restore is about to replace. */
    private final Map<InstanceId, List<Commit>> restores = new TreeMap<>();

    /** Members whose next clone or deletion the operator has asked for. */
    private final Set<InstanceId> condemned = new TreeSet<>();

    private final Set<ClusterName> forced = new TreeSet<>();
    private final Set<InstanceId> newPrimaries = new TreeSet<>();

    private AcknowledgedCommits(TwoSites sites, BiConsumer<Invariant, String> violations) {
        this.sites = sites;
        this.violations = violations;
        hosts = sites.both.stream().flatMap(site -> site.all().stream()).toList();
    }

    static void watch(TwoSites sites, BiConsumer<Invariant, String> violations) {
        var commits = new AcknowledgedCommits(sites, violations);
        sites.both.forEach(site -> site.history.listen((_, traceEvent) -> commits.on(site, traceEvent)));
    }

    private void on(World site, TraceEvent traceEvent) {
        switch (traceEvent) {
            case TraceEvent.WriteAcknowledged write -> acknowledged(site, write);
            case TraceEvent.BecameWritable became -> {
                awaited.remove(site.spec.name(), became.instance());
                // A primary that restarts before its successor is promoted is still the predecessor.
                if (!awaited.containsKey(site.spec.name())) {
                    replaced.remove(became.instance());
                }
                newPrimaries.add(became.instance());
            }
            case TraceEvent.StreamingBegan began -> {
                replaced.remove(began.instance());
                if (site.nodes.containsKey(began.upstream())) {
                    missedPromotion.remove(began.instance());
                }
            }
            case TraceEvent.EventPersisted persisted -> onEvent(site, persisted.event());
            case TraceEvent.AgentDecided decided -> decided.entry().events().forEach(event -> onEvent(site, event));
            case TraceEvent.CommandAnswered answered when answered.accepted() -> onConsent(site, answered.command());
            case TraceEvent.WorkEnded(var id, ServerWork.Rewind _, var _) -> changed(site.node(id), "rewind");
            case TraceEvent.AgentEnded(var id, var _) -> changed(site.node(id), "interrupted work");
            // This is noted while the directories are being exchanged.
            case TraceEvent.DataReplaced(var id, var how, var _) ->
                sites.time.afterNanos(0, () -> dataReplaced(site.node(id), how));
            default -> {}
        }
    }

    private void acknowledged(World site, TraceEvent.WriteAcknowledged write) {
        var primary = site.node(write.by());
        if (newPrimaries.remove(write.by())) {
            judgePrimary(site, primary);
        }
        var commit = new Commit(site, write.by(), primary.postgres().readersOf(write.end()));
        commits.add(commit);
        if (replaced.contains(write.by())) {
            allowDiscard(commit);
        }
    }

    private void onEvent(World site, ClusterEvent event) {
        switch (event) {
            case FailoverStarted started
            when decisions.add(started.to() + " " + started.at()) -> onFailover(site, started);
            case ClusterAdopted adopted -> {
                if (isForced(adopted.evidence())) {
                    commits.forEach(commit ->
                            commit.leftOut |= commit.site == site && !commit.isOn(site.node(adopted.leader())));
                }
            }
            case SiteRoleChanged changed
            when changed.record().role() == SiteRole.WRITABLE ->
                site.state().leader().ifPresent(leader -> allowDiscardOfLeftOut(site, site.node(leader.instance())));
            case PromotionStarted started ->
                site.all().stream()
                        .filter(node -> !node.instance().equals(started.leader())
                                && !node.postgres().isStreamingFrom(started.leader()))
                        .forEach(node -> missedPromotion.add(node.instance()));
            case FailoverCompleted _ -> {
                candidates.removeIf(site.nodes.keySet()::contains);
                awaited.remove(site.spec.name());
            }
            case FailoverAbandoned _ -> awaited.remove(site.spec.name());
            case LeaderRecovered _ ->
                site.state().leader().map(Leadership::instance).ifPresent(replaced::remove);
            default -> {}
        }
    }

    /** A failover names what its predecessor has and its candidate lacks, and what earlier candidates wrote. In quorum mode it needs force. */
    private void onFailover(World site, FailoverStarted started) {
        var to = site.node(started.to());
        var from = started.from().map(site::node);
        var former = candidates.stream()
                .filter(id -> site.nodes.containsKey(id) && !id.equals(started.to()))
                .toList();
        // Without the predecessor's data, a forced failover has no bound, and gives up all of its cluster's history.
        var isUnbounded = isForced(started.evidence())
                && from.filter(node -> node.postgres().files().directory().isEmpty())
                        .isPresent();
        var theirs = commits.stream()
                .filter(commit -> former.contains(commit.writer)
                        || (isUnbounded && commit.site == site)
                        || from.filter(commit::isOn).isPresent());
        var mayLose = site.bounds.rpoBytes() > 0 || isForced(started.evidence());
        allowDiscardOfLeftOut(site, to);
        candidates.add(started.to());
        replaced.remove(started.to());
        awaited.put(site.spec.name(), started.to());
        if (started.restored().isPresent()) {
            restores.put(started.to(), theirs.toList());
            started.from().ifPresent(replaced::add);
        } else if (site.state().isStandby() && started.possibleLoss().isEmpty()) {
            theirs.filter(commit -> !commit.isOn(to) && (mayLose || commit.site != site))
                    .forEach(commit -> allowDiscardIn(site, commit));
        } else if (mayLose) {
            theirs.filter(commit -> !commit.isOn(to)).forEach(this::allowDiscard);
            started.from().filter(id -> !id.equals(started.to())).ifPresent(replaced::add);
            replaced.addAll(former);
        }
    }

    private void allowDiscardOfLeftOut(World site, Node successor) {
        commits.stream()
                .filter(commit -> commit.leftOut && commit.site == site && !commit.isOn(successor))
                .forEach(this::allowDiscard);
    }

    private static boolean isForced(List<Evidence> evidence) {
        return evidence.stream()
                .anyMatch(fact -> fact instanceof Evidence.OrderedByOperator(var forced, var _) && forced);
    }

    private void onConsent(World site, ClusterCommand command) {
        switch (command) {
            case ClusterCommand.Failover failover when failover.force() -> forced.add(site.spec.name());
            case ClusterCommand.Reinit(var id) -> {
                condemned.add(id);
                if (site.state().isLedBy(id)) {
                    onlyAt(site, List.of(site.node(id))).forEach(commit -> allowDiscardIn(site, commit));
                }
            }
            case ClusterCommand.RemoveCluster(var deleteData) when deleteData -> condemned.addAll(site.nodes.keySet());
            case ClusterCommand.Site(SiteRequest.Rejoin _, var _) ->
                onlyAt(site, site.all()).forEach(this::allowDiscard);
            default -> {}
        }
    }

    /** What those members have, and the other cluster's primary has not. */
    private Stream<Commit> onlyAt(World site, Collection<Node> members) {
        var upstream = TwoSites.primary(sites.other(site));
        return commits.stream()
                .filter(commit -> members.stream().anyMatch(commit::isOn)
                        && upstream.filter(commit::isOn).isEmpty());
    }

    private void allowDiscard(Commit commit) {
        sites.both.forEach(site -> allowDiscardIn(site, commit));
    }

    private static void allowDiscardIn(World site, Commit commit) {
        commit.discardableIn.add(site.spec.name());
        commit.mayBeMissing |= commit.site == site;
    }

    private void dataReplaced(Node node, String how) {
        var id = node.instance();
        if (how.equals("restore")) {
            restores.getOrDefault(id, List.of()).stream()
                    .filter(commit -> !commit.isOn(node))
                    .forEach(this::allowDiscard);
            restores.remove(id);
        } else if (condemned.remove(id)) {
            commits.removeIf(this::hasVanished);
            // Another cluster may have them still.
            commits.forEach(
                    commit -> commit.mayBeMissing |= how.equals("deleted") && commit.site.nodes.containsKey(id));
        }
        changed(node, how);
    }

    private boolean hasVanished(Commit commit) {
        return hosts.stream().noneMatch(commit::isOn);
    }

    private void changed(Node node, String how) {
        var id = node.instance();
        var vanished = commits.stream().filter(this::hasVanished).toList();
        var unnamed = vanished.stream()
                .filter(commit -> !commit.discardableIn.contains(id.cluster()))
                .filter(commit -> commit.site.nodes.containsKey(id) || !missedPromotion.contains(id))
                .toList();
        if (!unnamed.isEmpty() && !condemned.contains(id)) {
            violations.accept(
                    Invariant.COMMITS_VANISH_ONLY_BY_DECISION,
                    "the %s of %s has discarded the last copy of %s, which no decision or consent names"
                            .formatted(how, id, words(unnamed)));
        }
        commits.removeAll(new HashSet<>(vanished));
    }

    /** With {@code --force} a primary may go on without commits, which then stay where they are. */
    private void judgePrimary(World site, Node primary) {
        var missing = commits.stream()
                .filter(commit -> commit.site == site && !commit.mayBeMissing && !commit.isOn(primary))
                .toList();
        if (!forced.remove(site.spec.name()) && !missing.isEmpty()) {
            violations.accept(
                    Invariant.LOSS_WITHIN_RPO,
                    "%s acknowledges writes without %s, which no decision or consent names"
                            .formatted(primary.instance(), words(missing)));
        }
        missing.forEach(commit -> commit.mayBeMissing = true);
    }

    private static String words(List<Commit> some) {
        return "%d commits of %s"
                .formatted(
                        some.size(),
                        some.stream()
                                .map(commit -> commit.writer.value())
                                .distinct()
                                .collect(Collectors.joining(" and ")));
    }
}
