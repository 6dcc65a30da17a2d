package io.matriarch.core.plan;

import io.matriarch.core.decision.Decision;
import io.matriarch.core.failover.DetachedStandbys;
import io.matriarch.core.leadership.LeaderDecider;
import io.matriarch.core.observation.Observations;
import io.matriarch.core.rollout.RolloutProgress;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.event.FailoverEvents.FailoverStarted;
import io.matriarch.protocol.event.InstanceEvents.InstanceJoined;
import io.matriarch.protocol.event.InstanceEvents.InstanceRedeclared;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverStarted;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.leadership.StandbyRecord;
import io.matriarch.protocol.state.ClusterState;
import java.util.List;
import java.util.Optional;

/** Asks the rules that choose the next primary later whom they would choose by the present reports. */
record Successors(PlanDraft plan) {

    /** Empty, with a warning in the plan, if no switchover is possible now. */
    Optional<InstanceId> ofSwitchover() {
        return ranked(declared(), plan.before.observed());
    }

    /** A rollout takes the ranking's choice only if that is one of its own candidates. */
    Optional<InstanceId> ofRollout() {
        var candidates = rolloutCandidates();
        return ofSwitchover()
                .map(best -> candidates.isEmpty() || candidates.contains(best) ? best : candidates.getFirst());
    }

    List<InstanceId> rolloutCandidates() {
        return RolloutProgress.successors(declared(), plan.before.observed());
    }

    /** The new member competes with the standbys, and is taken to have caught up with the best of them. */
    InstanceId ofReplacement(InstanceId clone) {
        var before = plan.before;
        return chosen(switchover(plan.state(), before.observed()))
                .flatMap(best -> {
                    var joined = new InstanceJoined(
                            clone,
                            plan.state().leader().orElseThrow().timeline(),
                            "planned",
                            Optional.empty(),
                            Optional.empty(),
                            before.now());
                    var caughtUp =
                            before.observed().with(clone, _ -> before.observed().node(best));
                    return chosen(switchover(plan.after().evolve(joined), caughtUp))
                            .or(() -> Optional.of(best));
                })
                .orElse(clone);
    }

    /** The choice once every reachable standby has detached from {@code primary} with the WAL that it has now. */
    Optional<InstanceId> ofDetachment(InstanceId primary, Epoch epoch, StandbyRecord standbys) {
        var detached = plan.before.observed();
        for (var id : plan.before.members(id -> !id.equals(primary))) {
            detached = detached.with(
                    id,
                    node -> node.currentReport()
                            .map(report -> node.reported(report.withPledged(Optional.of(epoch)), plan.before.now()))
                            .orElse(node));
        }
        return new DetachedStandbys(plan.after(), primary, detached, epoch).best(standbys);
    }

    /** With the roles and tags that the command declares. Its other settings reach the reports only later. */
    private ClusterState declared() {
        return plan.events(InstanceRedeclared.class).reduce(plan.state(), ClusterState::evolve, (_, last) -> last);
    }

    private Optional<InstanceId> ranked(ClusterState state, Observations observed) {
        var decision = switchover(state, observed);
        if (decision instanceof Decision.Refused(var refusal)) {
            plan.warn("a switchover would be refused now: " + refusal.sentence());
        }
        return chosen(decision);
    }

    /** It skips the admission, because the switchover waits for the operations that run now. */
    private Decision switchover(ClusterState state, Observations observed) {
        return new LeaderDecider(state, observed, plan.before.now(), plan.before.ids())
                .switchover(new ClusterCommand.Switchover(Optional.empty()));
    }

    private static Optional<InstanceId> chosen(Decision decision) {
        return decision instanceof Decision.Accepted(var _, var events)
                ? Optional.ofNullable(
                        switch (events.getLast()) {
                            case SwitchoverStarted started -> started.to();
                            case FailoverStarted started -> started.to();
                            default -> null;
                        })
                : Optional.empty();
    }
}
