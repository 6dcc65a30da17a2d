package io.matriarch.core.site;

import io.matriarch.core.decision.DecisionContext;
import io.matriarch.core.drain.Drain;
import io.matriarch.core.leadership.PrimaryLease;
import io.matriarch.core.observation.LeaderWatch.LeaderKey;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.SiteEvents.SiteSwitchEnded;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.leadership.Leadership;
import io.matriarch.protocol.member.InstanceState;
import io.matriarch.protocol.member.Membership;
import io.matriarch.protocol.report.AgentReport;
import io.matriarch.protocol.report.PostgresReport;
import io.matriarch.protocol.site.SiteRecord;
import io.matriarch.protocol.site.SiteReport;
import io.matriarch.protocol.site.SiteRole;
import io.matriarch.protocol.site.SiteSwitch;
import io.matriarch.protocol.site.SiteSwitch.Phase;
import io.matriarch.protocol.site.SiteToken;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.protocol.state.SitePair;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The next step of a site, by what its agents report.
 *
 * <p>A planned switch never has two writable sites: the token is issued only after the primary has stopped, and its
 * issuer writes again only after the other site has recorded a refusal. It loses no commit: the promoted member has
 * replayed the WAL up to the token.
 */
public final class SiteProgress {

    private final DecisionContext context;
    private final ClusterState state;
    private final SiteView view;
    private final SiteSteps steps;

    public SiteProgress(DecisionContext context) {
        this.context = context;
        state = context.state();
        view = new SiteView(context);
        steps = new SiteSteps(view);
    }

    /** Whether there can be anything to do. */
    public static boolean concerns(ClusterState state) {
        return state.siteSwitch().isPresent() || SitePair.isIn(state.settings());
    }

    /**
     * A journal that is older than its cluster takes the site's role from the hosts, before it recovers anything else.
     */
    public List<ClusterEvent> recordOfHosts() {
        var found = view.reports()
                .map(SiteReport::own)
                .filter(own -> own.generation() > view.record().generation())
                .max(Comparator.comparingLong(SiteRecord::generation));
        var events = new ArrayList<ClusterEvent>();
        found.ifPresent(record -> {
            var why = "its hosts have a newer record than the journal";
            state.siteSwitch().ifPresent(running -> events.add(steps.aborted(running, why)));
            events.add(steps.role(record, why));
            record.token()
                    .ifPresent(token -> events.add(steps.advance(
                            steps.begun(token.operation(), Phase.DEMOTED, false).with(record.token()),
                            Phase.DEMOTED,
                            "found the token " + token.text())));
        });
        return events;
    }

    /** The steps that agents also decide without an orchestrator. */
    public List<ClusterEvent> urgent() {
        if (state.leader().isEmpty() || state.isStandby()) {
            return List.of();
        }
        return view.superseding()
                .map(steps::fence)
                .orElseGet(() -> state.siteSwitchIn(Phase.PROMOTING).flatMap(this::otherCandidate).stream()
                        .toList());
    }

    /** All steps. */
    public List<ClusterEvent> events() {
        var urgent = urgent();
        if (!urgent.isEmpty() || state.leader().isEmpty()) {
            return urgent;
        }
        return state.siteSwitch().map(this::next).orElseGet(this::laterGeneration);
    }

    /**
     * A standby site records the other's later generation, so that it takes no older token, and supersedes that site if
     * it is forced.
     */
    private List<ClusterEvent> laterGeneration() {
        var own = view.record();
        return view
                .superseding()
                .filter(theirs -> theirs.generation() > own.generation())
                .map(theirs -> steps.role(
                        SiteRecord.of(theirs.generation(), own.role()),
                        view.peer() + " is writable in that generation"))
                .stream()
                .toList();
    }

    private List<ClusterEvent> next(SiteSwitch running) {
        var isLate = !context.now().isBefore(SiteOperation.deadline(running, context));
        return switch (running.phase()) {
            case CHECKPOINT ->
                afterCheckpoint(running, isLate)
                        .map(next -> afterDrain(running, next))
                        .orElse(List.of());
            case STOPPING -> afterStop(running, isLate);
            case DEMOTED, WITHDRAWING -> afterToken(running, isLate).stream().toList();
            case FOLLOWING ->
                view.isSteady() && view.peerPrimary().isPresent() && view.follows()
                        ? steps.rejoin(running, "%s streams from %s".formatted(view.leader(), view.peer()))
                        : List.of();
            case REJOINING ->
                view.isSteady() && view.follows() && (isLate || haveMembersRejoined())
                        ? List.of(steps.completed(
                                running, "%s is the standby of %s".formatted(state.name(), view.peer())))
                        : List.of();
            case CATCHING_UP -> afterCatchUp(running, running.token().orElseThrow());
            case PROMOTING -> afterPromotion(running).stream().toList();
        };
    }

    /** A member that has yet to be rewound is unavailable, and counts as long as its agent reports. */
    private boolean haveMembersRejoined() {
        return state.instances().values().stream()
                .filter(member -> !state.isLedBy(member.id())
                        && member.spec().mayBePromoted()
                        && member.task().isEmpty()
                        && (member.membership() == Membership.JOINED
                                || view.report(member.id()).isPresent()))
                .map(InstanceState::id)
                .allMatch(view::streams);
    }

    private Optional<ClusterEvent> afterCheckpoint(SiteSwitch running, boolean isLate) {
        if (isLate || state.suspicion().isPresent() || !state.epoch().equals(running.epoch())) {
            return Optional.of(steps.cancelled(
                    running, isLate ? "the checkpoint or the drain timed out" : "the primary has failed or changed"));
        }
        return view.report(view.leader())
                .filter(_ -> view.isSteady())
                .flatMap(report -> report.outcomeOf(running.operation()))
                .map(outcome -> outcome.failure()
                        .map("the checkpoint failed: %s"::formatted)
                        .or(() -> Optional.of("%s no longer streams".formatted(view.peer()))
                                .filter(_ -> view.link().isEmpty() || isCutOff()))
                        .map(why -> steps.cancelled(running, why))
                        .orElseGet(() -> steps.advance(
                                running, Phase.STOPPING, "holding clients and stopping " + view.leader())))
                // The checkpoint's own WAL is replayed before clients wait.
                .filter(next -> next instanceof SiteSwitchEnded || isReadyToStop());
    }

    /** Whether this site is healthy, and the other one has little WAL left to replay. */
    public boolean isReadyToStop() {
        return view.isSteady()
                && new PrimaryLease(context, view.leader()).allowsStop()
                && new SiteChecks(view).ofLink().isEmpty();
    }

    private List<ClusterEvent> afterDrain(SiteSwitch running, ClusterEvent next) {
        return next instanceof SiteSwitchEnded
                ? List.of(next)
                : new Drain(context, running.operation(), view.leader())
                        .then(List.of(next), why -> List.of(steps.cancelled(running, why)));
    }

    private List<ClusterEvent> afterStop(SiteSwitch running, boolean isLate) {
        var stopped = view.report(view.leader())
                .filter(report -> report.accepted().equals(running.epoch()))
                .map(AgentReport::postgres)
                // An agent reports the end of WAL before it has read the control file.
                .filter(server -> server.isStopped()
                        && server.position().isPresent()
                        && server.system().isPresent());
        if (!state.epoch().equals(running.epoch())) {
            return List.of(steps.cancelled(running, "the cluster has moved on to another epoch"));
        }
        if (stopped.isPresent() && isCutOff()) {
            return List.of(steps.cancelled(running, "no server of %s answers".formatted(view.peer())));
        }
        if (stopped.isPresent()) {
            var end = stopped.get().position().orElseThrow();
            var timeline = state.leader().orElseThrow().timeline();
            return isComplete(stopped.get(), timeline, end)
                    ? steps.demote(running, timeline, end)
                    : List.of(steps.cancelled(
                            running,
                            "the data directory of %s lacks WAL that it had written".formatted(view.leader())));
        }
        var node = context.observed().node(view.leader());
        var isLost = node.report().isPresent()
                ? context.isUnreachableFor(view.leader(), context.timings().silence())
                : context.isLost(view.leader());
        return isLost || (isLate && node.isAttached())
                ? List.of(steps.cancelled(running, "%s has not reported the end of its WAL".formatted(view.leader())))
                : List.of();
    }

    /** A WAL sender outlives a partition until its timeout, and a token would stop writes for as long as the partition lasts. */
    private boolean isCutOff() {
        return view.peerServers().findAny().isEmpty();
    }

    /** Its host may have restarted with a damaged or an older disk. */
    private boolean isComplete(PostgresReport stopped, Timeline timeline, Lsn end) {
        return stopped.system().equals(state.system())
                && context.observed().node(view.leader()).storage().damage().isEmpty()
                && state.instances().keySet().stream()
                        .flatMap(id -> view.server(id).stream())
                        .filter(server -> server.timeline().equals(Optional.of(timeline)))
                        .flatMap(server -> server.position().stream())
                        .allMatch(end::isAtLeast);
    }

    private Optional<ClusterEvent> afterToken(SiteSwitch running, boolean isLate) {
        // An agent that was stalled can still report the primary of before the last switch.
        var highest = running.token().orElseThrow().highestTimeline();
        if (view.superseding().isPresent()
                || view.peerPrimary()
                        .filter(primary -> primary.timeline().compareTo(highest) > 0)
                        .isPresent()) {
            return Optional.of(following(running));
        }
        if (view.peerRecord().equals(running.token().map(SiteToken::refusal))) {
            return Optional.of(steps.resume(running, view.peer() + " has refused the token"));
        }
        return Optional.of(running)
                .filter(_ -> isLate && running.coordinated() && running.phase() == Phase.DEMOTED)
                .map(late -> steps.withdraw(late, view.peer() + " was not promoted in time"));
    }

    private ClusterEvent following(SiteSwitch running) {
        return steps.advance(running, Phase.FOLLOWING, view.peer() + " has been promoted");
    }

    /** Every candidate gets the WAL first, so that the loss of the leader during its promotion loses nothing. */
    private List<ClusterEvent> afterCatchUp(SiteSwitch running, SiteToken token) {
        if (view.superseding()
                .filter(theirs -> theirs.supersedes(token.generation()))
                .isPresent()) {
            return List.of(
                    view.record().role() == SiteRole.DEMOTED
                            ? following(running)
                            : steps.aborted(running, view.peer() + " has become writable again"));
        }
        if (!view.isSteady()) {
            return List.of();
        }
        var hasWaited = context.hasLasted(running.since(), context.timings().silence());
        if (view.hasReplayed(view.leader(), token)) {
            return hasWaited || view.candidates().stream().allMatch(id -> view.hasReceived(id, token))
                    ? steps.promote(running, token)
                    : List.of();
        }
        return view.promotable()
                .filter(id -> hasWaited && view.hasReplayed(id, token))
                .limit(1)
                .<ClusterEvent>map(id -> steps.leaderChange(
                        id, "it has the WAL up to the token, and the standby leader has not", Optional.empty()))
                .toList();
    }

    /**
     * In quorum mode a failover needs the synchronous set in etcd. A candidate that never got the leader key has
     * written neither that nor a commit.
     */
    private Optional<ClusterEvent> otherCandidate(SiteSwitch running) {
        var observed = context.observed();
        if (!state.isQuorum()
                || state.change().isPresent()
                // The watch on etcd can be older than the report by which the promotion has ended.
                || state.suspicion().isEmpty()
                || running.epoch().isBefore(state.leader().orElseThrow().epoch())
                || observed.key() instanceof LeaderKey.Unknown
                || observed.key()
                        .standbys()
                        .filter(stored ->
                                running.epoch().isBefore(stored.record().epoch()))
                        .isPresent()) {
            return Optional.empty();
        }
        var ready = view.promotable()
                .filter(id -> running.token()
                        .map(token -> view.hasReceived(id, token))
                        .orElse(true))
                .toList();
        var candidates = running.token().isPresent() ? ready : view.promotableOnLatestTimeline();
        return candidates.stream()
                .max(Comparator.comparing((InstanceId id) -> state.suspicion()
                                .filter(suspicion -> suspicion.isLastTried(id))
                                .isEmpty())
                        .thenComparing(id -> observed.node(id).position().orElse(Lsn.ZERO)))
                .map(id -> steps.leaderChange(
                        id,
                        "the last candidate of this site did not acquire the leader key",
                        steps.synchronous(id, ready)));
    }

    private Optional<ClusterEvent> afterPromotion(SiteSwitch running) {
        return Optional.of(running)
                .filter(_ -> view.isSteady()
                        && state.leader().flatMap(Leadership::unfinished).isEmpty())
                .map(_ -> running.abortedBecause()
                        .map(why -> steps.aborted(running, "%s; %s is writable again".formatted(why, state.name())))
                        .orElseGet(() -> steps.completed(running, state.name() + " is the writable site")));
    }
}
