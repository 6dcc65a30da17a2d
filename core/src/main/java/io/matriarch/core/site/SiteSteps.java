package io.matriarch.core.site;

import io.matriarch.core.decision.OperationEndings;
import io.matriarch.core.failover.FailoverDecision;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.FailoverEvents.FailoverStarted;
import io.matriarch.protocol.event.SiteEvents.SiteRoleChanged;
import io.matriarch.protocol.event.SiteEvents.SiteSwitchAdvanced;
import io.matriarch.protocol.event.SiteEvents.SiteSwitchEnded;
import io.matriarch.protocol.evidence.PossibleLoss;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.leadership.SharedWal;
import io.matriarch.protocol.leadership.StandbySet;
import io.matriarch.protocol.member.InstanceState;
import io.matriarch.protocol.member.Membership;
import io.matriarch.protocol.site.SiteRecord;
import io.matriarch.protocol.site.SiteRole;
import io.matriarch.protocol.site.SiteSwitch;
import io.matriarch.protocol.site.SiteSwitch.Phase;
import io.matriarch.protocol.site.SiteToken;
import io.matriarch.protocol.state.Zones;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The events of each step. The caller has checked that the step is allowed. */
record SiteSteps(SiteView view) {

    static final String STAYS_WRITABLE = "; this site stays the writable one";

    /** For the failovers that a lost site may have had unseen. A skipped number does no harm; one that is used twice costs a clone. */
    private static final int UNSEEN_TIMELINES = 10;

    /** The lost site may have issued a token and resumed by force, unseen. It must not outrank this one when it returns. */
    private static final long UNSEEN_GENERATIONS = 10;

    SiteSwitch begun(OperationId operation, Phase phase, boolean coordinated) {
        return new SiteSwitch(
                operation, phase, view.now(), coordinated, view.state().epoch(), Optional.empty(), Optional.empty());
    }

    ClusterEvent advance(SiteSwitch running, Phase phase, String summary) {
        var epoch = phase == Phase.STOPPING
                ? view.context().observed().nextAfter(view.state().epoch())
                : view.state().epoch();
        return new SiteSwitchAdvanced(running.next(phase, epoch, view.now()), summary, view.now());
    }

    ClusterEvent completed(SiteSwitch running, String summary) {
        return new SiteSwitchEnded(running.operation(), true, summary, view.now());
    }

    ClusterEvent aborted(SiteSwitch running, String why) {
        return new SiteSwitchEnded(running.operation(), false, "the site switch was aborted: " + why, view.now());
    }

    /** Ends a switch that has issued no token. */
    ClusterEvent cancelled(SiteSwitch running, String why) {
        return aborted(running, why + sideEffects(running));
    }

    /** The side effects of such a switch, to be appended to a reason. */
    String sideEffects(SiteSwitch running) {
        return STAYS_WRITABLE
                + (running.phase() == Phase.STOPPING ? ", but " + OperationEndings.afterShutdown(view.leader()) : "");
    }

    ClusterEvent role(SiteRecord record, String reason) {
        return new SiteRoleChanged(record, Optional.empty(), reason, view.now());
    }

    List<ClusterEvent> demote(SiteSwitch running, Timeline timeline, Lsn end) {
        var token = new SiteToken(
                running.operation(),
                view.nextGeneration(),
                view.pair().orElseThrow().peer(),
                view.state().system().orElseThrow(),
                timeline,
                end,
                view.highestTimeline());
        return List.of(
                role(
                        new SiteRecord(token.generation(), SiteRole.DEMOTED, Optional.of(token)),
                        "%s has stopped at %s on timeline %s".formatted(view.leader(), end, timeline)),
                advance(running.with(Optional.of(token)), Phase.DEMOTED, "issued the token " + token.text()),
                asStandbyLeader());
    }

    List<ClusterEvent> fence(SiteRecord theirs) {
        var why = "%s has been promoted".formatted(view.peer());
        var events = new ArrayList<>(OperationEndings.endOfWrites(view.context(), why));
        view.state().siteSwitch().ifPresent(running -> events.add(aborted(running, why)));
        events.add(role(
                SiteRecord.of(theirs.generation(), SiteRole.FENCED),
                "%s; `matriarch site rejoin %s` makes this cluster its standby"
                        .formatted(why, view.state().name())));
        events.add(asStandbyLeader());
        return events;
    }

    private ClusterEvent asStandbyLeader() {
        return leaderChange(view.leader(), "it becomes the standby leader", Optional.empty());
    }

    List<ClusterEvent> refuse(SiteToken token, String why) {
        return Stream.concat(
                        Stream.of(role(token.refusal(), "it refuses the token of generation " + token.generation())),
                        view
                                .state()
                                .siteSwitchIn(Phase.CATCHING_UP)
                                .filter(running -> running.token().orElseThrow().generation() <= token.generation())
                                .map(running -> aborted(running, why))
                                .stream())
                .toList();
    }

    ClusterEvent resume(SiteSwitch running, String why) {
        return advance(running.aborted(why), Phase.CATCHING_UP, why + ", so this site becomes writable again");
    }

    /** The other site may have been promoted with the token, on the next timeline. */
    List<ClusterEvent> resumeByForce(SiteSwitch running) {
        return List.of(
                new SiteRoleChanged(
                        view.record(),
                        Optional.of(new Timeline(view.highestTimeline().value() + UNSEEN_TIMELINES)),
                        "it skips the timelines that %s may have used".formatted(view.peer()),
                        view.now()),
                resume(running, "an operator states that %s is off".formatted(view.peer())));
    }

    ClusterEvent withdraw(SiteSwitch running, String why) {
        return advance(
                running.aborted(why),
                Phase.WITHDRAWING,
                "asking %s to refuse the token: %s".formatted(view.peer(), why));
    }

    List<ClusterEvent> rejoin(SiteSwitch running, String why) {
        return List.of(
                role(SiteRecord.of(view.superseding().orElse(view.record()).generation(), SiteRole.STANDBY), why),
                advance(running, Phase.REJOINING, "waiting for the members to stream"));
    }

    List<ClusterEvent> promote(SiteSwitch running, SiteToken token) {
        var generation =
                view.record().role() == SiteRole.DEMOTED ? token.refusal().generation() : token.generation();
        var complete = view.context().members(id -> !id.equals(view.leader()) && view.hasReceived(id, token));
        return List.of(
                new SiteRoleChanged(
                        SiteRecord.of(generation, SiteRole.WRITABLE),
                        Optional.of(Collections.max(List.of(token.highestTimeline(), view.highestTimeline()))),
                        "%s has replayed all WAL up to %s".formatted(view.leader(), token.end()),
                        view.now()),
                advance(running, Phase.PROMOTING, "promoting " + view.leader()),
                leaderChange(view.leader(), "this site becomes writable", synchronous(view.leader(), complete))
                        .withSharedWal(Optional.of(
                                new SharedWal(view.state().epoch(), token.timeline(), token.end()).with(complete)))
                        .losing(PossibleLoss.NONE));
    }

    List<ClusterEvent> promoteByForce(SiteSwitch running) {
        // A demoted site may be forced too, unseen. The standby site then has the other timeline, and prevails.
        var skips = view.record().role() == SiteRole.STANDBY ? 3 : 1;
        var primary = view.furthest();
        var status = new SiteLag(view);
        var highest = running.token()
                .map(SiteToken::highestTimeline)
                .map(Timeline::value)
                .orElse(0);
        return List.of(
                new SiteRoleChanged(
                        SiteRecord.of(
                                skips * UNSEEN_GENERATIONS
                                        + Math.max(
                                                view.nextGeneration(),
                                                running.token()
                                                        .map(SiteToken::generation)
                                                        .orElse(0L)),
                                SiteRole.WRITABLE),
                        Optional.of(new Timeline(
                                Math.max(highest, view.highestTimeline().value()) + skips * UNSEEN_TIMELINES)),
                        "an operator forced it, which loses " + status.possibleLoss(),
                        view.now()),
                advance(
                        running.with(Optional.empty()),
                        Phase.PROMOTING,
                        "promoting %s without a token".formatted(primary)),
                leaderChange(
                                primary,
                                "an operator forced this site to become writable",
                                synchronous(
                                        primary,
                                        view.context().members(id -> view.streams(id) || id.equals(view.leader()))))
                        .losing(new PossibleLoss(status.missingBytes(), Optional.empty())));
    }

    /**
     * The synchronous set in quorum mode: the standbys in {@code there}, or else all that could join, so that commits
     * wait for the first.
     */
    Optional<StandbySet> synchronous(InstanceId primary, List<InstanceId> available) {
        var state = view.state();
        var all = state.instances().values().stream()
                .filter(member -> !member.id().equals(primary)
                        && member.spec().mayBeSynchronous()
                        && member.membership() != Membership.EXPECTED)
                .map(InstanceState::id)
                .toList();
        var direct = all.stream()
                .filter(available::contains)
                .filter(id -> state.instance(id)
                        .orElseThrow()
                        .spec()
                        .patroni()
                        .replicatefrom()
                        .filter(relay -> !relay.equals(primary))
                        .isEmpty())
                .toList();
        return Optional.of(Zones.of(state).restrict(primary, state.standbysOf(direct.isEmpty() ? all : direct)))
                .filter(_ -> state.settings().rpoBytes() == 0);
    }

    FailoverStarted leaderChange(InstanceId to, String reason, Optional<StandbySet> standbys) {
        return new FailoverDecision(view.state(), view.context().observed(), view.now())
                .ofSite(view.context().ids().next(), to, reason, standbys);
    }
}
