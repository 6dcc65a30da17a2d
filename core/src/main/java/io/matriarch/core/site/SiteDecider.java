package io.matriarch.core.site;

import io.matriarch.core.decision.Decision;
import io.matriarch.core.decision.DecisionContext;
import io.matriarch.protocol.command.Refusal;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.report.AgentReport;
import io.matriarch.protocol.site.SiteRecord;
import io.matriarch.protocol.site.SiteRequest;
import io.matriarch.protocol.site.SiteRole;
import io.matriarch.protocol.site.SiteSwitch;
import io.matriarch.protocol.site.SiteSwitch.Phase;
import io.matriarch.protocol.site.SiteToken;
import io.matriarch.protocol.state.ClusterState;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Decides the {@code site} commands. */
public final class SiteDecider {

    private final SiteView view;
    private final SiteSteps steps;
    private final ClusterState state;

    public SiteDecider(DecisionContext context) {
        view = new SiteView(context);
        steps = new SiteSteps(view);
        state = context.state();
    }

    public Decision decide(SiteRequest request) {
        if (state.leader().isEmpty()) {
            return notReady("it has no leader yet");
        }
        if (view.pair().isEmpty()
                && !(request instanceof SiteRequest.Promote promote
                        && promote.token().isEmpty()
                        && promote.force() != SiteRequest.Force.NEVER)) {
            return contradiction(
                    "%s has no other site; apply both clusters from one inventory, or declare pg_site_peer and pg_site_hosts in each"
                            .formatted(state.name()));
        }
        return switch (request) {
            case SiteRequest.Check(var dropSlots) ->
                unless(SiteRole.STANDBY)
                        .or(() -> objected(new SiteChecks(view).againstPromotion(dropSlots)))
                        .orElseGet(() -> atOnce(List.of()));
            case SiteRequest.Demote demote ->
                unless(SiteRole.WRITABLE)
                        .or(() -> objected(new SiteChecks(view).againstDemotion(demote.dropSlots())))
                        .orElseGet(() -> demote(demote.coordinated()));
            case SiteRequest.Promote promote -> promote(promote);
            case SiteRequest.Refuse(var token) -> foreign(token).orElseGet(() -> refuse(token));
            case SiteRequest.Rejoin() -> rejoin();
            case SiteRequest.Supersede(var system, var theirs) ->
                atOnce(
                        state.system().equals(Optional.of(system))
                                        && theirs.supersedes(view.record().generation())
                                ? superseded(theirs)
                                : List.of());
        };
    }

    private List<ClusterEvent> superseded(SiteRecord theirs) {
        return switch (view.record().role()) {
            case WRITABLE -> steps.fence(theirs);
            case DEMOTED ->
                state
                        .siteSwitch()
                        .filter(running -> running.phase() != Phase.FOLLOWING)
                        .map(running -> steps.advance(running, Phase.FOLLOWING, view.peer() + " has been promoted"))
                        .stream()
                        .toList();
            case STANDBY, FENCED -> List.of();
        };
    }

    private Decision demote(boolean coordinated) {
        var running = steps.begun(view.context().ids().next(), Phase.CHECKPOINT, coordinated);
        return through(
                running,
                List.of(steps.advance(
                        running,
                        Phase.CHECKPOINT,
                        "switching to %s: checkpoint on %s".formatted(view.peer(), view.leader()))));
    }

    private Decision promote(SiteRequest.Promote request) {
        var overrules = request.force() == SiteRequest.Force.WITHOUT_PRIMARY
                && state.siteSwitch().isPresent();
        var token = request.token()
                .or(() -> view.peerRecord()
                        .flatMap(SiteRecord::token)
                        .filter(shown -> shown.generation() > view.record().generation()))
                .filter(_ -> !overrules);
        if (token.isPresent()) {
            return foreign(token.get()).orElseGet(() -> promote(token.get()));
        }
        if (!state.isStandby()) {
            return new Decision.Refused(
                    new Refusal.NothingToDo("%s is the writable site already".formatted(state.name())));
        }
        if (view.peerPrimary().isPresent()) {
            return peerMayWrite(
                    "%s still accepts writes on %s; use `matriarch site switchover`, or `matriarch site demote` there"
                            .formatted(view.peer(), view.peerPrimary().get().address()));
        }
        var isForced = switch (request.force()) {
            case NEVER -> false;
            case IF_UNREACHABLE ->
                view.peerServers().findAny().isEmpty()
                        && (view.pair().isEmpty() || !view.follows())
                        && view.record().role() == SiteRole.STANDBY
                        && state.siteSwitch().isEmpty();
            case WITHOUT_PRIMARY -> true;
        };
        if (!isForced) {
            return notReady(
                    "%s shows no token; pass the one of `matriarch site demote`. `matriarch site promote %s --force` loses %s"
                            .formatted(view.peer(), state.name(), new SiteLag(view).possibleLoss()));
        }
        if (view.unansweringSender().isPresent()) {
            return peerMayWrite(
                    "%s probably still accepts writes: %s answers no query, but sends WAL; stop that server, or cut it off from this site"
                            .formatted(view.peer(), view.unansweringSender().get()));
        }
        if (!view.isSteady()) {
            return notReady("its leader %s is unhealthy, or etcd is unreachable".formatted(view.leader()));
        }
        if (view.pair().isPresent()
                && view.report(view.leader())
                        .flatMap(AgentReport::site)
                        .filter(site -> site.servers().size() + site.problems().size()
                                >= view.pair().get().hosts().stream().distinct().count())
                        .isEmpty()) {
            return peerMayWrite("the agent of %s has not reported whether %s still accepts writes"
                    .formatted(view.leader(), view.peer()));
        }
        var running = state.siteSwitch()
                .orElseGet(() -> steps.begun(view.context().ids().next(), Phase.PROMOTING, false));
        return through(running, steps.promoteByForce(running));
    }

    private Decision promote(SiteToken token) {
        var running = state.siteSwitch();
        if (view.record().equals(SiteRecord.of(token.generation(), SiteRole.WRITABLE))
                || (view.record().role() == SiteRole.STANDBY
                        && state.siteSwitchIn(Phase.CATCHING_UP)
                                .flatMap(SiteSwitch::token)
                                .equals(Optional.of(token)))) {
            return new Decision.Accepted(
                    running.map(SiteSwitch::operation).filter(token.operation()::equals), List.of());
        }
        if (token.generation() <= view.record().generation()) {
            return contradiction("the token of generation %d was used or refused: %s is %s in generation %d"
                    .formatted(
                            token.generation(),
                            state.name(),
                            view.record().role().word(),
                            view.record().generation()));
        }
        var next = steps.begun(token.operation(), Phase.CATCHING_UP, false).with(Optional.of(token));
        return unless(SiteRole.STANDBY)
                .orElseGet(() -> through(
                        next,
                        Stream.concat(
                                        running.map(last -> steps.aborted(last, "a newer token has arrived")).stream(),
                                        Stream.of(steps.advance(
                                                next,
                                                Phase.CATCHING_UP,
                                                "%s has stopped writing: replaying its WAL up to %s"
                                                        .formatted(view.peer(), token.end()))))
                                .toList()));
    }

    /** Accepted only if this site has never been writable with that token, and never will be. */
    private Decision refuse(SiteToken token) {
        if (view.record().equals(token.refusal())) {
            return atOnce(List.of());
        }
        return view.record().role() == SiteRole.STANDBY && view.record().generation() < token.generation()
                ? atOnce(steps.refuse(token, "the token was withdrawn"))
                : contradiction("it is too late to refuse the token of generation %d: %s is %s in generation %d"
                        .formatted(
                                token.generation(),
                                state.name(),
                                view.record().role().word(),
                                view.record().generation()));
    }

    private Decision rejoin() {
        var following = state.siteSwitchIn(Phase.FOLLOWING);
        if (view.record().role() == SiteRole.STANDBY) {
            return new Decision.Refused(
                    new Refusal.NothingToDo("%s is the standby site already".formatted(state.name())));
        }
        if (view.record().role() != SiteRole.FENCED && following.isEmpty()) {
            return notReady("none of its agents has seen %s promoted; `matriarch site status %s` shows what they reach"
                    .formatted(view.peer(), state.name()));
        }
        var running = following.orElseGet(() -> steps.begun(view.context().ids().next(), Phase.REJOINING, false));
        return through(
                running,
                steps.rejoin(
                        running,
                        "an operator gave up the WAL that %s lacks; it goes to quarantine".formatted(view.peer())));
    }

    private Optional<Decision> foreign(SiteToken token) {
        return token.to().equals(state.name()) && state.system().equals(Optional.of(token.system()))
                ? Optional.empty()
                : Optional.of(contradiction("the token is for %s with the system identifier %s, and this is %s with %s"
                        .formatted(
                                token.to(),
                                token.system(),
                                state.name(),
                                state.system().orElseThrow())));
    }

    private Optional<Decision> unless(SiteRole needed) {
        var role = view.record().role();
        return role == needed
                ? Optional.empty()
                : Optional.of(contradiction("%s is %s, and this command needs the %s site"
                        .formatted(state.name(), role.word(), needed.word())));
    }

    private Optional<Decision> objected(List<String> reasons) {
        return reasons.isEmpty() ? Optional.empty() : Optional.of(notReady(String.join("; ", reasons)));
    }

    private Decision notReady(String why) {
        return new Decision.Refused(new Refusal.NotReady(state.name(), why));
    }

    private static Decision contradiction(String why) {
        return new Decision.Refused(new Refusal.Contradiction(List.of(why)));
    }

    private static Decision atOnce(List<ClusterEvent> events) {
        return new Decision.Accepted(Optional.empty(), events);
    }

    private static Decision through(SiteSwitch running, List<ClusterEvent> events) {
        return new Decision.Accepted(Optional.of(running.operation()), events);
    }

    private Decision peerMayWrite(String why) {
        return new Decision.Refused(
                new Refusal.NotReady(state.name(), why, Optional.of(Refusal.NotReady.OTHER_SITE_WRITABLE)));
    }
}
