package io.matriarch.simulator.failover;

import io.matriarch.orchestrator.node.NodeConnector.FenceOutcome;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.FailoverEvents.FailoverAbandoned;
import io.matriarch.protocol.event.FailoverEvents.FailoverCompleted;
import io.matriarch.protocol.event.FailoverEvents.FailoverStarted;
import io.matriarch.protocol.event.FailoverEvents.LeaderPromoted;
import io.matriarch.protocol.event.FailoverEvents.LeaderRecovered;
import io.matriarch.protocol.event.FailoverEvents.LeaderRestartOrdered;
import io.matriarch.protocol.event.FailoverEvents.LeaderSuspected;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverCompleted;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverStarted;
import io.matriarch.protocol.event.UpgradeEvents.MajorUpgradeAdvanced;
import io.matriarch.protocol.evidence.CandidateVerdict;
import io.matriarch.protocol.evidence.CandidateVerdict.Verdict;
import io.matriarch.protocol.evidence.Evidence;
import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.leadership.Leadership;
import io.matriarch.protocol.leadership.Suspicion;
import io.matriarch.protocol.member.Membership;
import io.matriarch.protocol.report.AgentReport;
import io.matriarch.protocol.report.PostgresReport;
import io.matriarch.protocol.report.StorageReport;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.protocol.wal.WalDamage;
import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.history.TraceEvent.EventPersisted;
import io.matriarch.simulator.history.TraceEvent.FenceEnded;
import io.matriarch.simulator.history.TraceEvent.KeyTaken;
import io.matriarch.simulator.invariant.Checker;
import io.matriarch.simulator.invariant.DecisionTiming;
import io.matriarch.simulator.invariant.Declared;
import io.matriarch.simulator.invariant.Findings;
import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.invariant.ObservedState;
import io.matriarch.simulator.invariant.ReceivedReports;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * The promoted standby is the best eligible candidate, recomputed from the reports that the decider had received: <ul>
 * <li>it was a reachable, running standby on the primary's timeline, promotable and without a task, and lagged the most
 *     advanced known WAL by at most {@code pg_rpo}, except in a forced failover or a standby cluster;
 * <li>no other such standby that was certainly connected, had disk space and had not failed a promotion had more WAL, or
 *     the same WAL and a higher {@code failover_priority};
 * <li>if the primary's agent had reported its end of WAL, the first candidate has all of it;
 * <li>the event marks the chosen one, quotes the candidates' reports correctly, and understates no lag;
 * <li>an offline or {@code nofailover} instance never acquires the leader key;
 * <li>a crashed primary is restarted in place only if no standby with all of its WAL could be promoted at once.
 * </ul>
 * Choosing the old primary, or an instance that has acquired the leader key meanwhile, is always right. Reports that
 * arrived during a journal write may or may not have been considered, so a choice is wrong only if it is wrong in every
 * case. The time of a decision comes from the orchestrator's clock; after that was set, nothing is checked.
 */
public final class TheBestIsPromoted implements Checker {

    private static final long SWITCHOVER_MAY_LACK = 16L << 20;

    private static final Lsn NOWHERE = new Lsn(Long.MAX_VALUE);

    /** Timeline numbers begin again with a major upgrade, so what its primary has written before says nothing about them. */
    private Epoch upgradedIn = Epoch.NONE;

    private long leadingSinceNanos;

    private final ObservedState observed;
    private final Findings findings;
    private final Map<InstanceId, Epoch> keys = new HashMap<>();

    /** When PostgreSQL was last killed over SSH. */
    private final Map<InstanceId, Long> fencedNanos = new HashMap<>();

    private final DecisionTiming decisions;

    /** Whether the last switchover was automatic. */
    private boolean isAutomatic;

    /** The candidates whose promotion failed since the suspicion, in order. */
    private final List<InstanceId> tried = new ArrayList<>();

    public TheBestIsPromoted(ObservedState observed, Findings findings) {
        this.observed = observed;
        this.findings = findings;
        this.decisions = new DecisionTiming(observed);
    }

    /**
     * A choice, as its event tells it.
     *
     * @param planned whether it is a switchover, which excludes candidates that cannot reach etcd
     * @param notBeforeNanos older reports of the chosen one do not count
     */
    private record Choice(
            InstanceId chosen,
            List<CandidateVerdict> candidates,
            long mayLackBytes,
            boolean ordered,
            boolean planned,
            Optional<Lsn> mustHave,
            long notBeforeNanos) {}

    @Override
    public void on(long atNanos, TraceEvent traceEvent) {
        if (traceEvent instanceof KeyTaken(var holder, var epoch, var _)) {
            var leader = InstanceId.parse(holder);
            keys.put(leader, epoch);
            observed.journal()
                    .flatMap(state -> state.instance(leader))
                    .filter(instance -> !Declared.mayBePromoted(instance.spec()))
                    .ifPresent(instance -> findings.violated(
                            Invariant.THE_BEST_IS_PROMOTED,
                            atNanos,
                            leader + " is the leader although its declaration excludes promotion: " + instance.spec()));
        } else if (traceEvent instanceof FenceEnded(var _, var instance, FenceOutcome.Fenced _)) {
            fencedNanos.put(instance, atNanos);
        } else if (traceEvent instanceof EventPersisted persisted) {
            onEvent(atNanos, persisted.writer(), persisted.event());
        }
    }

    private void onEvent(long atNanos, String writer, ClusterEvent event) {
        decisions.on(atNanos, event);
        var leader = observed.journal().flatMap(ClusterState::leader);
        if (leader.isEmpty()) {
            return;
        }
        if (event instanceof FailoverStarted started && !isSafeAnyway(started, leader.get())) {
            judge(atNanos, writer, leader.get(), choice(started, leader.get()));
        } else if (event
                instanceof
                SwitchoverStarted(var _, var _, var _, var to, var candidates, var reason, var _, var _, var _)) {
            isAutomatic = reason.isPresent();
            judge(
                    atNanos,
                    writer,
                    leader.get(),
                    new Choice(to, candidates, SWITCHOVER_MAY_LACK, true, true, Optional.empty(), 0));
        }
        // In a fork the agents do not know of the members that have joined in the journal.
        var knowsJournal = !observed.forks().isOpen() || !observed.forks().isByAgent();
        if (event instanceof LeaderRestartOrdered restart && knowsJournal && !decisions.isClockUnreliable(atNanos)) {
            judge(atNanos, writer, leader.get(), restart);
        }
        remember(event);
    }

    /** Not checked in quorum mode, where eligibility depends on more than WAL, nor while etcd does not answer. */
    private void judge(long atNanos, String writer, Leadership leader, LeaderRestartOrdered restart) {
        var state = observed.journal().orElseThrow();
        if (state.isQuorum() || restart.evidence().stream().anyMatch(Evidence.LeaderKeyUnknown.class::isInstance)) {
            return;
        }
        var end = endOfWal(restart.evidence());
        for (var orchestrator : observed.receivedReports().orchestratorsOf(writer)) {
            for (var moment :
                    observed.receivedReports().moments(orchestrator, decisions.certainNanos(), decisions.lastNanos())) {
                var words = observed.receivedReports().known(orchestrator, moment);
                var election = election(
                        orchestrator,
                        moment,
                        leader,
                        leader.instance(),
                        0,
                        end,
                        forkOf(leader),
                        id -> couldSurelyLead(id, words, moment.atNanos(), false));
                if (election.successor().isEmpty()) {
                    return;
                }
            }
        }
        findings.violated(
                Invariant.THE_BEST_IS_PROMOTED,
                atNanos,
                "%s is restarted in place although %s knew that a standby had all of its WAL"
                        .formatted(leader.instance(), writer));
    }

    private static Optional<Lsn> endOfWal(List<Evidence> evidence) {
        return evidence.stream()
                .filter(fact -> fact instanceof Evidence.PostgresStopped)
                .flatMap(fact -> ((Evidence.PostgresStopped) fact).endOfWal().stream())
                .findFirst();
    }

    private Election election(
            String orchestrator,
            ReceivedReports.Moment moment,
            Leadership leader,
            InstanceId chosen,
            long mayLackBytes,
            Optional<Lsn> mustHave,
            Lsn fork,
            Predicate<InstanceId> surelyThere) {
        SortedMap<InstanceId, PostgresReport> known = new TreeMap<>();
        observed.receivedReports()
                .known(orchestrator, moment)
                .forEach((id, word) -> known.put(
                        id,
                        id.equals(chosen)
                                ? serverOf(word.report())
                                : word.report().postgres()));
        // A primary with damaged WAL cannot be restarted instead, so only pg_rpo bounds what its successor lacks.
        var isDamaged = Optional.ofNullable(observed.receivedReports()
                                .known(orchestrator, moment)
                                .get(leader.instance()))
                        .flatMap(word -> word.report().storage())
                        .flatMap(StorageReport::damage)
                        .isPresent()
                || observed.faults().all().stream()
                        .anyMatch(injected -> injected.fault() instanceof Fault.OlderCopy
                                && injected.hits(leader.instance())
                                && injected.beganNanos() >= leadingSinceNanos);
        return new Election(
                observed.journal().orElseThrow(),
                leader,
                timelineOf(leader, orchestrator),
                fork,
                chosen,
                mayLackBytes,
                known,
                observed.receivedReports().lastEnd(orchestrator, leader.instance(), moment),
                mustHave.filter(_ -> !isDamaged || chosen.equals(leader.instance())),
                tried(),
                surelyThere);
    }

    /** A standby that has just found its WAL damaged reports no position. Its agent says how far that WAL is readable. */
    private static PostgresReport serverOf(AgentReport report) {
        var server = report.postgres();
        return report.storage()
                .flatMap(StorageReport::damage)
                .flatMap(WalDamage::readable)
                .filter(_ -> server.position().isEmpty())
                .map(server::at)
                .orElse(server);
    }

    /** After a fork an orchestrator goes by the order of its journal, and the agents by their own decisions. */
    private List<InstanceId> tried() {
        return observed.forks()
                .recorded()
                .filter(_ -> !observed.forks().isByAgent())
                .map(recorded ->
                        recorded.suspicion().map(Suspicion::triedInVain).orElse(List.of()))
                .orElse(tried);
    }

    /** Tracks the events independently of the product's state. */
    private void remember(ClusterEvent event) {
        if (observed.forks().hasForked() && !observed.forks().isByAgent()) {
            return;
        }
        if (event instanceof FailoverCompleted || event instanceof SwitchoverCompleted) {
            leadingSinceNanos = decisions.lastNanos();
        }
        if (event instanceof MajorUpgradeAdvanced next && next.primary().isPresent()) {
            upgradedIn = next.epoch();
        }
        if (event instanceof FailoverAbandoned abandoned) {
            if (observed.journal()
                    .filter(state -> state.change().isPresent())
                    .flatMap(ClusterState::suspicion)
                    .isPresent()) {
                tried.remove(abandoned.candidate());
                tried.add(abandoned.candidate());
            }
        } else if (event instanceof LeaderSuspected
                || event instanceof LeaderRecovered
                || event instanceof LeaderPromoted
                || event instanceof FailoverCompleted
                || event instanceof SwitchoverCompleted) {
            tried.clear();
        }
    }

    private boolean isSafeAnyway(FailoverStarted started, Leadership leader) {
        var confirmed = started.candidates().size() == 1
                && leader.epoch().isBefore(keys.getOrDefault(started.to(), Epoch.NONE));
        return started.to().equals(leader.instance()) || confirmed || MostAdvancedDetachedIsPromoted.judges(started);
    }

    private Choice choice(FailoverStarted started, Leadership leader) {
        var ordered = false;
        var forced = false;
        var end = endOfWal(started.evidence());
        for (var evidence : started.evidence()) {
            if (evidence instanceof Evidence.OrderedByOperator order) {
                ordered = true;
                forced = order.forced();
            }
        }
        var state = observed.journal().orElseThrow();
        var restarted = state.suspicion().filter(Suspicion::restartOrdered).isPresent();
        var triedBefore = restarted || (!tried().isEmpty() && tried().getLast().equals(leader.instance()));
        return new Choice(
                started.to(),
                started.candidates(),
                forced || observed.externalUpstream().isPresent()
                        ? Long.MAX_VALUE
                        : state.settings().rpoBytes(),
                ordered,
                false,
                ordered || triedBefore ? Optional.empty() : end,
                ordered || !isOutOfReach(started.evidence())
                        ? 0
                        : Math.max(
                                observed.keyGoneNanos(decisions.lastNanos()),
                                fencedNanos.getOrDefault(leader.instance(), 0L)));
    }

    /** Then only lease expiry or fencing has ended its writes, so a standby's earlier position may be outdated. */
    private static boolean isOutOfReach(List<Evidence> evidence) {
        return evidence.stream().anyMatch(e -> e instanceof Evidence.AgentUnreachable)
                && evidence.stream().anyMatch(e -> e instanceof Evidence.LeaderKeyAbsent);
    }

    private void judge(long atNanos, String writer, Leadership leader, Choice choice) {
        if (decisions.isClockUnreliable(atNanos)) {
            findings.exempted(Invariant.THE_BEST_IS_PROMOTED, "the orchestrator's clock was set");
            return;
        }
        var decided = decisions.lastNanos();
        var complaint = Optional.of("no orchestrator was running");
        for (var orchestrator : observed.receivedReports().orchestratorsOf(writer)) {
            var moments = observed.receivedReports().moments(orchestrator, decisions.certainNanos(), decided);
            complaint = moments.stream()
                            .anyMatch(moment -> complaint(orchestrator, moment, leader, choice)
                                    .isEmpty())
                    ? misquote(orchestrator, decided, choice)
                    : complaint(orchestrator, moments.getLast(), leader, choice);
            if (complaint.isEmpty()) {
                return;
            }
        }
        findings.violated(
                Invariant.THE_BEST_IS_PROMOTED,
                atNanos,
                complaint.orElseThrow() + ", according to the reports that " + writer + " had received");
    }

    private Optional<String> complaint(
            String orchestrator, ReceivedReports.Moment moment, Leadership leader, Choice choice) {
        var wanted = choice.ordered() ? wanted() : Optional.<InstanceId>empty();
        if (wanted.isPresent() && !wanted.get().equals(choice.chosen())) {
            return Optional.of("%s was chosen, but the operator requested %s".formatted(choice.chosen(), wanted.get()));
        }
        if (decisions.wasSurelyUnreachable(choice.chosen(), decisions.lastNanos())) {
            return Optional.of("%s was chosen although it has long been unreachable".formatted(choice.chosen()));
        }
        var words = observed.receivedReports().known(orchestrator, moment);
        var last = words.get(choice.chosen());
        if (last != null && last.atNanos() < choice.notBeforeNanos()) {
            return Optional.of("%s was chosen on a report sent %d ms before the old primary stopped accepting writes"
                    .formatted(choice.chosen(), (choice.notBeforeNanos() - last.atNanos()) / 1_000_000));
        }
        if (choice.planned() && last != null && last.report().cannotBePromoted()) {
            return Optional.of(
                    "%s was chosen although it had reported that it cannot reach etcd".formatted(choice.chosen()));
        }
        var damage = Optional.ofNullable(words.get(choice.chosen()))
                .flatMap(word -> word.report().storage())
                .flatMap(StorageReport::damage);
        if (choice.planned() && damage.isPresent()) {
            return Optional.of(
                    "%s was chosen for a switchover although it had reported damaged WAL".formatted(choice.chosen()));
        }
        var election = election(
                orchestrator,
                moment,
                leader,
                choice.chosen(),
                choice.mayLackBytes(),
                choice.mustHave(),
                choice.planned() ? Lsn.ZERO : forkOf(leader),
                id -> wanted.isEmpty() && couldSurelyLead(id, words, moment.atNanos(), choice.planned()));
        return election.complaint()
                .or(() -> choice.planned() || !knowsWhereItBegan(leader, orchestrator)
                        ? Optional.empty()
                        : election.understated(
                                choice.candidates(),
                                id -> Optional.ofNullable(words.get(id))
                                        .flatMap(word -> word.report().storage())
                                        .flatMap(StorageReport::damage)
                                        .flatMap(WalDamage::readable)));
    }

    /**
     * Whether the journal has the primary's real fork point. After a manual promotion the fork is earlier than
     * recorded, and after an unreported one the journal has the previous timeline.
     */
    private boolean knowsWhereItBegan(Leadership leader, String orchestrator) {
        return timelineOf(leader, orchestrator).equals(leader.timeline())
                && observed.faults().all().stream()
                        .noneMatch(injected ->
                                injected.fault() instanceof Fault.PromotedByHand && injected.hits(leader.instance()));
    }

    /** The primary's real timeline once it has reported that, whatever the journal records. */
    private Timeline timelineOf(Leadership leader, String orchestrator) {
        var writing = observed.timelines().writing(leader.instance());
        return writing != null
                        && !leader.epoch().equals(upgradedIn)
                        && hasSaidToBeOn(writing.timeline(), leader.instance(), orchestrator)
                ? writing.timeline()
                : leader.timeline();
    }

    /**
     * Where the primary's timeline begins. One that was lost before it wrote any WAL has nothing that the others lack.
     */
    private Lsn forkOf(Leadership leader) {
        var writing = observed.timelines().writing(leader.instance());
        return writing == null ? NOWHERE : writing.forkedAt();
    }

    private boolean hasSaidToBeOn(Timeline timeline, InstanceId instance, String orchestrator) {
        return observed.receivedReports()
                .hasReported(
                        orchestrator,
                        instance,
                        report -> report.postgres()
                                .timeline()
                                .filter(timeline::equals)
                                .isPresent(),
                        0,
                        decisions.lastNanos());
    }

    /** The candidate named in the last failover or switchover command. */
    private Optional<InstanceId> wanted() {
        for (var order : observed.faults().commands().reversed()) {
            if (order.command() instanceof ClusterCommand.Failover(var candidate, var _)) {
                return candidate;
            }
            if (order.command() instanceof ClusterCommand.Switchover(var candidate)) {
                return candidate;
            }
        }
        return Optional.empty();
    }

    private boolean couldSurelyLead(
            InstanceId id, SortedMap<InstanceId, ReceivedReports.Received> words, long nowNanos, boolean planned) {
        var word = words.get(id);
        return word != null
                && !observed.forks().missesJoinOf(id)
                && decisions.wasSurelyConnected(id, word, nowNanos)
                && DecisionTiming.hasDiskSpace(word.report().postgres())
                && !(planned && (word.report().cannotBePromoted() || !hasJoined(id)))
                && !(planned && isAutomatic && !streams(word));
    }

    /** An automatic switchover, as in a rollout, needs a streaming successor. */
    private static boolean streams(ReceivedReports.Received word) {
        return word.report()
                .postgres()
                .upstream()
                .filter(PostgresReport.Upstream::streaming)
                .isPresent();
    }

    /** A healthy primary need not switch over to a standby that has only just reconnected. */
    private boolean hasJoined(InstanceId id) {
        return observed.journal()
                .flatMap(state -> state.instance(id))
                .filter(instance -> instance.membership() == Membership.JOINED)
                .isPresent();
    }

    /** A complaint if the event gives a position that was never reported, or marks the wrong candidate. */
    private Optional<String> misquote(String orchestrator, long decidedNanos, Choice choice) {
        for (var verdict : choice.candidates()) {
            var marked = verdict.verdict() == Verdict.CHOSEN;
            if (marked != verdict.instance().equals(choice.chosen())) {
                return Optional.of("%s is marked %s, but %s was chosen"
                        .formatted(verdict.instance(), verdict.verdict(), choice.chosen()));
            }
            var position = verdict.received();
            if (position.isPresent()
                    && !observed.receivedReports()
                            .hasReported(
                                    orchestrator,
                                    verdict.instance(),
                                    report -> position.equals(readableEnd(report)),
                                    decisions.certainNanos(),
                                    decidedNanos)) {
                return Optional.of("%s is recorded with WAL up to %s, which differs from its last report"
                        .formatted(verdict.instance(), position.get()));
            }
        }
        return Optional.empty();
    }

    private static Optional<Lsn> readableEnd(AgentReport report) {
        return report.storage()
                .flatMap(StorageReport::damage)
                .map(WalDamage::readable)
                .orElseGet(report.postgres()::position);
    }
}
