package io.matriarch.core.handover;

import io.matriarch.core.decision.ClusterCondition;
import io.matriarch.core.decision.DecisionContext;
import io.matriarch.core.decision.LostHosts;
import io.matriarch.core.decision.Operation.Ending;
import io.matriarch.core.failover.FailoverPolicy;
import io.matriarch.core.failover.LeaderCondition;
import io.matriarch.core.observation.Contact;
import io.matriarch.core.observation.NodeView;
import io.matriarch.core.observation.StoredStandbys;
import io.matriarch.core.text.MemberNames;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.FailoverEvents.LeaderSuspected;
import io.matriarch.protocol.event.FailoverEvents.RevocationStarted;
import io.matriarch.protocol.event.HandoverEvents.HandoverEnded;
import io.matriarch.protocol.event.HandoverEvents.HandoverProgressed;
import io.matriarch.protocol.event.LifecycleEvents.ClusterResumed;
import io.matriarch.protocol.handover.HandoverKind;
import io.matriarch.protocol.handover.HandoverStep;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.leadership.StandbyRecord;
import io.matriarch.protocol.leadership.StandbySet;
import io.matriarch.protocol.leadership.SyncPolicy;
import io.matriarch.protocol.report.PostgresReport;
import io.matriarch.protocol.state.Handover;
import io.matriarch.protocol.upgrade.LegacyEventTexts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** What an adoption or a release does when it loses a host, so that one of the two systems can act again (docs/operations.md). */
public record HandoverRecovery(DecisionContext context, Handover handover) {

    /** The timeout of the steps that are aborted if they cannot finish. */
    public static final Duration TIMEOUT = Duration.ofSeconds(60);

    /** The events that take the place of the current step; mostly none. */
    public List<ClusterEvent> events() {
        if (handover.step() == HandoverStep.SUSPEND) {
            return whyNotReleased()
                    .<List<ClusterEvent>>map(why -> List.of(
                            new HandoverEnded(handover.operation(), handover.kind(), Optional.of(why), context.now()),
                            new ClusterResumed(context.now())))
                    .orElse(List.of());
        }
        if (!hasPrimaryAgent()) {
            return List.of();
        }
        if (isPrimaryStopped()) {
            return resuming("PostgreSQL has stopped on " + primary());
        }
        return isPrimaryLost() ? whenPrimaryIsLost() : whenStandbysAreLost();
    }

    /** The synchronous set follows the standbys only once the failover policy runs, and until then commits would wait. */
    private List<ClusterEvent> whenStandbysAreLost() {
        var state = context.state();
        var isStuck = handover.problem().isPresent();
        var blocksCommits = (handover.step() == HandoverStep.MANAGE_PRIMARY
                        || (isStuck && handover.step() == HandoverStep.MOVE_STANDBY))
                && !SyncPolicy.of(state.settings()).equals(SyncPolicy.DEFAULT)
                && state.standbys().count(context.members(id -> !isLost(id) && !(isStuck && hasStoppedStreaming(id))))
                        < state.standbys().acknowledgements();
        return blocksCommits
                ? List.of(
                        progressed(
                                HandoverStep.DROP_SLOTS,
                                Optional.empty(),
                                "commits wait for a lost standby, so automatic failover begins now"),
                        new ClusterResumed(context.now()))
                : List.of();
    }

    private boolean hasStoppedStreaming(InstanceId id) {
        return context.observed()
                .node(id)
                .postgres()
                .filter(server -> server.upstream()
                        .filter(PostgresReport.Upstream::streaming)
                        .isEmpty())
                .isPresent();
    }

    private Optional<String> whyNotReleased() {
        var lost = context.members(context::isLost);
        if (!lost.isEmpty()) {
            return Optional.of("the agent of %s is unreachable".formatted(MemberNames.names(lost)));
        }
        if (isPrimaryStopped()) {
            return Optional.of("PostgreSQL has stopped on " + primary());
        }
        return handover.problem().filter(_ -> new HandoverOperation(context, handover).isDue(context.now()));
    }

    /**
     * A primary under a paused Patroni, or under no tool, does not stop when it is cut off. Patroni may also have let it commit without its synchronous standbys. So nothing fences it before its agent has a lease.
     */
    private List<ClusterEvent> whenPrimaryIsLost() {
        var state = context.state();
        var observed = context.observed();
        var why = primary() + " is unreachable";
        var standbys = state.standbys().standbys();
        // An agent whose takeover never learns that it has the lease exits again.
        var agentHasRun = handover.step() != HandoverStep.START_PRIMARY_AGENT
                || observed.node(primary()).reportedAfter(handover.startedAt());
        if (!agentHasRun || !observed.recordedEpoch().equals(state.epoch())) {
            return List.of();
        }
        var policyCanFence = standbys.isEmpty()
                || observed.standbysOf(state.epoch())
                        .filter(stored -> stored.record().isSettled())
                        .isPresent();
        if (policyCanFence) {
            return resuming(why);
        }
        if (!LostHosts.isPrimarySilent(context)
                || standbys.stream()
                        .anyMatch(id -> observed.node(id).currentReport().isEmpty())
                || mayLackCommits()) {
            return List.of();
        }
        var suspected = suspected();
        var events = new ArrayList<>(resuming(why));
        events.add(new RevocationStarted(
                context.ids().next(),
                observed.nextAfter(state.epoch()),
                primary(),
                StandbyRecord.settled(state.epoch(), new StandbySet(1, standbys)),
                observed.key().standbys().map(StoredStandbys::revision).orElse(0L),
                "the primary was lost during the adoption",
                suspected.lastWellAt(),
                context.now(),
                suspected.evidence(),
                context.now()));
        return List.copyOf(events);
    }

    /** A Patroni that is not strict may have committed alone until the agent took over, so before any position that the agent has reported. */
    private boolean mayLackCommits() {
        var observed = context.observed();
        var reported = observed.node(primary())
                .report()
                .flatMap(report -> report.postgres().position());
        return !SyncPolicy.of(context.state().settings()).strict()
                && context.state().standbys().standbys().stream()
                        .flatMap(id -> observed.node(id).postgres().flatMap(PostgresReport::position).stream())
                        .noneMatch(
                                position -> reported.filter(position::isAtLeast).isPresent());
    }

    /** Turns on automatic failover and lets every agent work. The adoption ends once the cluster is healthy. */
    private List<ClusterEvent> resuming(String why) {
        return List.of(
                progressed(HandoverStep.DROP_SLOTS, Optional.empty(), why + ", so automatic failover begins now"),
                new ClusterResumed(context.now()),
                suspected());
    }

    private LeaderSuspected suspected() {
        var leader = context.state().leader().orElseThrow();
        var observed = context.observed();
        var condition = LeaderCondition.of(context.state(), leader, observed, context.timings(), context.now());
        if (observed.node(primary()).contact() instanceof Contact.Detached gone
                && !(condition instanceof LeaderCondition.Unreachable)) {
            // An orchestrator that has just started would still give the primary time.
            condition = new LeaderCondition.Unreachable(
                    Duration.between(observed.node(primary()).reportedAt().orElse(gone.since()), context.now()),
                    gone.hostAnswers());
        }
        var lastHealthyAt = observed.node(primary())
                .lastHealthyAt()
                .filter(leader.since()::isBefore)
                .orElse(leader.since());
        return new LeaderSuspected(
                leader.epoch(),
                primary(),
                lastHealthyAt,
                FailoverPolicy.evidenceOf(leader, condition, observed, context.now()),
                context.now());
    }

    /** Goes on without the primary, when an operator states that it is off. */
    Optional<Ending> withoutPrimary() {
        if (handover.kind().adopts()) {
            return isPrimaryLost()
                    ? LostHosts.forcedFailover(context.withState(context.state().evolve(suspected())))
                            .map(failover -> failover.after(resuming(primary() + " is unreachable")))
                    : Optional.empty();
        }
        return handover.problem()
                .filter(why -> handover.primaryLost().orElseGet(() -> LegacyEventTexts.primaryLost(why))
                        && handover.moved().size() + 1
                                < context.state().instances().size())
                .map(_ -> Ending.through(
                        handover.operation(),
                        List.of(leavingOut(primary(), "an operator states that its host is off")),
                        "the commits that no standby has received; first make sure that the host of %s is off; %s"
                                .formatted(
                                        primary(),
                                        handover.kind() == HandoverKind.TO_PATRONI
                                                ? "Patroni then promotes a standby"
                                                : "then promote a standby yourself")));
    }

    /** A release leaves out a standby after a second failure, and never the primary: a paused Patroni that is cut off does not stop it. */
    public List<ClusterEvent> leavingOut(HandoverProgress.Outcome.Lost lost) {
        return lost.instances().stream()
                .filter(id ->
                        handover.problem().isPresent() && !handover.moved().contains(id))
                .filter(id -> !id.equals(primary()))
                .filter(_ -> !context.members(id -> !lost.instances().contains(id)
                                && !handover.moved().contains(id))
                        .isEmpty())
                .map(id -> leavingOut(id, "its host is unreachable or its PostgreSQL is stopped"))
                .toList();
    }

    private ClusterEvent leavingOut(InstanceId id, String why) {
        return progressed(
                handover.step(),
                Optional.of(id),
                "%s is left out, and has to be released by hand: %s".formatted(id, why));
    }

    boolean isPrimaryLost() {
        return hasPrimaryAgent() && isLost(primary());
    }

    /** An agent that has not reported yet may be slow to start, so only a host that does not answer counts then. */
    public boolean isLost(InstanceId id) {
        var node = context.observed().node(id);
        if (node.reportedAfter(handover.startedAt())) {
            return context.isLost(id);
        }
        var first = context.state().isLedBy(id) ? HandoverStep.START_PRIMARY_AGENT : HandoverStep.START_STANDBY_AGENTS;
        var wasAwaited = handover.step() != first
                || handover.problem().isPresent()
                || context.hasLasted(handover.since(), context.timings().lease().ttl());
        return wasAwaited
                && node.contact() instanceof Contact.Detached detached
                && !detached.hostAnswers()
                && !detached.equals(NodeView.unseen(detached.since()).contact());
    }

    private boolean hasPrimaryAgent() {
        var state = context.state();
        return handover.kind().adopts()
                && ClusterCondition.suspendsFailover(state)
                && state.leader().isPresent()
                && Handover.supervises(state, primary());
    }

    private boolean isPrimaryStopped() {
        var node = context.observed().node(primary());
        return node.reportedAfter(handover.startedAt())
                && node.currentReport()
                        .filter(report -> report.postgres().isStopped())
                        .isPresent();
    }

    private InstanceId primary() {
        return context.state().leader().orElseThrow().instance();
    }

    private ClusterEvent progressed(HandoverStep step, Optional<InstanceId> member, String problem) {
        return new HandoverProgressed(handover.operation(), step, member, Optional.of(problem), context.now());
    }
}
