package io.matriarch.core.decision;

import io.matriarch.core.decision.Operation.Ending;
import io.matriarch.core.failover.CandidateRanking;
import io.matriarch.core.failover.FailoverDecision;
import io.matriarch.core.failover.FailoverPolicy;
import io.matriarch.core.observation.CascadingReplication;
import io.matriarch.core.observation.Contact;
import io.matriarch.core.observation.LeaderWatch.LeaderKey;
import io.matriarch.core.observation.NodeView;
import io.matriarch.core.text.MemberNames;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.FailoverEvents.FailoverStarted;
import io.matriarch.protocol.event.UpgradeEvents.MajorUpgradeAdvanced;
import io.matriarch.protocol.evidence.CandidateVerdict;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.leadership.StandbySet;
import io.matriarch.protocol.report.AgentReport;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.protocol.state.HostEligibility;
import io.matriarch.protocol.state.Zones;
import io.matriarch.protocol.upgrade.MajorUpgrade;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Goes on without hosts whose fencing cannot be proven, when an operator states that they are off. */
public final class LostHosts {

    public static final String ONE_COPY =
            "; commits then have one copy, and nothing fails over, until a standby streams";

    /** After this the failover policy takes over from a primary that has not started. */
    public static final Duration UPGRADE_START_TIMEOUT = Duration.ofSeconds(60);

    private LostHosts() {}

    /** The operator's statement, for the journal. */
    public static String operatorStatement(DecisionContext context) {
        var lost = unreachable(context);
        return lost.isEmpty() ? "an operator forced it" : "an operator states that these hosts are off: " + lost;
    }

    /** What the operator has to know before making that statement. */
    public static String warning(DecisionContext context, StandbySet next) {
        var lost = unreachable(context);
        return (lost.isEmpty() ? "" : "; first make sure that these hosts are off: " + lost)
                + (context.state().isQuorum() && next.isEmpty() ? ONE_COPY : "");
    }

    private static String unreachable(DecisionContext context) {
        return MemberNames.names(
                context.members(id -> !context.observed().node(id).isAttached()));
    }

    /** The members that stream, or will without a command. */
    public static List<InstanceId> available(DecisionContext context) {
        var upgrade = context.state().majorUpgrade();
        return context.members(id -> !context.isLost(id)
                && upgrade.filter(running -> running.holds(id)
                                && (isUntouched(running, id) || hangsInShutdown(context, running, id)))
                        .isEmpty());
    }

    private static boolean hangsInShutdown(DecisionContext context, MajorUpgrade upgrade, InstanceId id) {
        return context.hasLasted(upgrade.since(), UPGRADE_START_TIMEOUT)
                && !isStoppedWithoutKey(context.observed().node(id));
    }

    /** The synchronous set of {@code primary}; empty in async mode, and if none of {@code members} may acknowledge. */
    public static StandbySet synchronousAmong(ClusterState state, InstanceId primary, List<InstanceId> members) {
        var standbys = members.stream()
                .filter(id -> state.isQuorum()
                        && !id.equals(primary)
                        && state.instance(id).orElseThrow().spec().mayBeSynchronous())
                .filter(id -> CascadingReplication.upstreamOf(state, id)
                        .filter(relay -> !relay.id().equals(primary) && members.contains(relay.id()))
                        .isEmpty())
                .toList();
        return Zones.of(state).restrict(primary, state.standbysOf(standbys));
    }

    /**
     * Whether neither its host, the leader key nor a standby shows that the primary runs. An operator cannot overrule
     * those.
     */
    public static boolean isPrimarySilent(DecisionContext context) {
        var observed = context.observed();
        var primary = context.state()
                .leader()
                .flatMap(leader -> context.state().instance(leader.instance()))
                .orElseThrow();
        return observed.node(primary.id()).contact() instanceof Contact.Detached detached
                && !detached.hostAnswers()
                && observed.key() instanceof LeaderKey.Absent
                && context.members(id -> observed.node(id).isAttached()
                                && observed.node(id)
                                        .receivesFrom(
                                                primary.spec().address(),
                                                context.timings().standbySilence()))
                        .isEmpty();
    }

    /** Promotes the most advanced standby that answers. */
    public static Optional<Ending> forcedFailover(DecisionContext context) {
        var state = context.state();
        var observed = context.observed();
        var now = context.now();
        var bar = new CandidateRanking.Requirements(
                now.minus(context.timings().tolerance()),
                FailoverPolicy.lastKnownEnd(state, observed),
                Long.MAX_VALUE,
                false,
                false);
        var running = CandidateRanking.of(state, state.leader().orElseThrow(), observed, bar);
        var ranking = running.best().isPresent()
                ? running
                : new CandidateRanking(
                        running.verdicts().stream()
                                .map(verdict -> admittingStopped(context, verdict))
                                .toList(),
                        running.lastResorts());
        return ranking.best().filter(_ -> isPrimarySilent(context)).map(best -> {
            var reachable = available(context).stream()
                    .filter(id -> observed.node(id).isAttached())
                    .toList();
            var standbys = synchronousAmong(state, best.instance(), reachable);
            var started = new FailoverDecision(state, observed, now)
                    .unfenced(context.ids().next(), ranking, standbys, operatorStatement(context));
            return Ending.through(
                    started.operation(),
                    List.of(started),
                    "the commits that %s has not received (%s bytes of WAL are known to be missing)%s"
                            .formatted(best.instance(), best.lagBytes().orElse(0L), warning(context, standbys)));
        });
    }

    /** A server that an aborted change of primary has left stopped is started only by the next one. */
    private static CandidateVerdict admittingStopped(DecisionContext context, CandidateVerdict verdict) {
        var state = context.state();
        var id = verdict.instance();
        var hasData = context.observed()
                .node(id)
                .currentReport()
                .map(AgentReport::postgres)
                .filter(server -> server.isStopped()
                        && server.system().equals(state.system())
                        && server.position().isPresent())
                .isPresent();
        var isFree = state.instance(id)
                        .filter(member ->
                                new HostEligibility(state, member).asCandidate().mayBePromoted()
                                        && member.task().isEmpty())
                        .isPresent()
                && state.majorUpgrade().filter(upgrade -> upgrade.holds(id)).isEmpty();
        return hasData && isFree
                ? new CandidateVerdict(
                        id,
                        CandidateVerdict.Verdict.ELIGIBLE,
                        "stopped, and no standby runs",
                        verdict.received(),
                        verdict.timeline(),
                        verdict.lagBytes())
                : verdict;
    }

    /** Whether that command asks for the promotion that {@code forced} makes. */
    public static boolean isAskedFor(ClusterCommand.Failover command, Ending forced) {
        return command.force()
                && command.candidate()
                        .map(wanted -> forced.events().stream().anyMatch(event -> promotes(event, wanted)))
                        .orElse(true);
    }

    private static boolean promotes(ClusterEvent event, InstanceId id) {
        return (event instanceof FailoverStarted failover && failover.to().equals(id))
                || (event instanceof MajorUpgradeAdvanced upgrade
                        && upgrade.primary()
                                .filter(primary -> primary.instance().equals(id))
                                .isPresent());
    }

    /** Whether PostgreSQL is stopped and the leader key released. */
    public static boolean isStoppedWithoutKey(NodeView node) {
        return node.report()
                .map(AgentReport::postgres)
                .filter(server -> server.isStopped())
                .filter(server -> node.report().get().heldEpoch().isEmpty())
                .isPresent();
    }

    /** Whether that member's last step has left the data directory of the old version in place. */
    public static boolean isUntouched(MajorUpgrade upgrade, InstanceId id) {
        return upgrade.hasOldVersion(id);
    }
}
