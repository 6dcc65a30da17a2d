package io.matriarch.core.upgrade;

import io.matriarch.core.decision.DecisionContext;
import io.matriarch.core.decision.LostHosts;
import io.matriarch.core.decision.Operation.Ending;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.leadership.StandbySet;
import io.matriarch.protocol.member.Membership;
import io.matriarch.protocol.report.AgentReport;
import io.matriarch.protocol.upgrade.MajorUpgrade;
import io.matriarch.protocol.upgrade.UpgradePhase;
import io.matriarch.protocol.upgrade.UpgradeStep;
import java.util.List;
import java.util.Optional;

/** The time after a rollback in which only the fallback has the cluster's data. The other members keep their upgraded data beside the clone. */
record FirstClone(DecisionContext context, MajorUpgrade upgrade, InstanceId fallback) {

    static Optional<FirstClone> awaitedBy(DecisionContext context, MajorUpgrade upgrade) {
        return upgrade.plan()
                .fallback()
                .filter(_ -> upgrade.awaitsFirstClone())
                .map(fallback -> new FirstClone(context, upgrade, fallback));
    }

    /** In an offline phase: only {@link #abandonFallback} takes a cluster offline after the fallback has served its clients. */
    static boolean wasFallbackAbandoned(MajorUpgrade upgrade) {
        return upgrade.plan().fallback().equals(Optional.of(upgrade.pooler()));
    }

    List<ClusterEvent> events() {
        var others = context.state().instances().values().stream()
                .filter(member -> !member.id().equals(fallback))
                .toList();
        return others.isEmpty() || others.stream().anyMatch(member -> member.membership() == Membership.JOINED)
                ? List.of(cleanup())
                : List.of();
    }

    boolean hasNoReachableMember() {
        return context.members(id -> !id.equals(fallback) && !context.isLost(id))
                .isEmpty();
    }

    ClusterEvent cleanup() {
        return new UpgradeTransition(context.state(), UpgradePhase.CLOSING)
                .order(List.of(fallback), UpgradeStep.CLEAN)
                .at(context.now(), "cleaning up on " + fallback);
    }

    /** Has the upgraded data put back. {@link UpgradeRollback} then starts the newest of them, unless the fallback has returned. */
    Optional<Ending> abandonFallback() {
        var state = context.state();
        var others = context.members(id -> !id.equals(fallback));
        var servers = others.stream()
                .flatMap(id -> context.observed().node(id).currentReport().stream())
                .map(AgentReport::postgres)
                .toList();
        if (!state.isLedBy(fallback)
                || !context.isLost(fallback)
                || !LostHosts.isPrimarySilent(context)
                || servers.isEmpty()
                || servers.stream().anyMatch(server -> server.system().equals(state.system()))) {
            return Optional.empty();
        }
        var move = new UpgradeTransition(state, UpgradePhase.RESTARTING)
                .as(context.ids().next())
                .inNextEpoch(context.observed())
                .hold(others)
                .order(others, UpgradeStep.LINK)
                .withPrimary(
                        fallback,
                        upgrade.oldSystem(),
                        upgrade.plan().from(),
                        state.leader().orElseThrow().timeline())
                .at(
                        context.now(),
                        "putting the data of PostgreSQL %s back: %s"
                                .formatted(upgrade.plan().to(), LostHosts.operatorStatement(context)));
        var reachable = others.stream()
                .filter(id -> context.observed().node(id).currentReport().isPresent())
                .toList();
        var mayBeAlone = reachable.stream()
                .anyMatch(id -> LostHosts.synchronousAmong(state, id, reachable).isEmpty());
        var loses = "the commits since the rollback; the cluster returns to PostgreSQL %s as it was before that%s"
                .formatted(
                        upgrade.plan().to(),
                        LostHosts.warning(context, mayBeAlone ? StandbySet.NONE : state.standbys()));
        return Optional.of(
                Ending.atOnce(loses, move).after(UpgradeRollback.abandoningLeaderChange(context, Ending.BY_OPERATOR)));
    }
}
