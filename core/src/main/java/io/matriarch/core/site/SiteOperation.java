package io.matriarch.core.site;

import io.matriarch.core.decision.Admission;
import io.matriarch.core.decision.DecisionContext;
import io.matriarch.core.decision.Operation;
import io.matriarch.core.decision.Operation.Ending;
import io.matriarch.core.decision.Operation.Exit;
import io.matriarch.core.decision.Operation.Progress;
import io.matriarch.core.drain.Drain;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.site.SiteRequest;
import io.matriarch.protocol.site.SiteRole;
import io.matriarch.protocol.site.SiteSwitch;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** A cluster's part in a site switch. */
public record SiteOperation(DecisionContext context, SiteSwitch running) implements Operation {

    private static final Duration CHECKPOINT = Duration.ofMinutes(5);

    /** Half of the time for which PgBouncer holds a client. */
    private static final Duration OTHER_SITE = Duration.ofMinutes(1);

    public static Stream<SiteOperation> in(DecisionContext context) {
        return context.state().siteSwitch().stream().map(running -> new SiteOperation(context, running));
    }

    private static Duration limit(SiteSwitch running, DecisionContext context) {
        return switch (running.phase()) {
            case CHECKPOINT -> CHECKPOINT.plus(drain(running, context).longest());
            case STOPPING -> context.timings().demotion();
            case DEMOTED -> Collections.min(List.of(context.state().settings().rto(), OTHER_SITE));
            case WITHDRAWING, FOLLOWING, REJOINING, CATCHING_UP, PROMOTING -> OTHER_SITE;
        };
    }

    @Override
    public OperationId id() {
        return running.operation();
    }

    @Override
    public String kind() {
        return "site-switch";
    }

    @Override
    public String title() {
        return "a site switch";
    }

    @Override
    public Admission.Stage stage() {
        return switch (running.phase()) {
            case CHECKPOINT -> Admission.Stage.LEADER_CHANGE;
            case STOPPING -> Admission.Stage.OFFLINE;
            case DEMOTED, WITHDRAWING, FOLLOWING, REJOINING, CATCHING_UP, PROMOTING -> Admission.Stage.MEMBER_BY_MEMBER;
        };
    }

    @Override
    public boolean includes(Operation other) {
        return other.stage() == Admission.Stage.LEADER_CHANGE && !other.id().equals(id());
    }

    @Override
    public Progress progress() {
        var peer = view().peer();
        var waitsFor = switch (running.phase()) {
            case CHECKPOINT -> "a checkpoint on the primary, and %s to replay it".formatted(peer);
            case STOPPING -> "the primary to stop";
            case DEMOTED ->
                "%s to take the token (`matriarch site promote`) or to refuse it (`matriarch site refuse`)"
                        .formatted(peer);
            case WITHDRAWING -> peer + " to refuse the token";
            case FOLLOWING -> "the leader to stream from %s without discarding WAL".formatted(peer);
            case REJOINING -> "the members to follow " + peer;
            case CATCHING_UP ->
                "a healthy leader that has replayed the WAL up to "
                        + running.token().orElseThrow().end();
            case PROMOTING -> "the first commit on the new primary";
        };
        var atDeadline = switch (running.phase()) {
            case CHECKPOINT -> "it is aborted, and this site stays writable";
            case STOPPING -> "it is aborted, and this site starts a primary again";
            case DEMOTED -> running.coordinated() ? "the token is withdrawn" : Progress.OVERDUE;
            case WITHDRAWING, FOLLOWING, REJOINING, CATCHING_UP, PROMOTING -> Progress.OVERDUE;
        };
        var usual = new Progress(
                Progress.word(running.phase()), running.since(), waitsFor, deadline(running, context), atDeadline);
        return running.phase() == SiteSwitch.Phase.CHECKPOINT
                ? drain(running, context).shownIn(usual)
                : usual;
    }

    private static Drain drain(SiteSwitch running, DecisionContext context) {
        return new Drain(context, running.operation(), new SiteView(context).leader());
    }

    @Override
    public Optional<Ending> abort() {
        var steps = new SiteSteps(view());
        var peer = view().peer();
        var standby = "; this site stays the standby of " + peer;
        return switch (running.phase()) {
            case CHECKPOINT, STOPPING ->
                Optional.of(Ending.atOnce(
                        "no commit" + steps.sideEffects(running), steps.cancelled(running, Ending.BY_OPERATOR)));
            case REJOINING ->
                Optional.of(Ending.atOnce(
                        "nothing" + standby + ", and its members go on connecting",
                        steps.aborted(running, Ending.BY_OPERATOR + standby)));
            case DEMOTED ->
                Optional.of(Ending.through(
                                id(),
                                List.of(steps.withdraw(running, Ending.BY_OPERATOR)),
                                "nothing; this site becomes writable once %s refuses the token, or its standby if that is promoted first"
                                        .formatted(peer)))
                        .filter(_ -> running.coordinated());
            case CATCHING_UP ->
                running.token()
                        .filter(_ -> view().record().role() == SiteRole.STANDBY)
                        .map(token -> new Ending(
                                Optional.empty(),
                                steps.refuse(token, Ending.BY_OPERATOR + standby),
                                "nothing" + standby + ", which can resume writes once it sees the refusal"));
            case WITHDRAWING, FOLLOWING, PROMOTING -> Optional.empty();
        };
    }

    @Override
    public Optional<Ending> force() {
        var steps = new SiteSteps(view());
        return switch (running.phase()) {
            case DEMOTED, WITHDRAWING ->
                Optional.of(Ending.through(
                        id(),
                        steps.resumeByForce(running),
                        "all that %s has committed, if it was promoted; this site becomes writable again"
                                .formatted(view().peer())));
            case PROMOTING ->
                Optional.of(Ending.atOnce(
                        "the commits that the next primary lacks" + SiteSteps.STAYS_WRITABLE,
                        steps.aborted(running, Ending.BY_OPERATOR + SiteSteps.STAYS_WRITABLE)));
            case CHECKPOINT, STOPPING, FOLLOWING, REJOINING, CATCHING_UP -> Optional.empty();
        };
    }

    @Override
    public List<Exit> otherExits() {
        var name = context.state().name();
        var forced = new Exit(
                new ClusterCommand.Site(
                        new SiteRequest.Promote(Optional.empty(), SiteRequest.Force.WITHOUT_PRIMARY), false),
                "matriarch site promote %s --force".formatted(name),
                "the commits that its leader lacks");
        return switch (running.phase()) {
            case FOLLOWING ->
                List.of(
                        new Exit(
                                new ClusterCommand.Site(new SiteRequest.Rejoin(), false),
                                "matriarch site rejoin " + name,
                                "the WAL that %s lacks, which goes to quarantine".formatted(view().peer())),
                        forced);
            case CATCHING_UP -> List.of(forced);
            case CHECKPOINT, STOPPING, DEMOTED, WITHDRAWING, REJOINING, PROMOTING -> List.of();
        };
    }

    private SiteView view() {
        return new SiteView(context);
    }

    /** A primary whose agent has reconnected gets the whole time to stop again. */
    static Instant deadline(SiteSwitch running, DecisionContext context) {
        var since = context.state()
                .leader()
                .filter(_ -> running.phase() == SiteSwitch.Phase.STOPPING)
                .map(leader ->
                        context.observed().node(leader.instance()).contact().since())
                .filter(running.since()::isBefore)
                .orElse(running.since());
        return context.deadline(since, limit(running, context));
    }
}
