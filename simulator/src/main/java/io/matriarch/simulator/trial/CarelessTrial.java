package io.matriarch.simulator.trial;

import io.matriarch.core.cluster.RunningOperations;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.leadership.Leadership;
import io.matriarch.protocol.site.SiteRequest;
import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.fault.FaultPlan;
import io.matriarch.simulator.fault.OperatorCommand;
import io.matriarch.simulator.fault.PlannedFault;
import io.matriarch.simulator.history.History;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.invariant.Violation;
import io.matriarch.simulator.node.Node;
import io.matriarch.simulator.runtime.AkkaRuntime;
import io.matriarch.simulator.runtime.EndlessException;
import io.matriarch.simulator.time.RandomSource;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/**
 * A trial of the profile {@code operator}. The steps of the plan happen one after the other. Then all faults end, and the clusters have to become
 * whole: by themselves if nothing was done that can leave a loss to consent to, and otherwise with what {@code list} advises.
 */
final class CarelessTrial {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final Duration BETWEEN_LOOKS = Duration.ofSeconds(10);

    private final AkkaRuntime runtime;
    private final FaultPlan plan;
    private final RandomSource randomSource;
    private final TwoSites sites;
    private final boolean paired;
    private final List<CarelessOperator> operators;
    private final Coverage coverage = new Coverage();
    private final List<Violation> violations = new ArrayList<>();
    private final Map<ClusterName, Long> lastWriteNanos = new TreeMap<>();
    private final SimulatedOperator waiting;
    private CarelessOperator current;
    private boolean mayNeedConsent;
    private int faultsOnHosts;
    private Optional<Map.Entry<CarelessOperator, Timeline>> upstreamAtMissedPromotion = Optional.empty();

    CarelessTrial(
            AkkaRuntime runtime,
            TrialSettings settings,
            FaultPlan plan,
            long seed,
            History.Precision precision,
            History.Listener... extra) {
        this.runtime = runtime;
        this.plan = plan;
        randomSource = new RandomSource(seed);
        paired = plan.commands().contains(OperatorCommand.WITH_TWO_SITES);
        sites = new TwoSites(runtime, settings, plan, randomSource, new History(runtime.time(), precision));
        List.of(extra).forEach(sites.history::listen);
        operators = sites.both.stream()
                .limit(paired || plan.commands().contains(OperatorCommand.WITH_STANDBY_CLUSTER) ? 2 : 1)
                .map(site -> new CarelessOperator(runtime, sites, site))
                .toList();
        current = operators.getFirst();
        waiting = new SimulatedOperator(runtime, current.site);
        for (var site : sites.both) {
            site.history.listen(coverage);
            site.history.listen((at, traceEvent) -> on(site, at, traceEvent));
        }
    }

    TrialResult run(Consumer<World> beforeRun) {
        sites.check(this::violated);
        sites.both.forEach(beforeRun);
        AcknowledgedCommits.watch(sites, this::violated);
        try {
            build();
            var last = Duration.ZERO;
            for (var step : plan.faults()) {
                pass(step.at().minus(last));
                last = step.at();
                take(step);
            }
            pass(BETWEEN_LOOKS);
            operators.forEach(operator -> operator.injection.heal());
            sites.history.note(new TraceEvent.Healed());
            makeWhole();
        } catch (EndlessException endless) {
            violated(Invariant.NO_FLAPPING, "livelock: " + endless.getMessage());
        }
        sites.end();
        return new TrialResult(
                randomSource.seed(),
                plan,
                violations,
                List.of(),
                sites.losses(),
                sites.history.digest(),
                sites.history.length(),
                now(),
                sites.counts(coverage));
    }

    private void on(World site, long at, TraceEvent traceEvent) {
        switch (traceEvent) {
            case TraceEvent.WriteAcknowledged _ -> lastWriteNanos.put(site.spec.name(), at);
            case TraceEvent.FaultBegan began when began.fault().fault() instanceof Fault.OnNodes -> faultsOnHosts++;
            case TraceEvent.FaultEnded ended when ended.fault().fault() instanceof Fault.OnNodes -> faultsOnHosts--;
            case TraceEvent.OrchestratorEnded _ ->
                site.orchestrators.failures().forEach(why -> violated(Invariant.NOTHING_BREAKS, why));
            default -> {}
        }
    }

    private void violated(Invariant invariant, String what) {
        if (violations.stream().noneMatch(known -> known.invariant() == invariant)) {
            violations.add(new Violation(invariant, now(), what));
        }
    }

    private void build() {
        if (paired) {
            sites.connectCouriers();
        }
        for (var operator : operators) {
            operator.site.orchestrators.start();
            operator.applyAgain();
            waiting.runUntil(TIMEOUT, () -> isWhole(operator.site));
        }
        operators.forEach(operator -> operator.site.clients.start());
        // A new cluster has its synchronous standbys by then.
        pass(Duration.ofSeconds(3));
        operators.forEach(CarelessOperator::backUpJournal);
        operators.forEach(CarelessOperator::backUpEtcd);
    }

    private void take(PlannedFault step) {
        if (step.fault() instanceof Fault.Command(var command)) {
            current.site.history.note(new TraceEvent.FaultBegan(step, ""));
            give(command, randomSource.of("step " + step.at()));
            return;
        }
        if (step.fault() instanceof Fault.KeysDeleted) {
            forgets();
        }
        current.injection.happen(step, hosts(step.fault()));
    }

    /** Hosts of the current cluster. Without a primary the leader is the one of the journal, or else the one that has the most WAL. */
    private List<Node> hosts(Fault fault) {
        var site = current.site;
        if (!(fault instanceof Fault.OnNodes on)) {
            return List.of();
        }
        var ranked = ranked(site);
        return switch (on.target()) {
            case ALL -> ranked;
            case LEADER, LEADER_ZONE -> List.of(ranked.getFirst());
            case CANDIDATE, DECIDER, OTHER_ZONE -> List.of(ranked.get(1));
            case STANDBYS -> ranked.subList(1, ranked.size());
            case STANDBY -> List.of(ranked.getLast());
        };
    }

    private static List<Node> ranked(World site) {
        var state = site.state();
        return site.all().stream()
                .sorted(Comparator.<Node, Boolean>comparing(
                                node -> node.postgres().isWritable())
                        .thenComparing(node -> state.isLedBy(node.instance()))
                        .thenComparing(Node::isUp)
                        .thenComparing(node -> node.postgres().position())
                        .reversed())
                .toList();
    }

    private void give(OperatorCommand command, RandomGenerator random) {
        var ranked = ranked(current.site);
        switch (command) {
            case ONE_CLUSTER, WITH_STANDBY_CLUSTER, WITH_TWO_SITES -> {}
            case USE_A -> current = operators.getFirst();
            case USE_B -> current = operators.getLast();
            case HEAL -> operators.forEach(operator -> operator.injection.heal());
            case APPLY -> current.applyOtherParameters();
            case APPLY_AGAIN -> current.applyAgain();
            case APPLY_EARLIER -> current.applyEarlier(random);
            case APPLY_UPSTREAM -> {
                mayNeedConsent = true;
                if (operators.size() > 1) {
                    current.applyUpstream();
                } else {
                    current.applyAgain();
                }
            }
            case PROMOTE -> {
                if (faultsOnHosts > 0 && current.site.state().isStandby() && upstreamAtMissedPromotion.isEmpty()) {
                    upstreamAtMissedPromotion = timelineBeside(current).map(timeline -> Map.entry(current, timeline));
                }
                current.promote();
            }
            case REMOVE -> {
                forgets();
                current.remove(false);
            }
            case REBUILD -> {
                mayNeedConsent = true;
                current.rebuild();
            }
            case BACK_UP_JOURNAL -> installation().forEach(CarelessOperator::backUpJournal);
            case RESTORE_JOURNAL, EMPTY_JOURNAL -> replaceJournal(command == OperatorCommand.EMPTY_JOURNAL);
            case RESTORE_ETCD -> current.restoreEtcd();
            case FORCE_FAILOVER -> mayNeedConsent |= current.give(new ClusterCommand.Failover(Optional.empty(), true));
            case FOLLOW_ADVICE -> mayNeedConsent |= followOne(current, current.advice(), random);
            case SITE_SWITCHOVER, SITE_DISASTER -> changeDirection(command == OperatorCommand.SITE_DISASTER);
            default ->
                new PlannedCommands(current.site)
                        .give(
                                command,
                                ranked.getFirst().instance(),
                                ranked.getLast().instance());
        }
    }

    /** Decisions are about to be forgotten. Only members that have failed or not rejoined yet, and a promoted cluster, depend on them. */
    private void forgets() {
        mayNeedConsent |= faultsOnHosts > 0
                || !areWhole()
                || (operators.size() > 1 && !sites.both.getLast().state().isStandby());
    }

    /** Two sites share a journal; a standby cluster has an orchestrator of its own. */
    private List<CarelessOperator> installation() {
        return paired ? operators : List.of(current);
    }

    private void replaceJournal(boolean empty) {
        forgets();
        installation().forEach(operator -> operator.site.orchestrators.crashAll());
        pass(Duration.ofSeconds(1));
        installation().forEach(operator -> operator.replaceJournal(empty));
        installation().forEach(operator -> operator.site.orchestrators.restartAll());
    }

    private void changeDirection(boolean byForce) {
        var to = operators.getFirst().site.state().isStandby() ? operators.getFirst() : operators.getLast();
        var from = to == operators.getFirst() ? operators.getLast() : operators.getFirst();
        if (byForce) {
            mayNeedConsent = true;
            var mend = sites.partition();
            pass(Duration.ofSeconds(5));
            to.promoteByForce();
            pass(Duration.ofSeconds(5));
            mend.run();
        } else if (to.give(new ClusterCommand.Site(new SiteRequest.Check(false), false))) {
            from.give(new ClusterCommand.Site(new SiteRequest.Demote(true, false), false));
        }
    }

    private static boolean followOne(CarelessOperator operator, List<ClusterCommand> advice, RandomGenerator random) {
        if (!advice.isEmpty()) {
            operator.follow(advice.get(random.nextInt(advice.size())));
        }
        return !advice.isEmpty();
    }

    /** Advice is followed once it has been shown twice in a row. */
    private void makeWhole() {
        var random = randomSource.of("advice");
        var healed = now();
        var shown = new TreeMap<ClusterName, List<ClusterCommand>>();
        while (violations.isEmpty() || shown.isEmpty()) {
            operators.forEach(CarelessOperator::applyIfNeeded);
            var since = now();
            if (waiting.runUntil(BETWEEN_LOOKS, () -> areWhole() && haveWrittenSince(since))) {
                return;
            }
            if (now() - healed > TIMEOUT.toNanos()) {
                violated(Invariant.CONVERGES_AFTER_HEALING, "the advice has not made the clusters whole: " + list());
            }
            if (mayNeedConsent
                    && sites.both.stream().allMatch(site -> site.state().isStandby())) {
                // Each was declared a standby of the other.
                operators.getFirst().promoteByAnyMeans();
            }
            for (var operator : operators) {
                var advice = operator.advice();
                var before = Optional.ofNullable(shown.put(operator.site.spec.name(), advice));
                var lasting = before.orElse(List.of()).stream()
                        .filter(advice::contains)
                        .toList();
                if (!mayNeedConsent && !mayHaveFollowedFormerUpstream() && !lasting.isEmpty()) {
                    violated(Invariant.CONVERGES_AFTER_HEALING, "an operator is needed without a reason: " + list());
                }
                followOne(operator, lasting, random);
            }
        }
    }

    /** A member that has missed a promotion may follow the former upstream to a new timeline, of which that decision knew nothing. */
    private boolean mayHaveFollowedFormerUpstream() {
        return upstreamAtMissedPromotion
                .filter(then -> !timelineBeside(then.getKey()).equals(Optional.of(then.getValue())))
                .isPresent();
    }

    private Optional<Timeline> timelineBeside(CarelessOperator operator) {
        return operators.stream()
                .filter(other -> !other.equals(operator))
                .findFirst()
                .flatMap(other -> other.site.state().leader())
                .map(Leadership::timeline);
    }

    private String list() {
        return operators.stream().map(CarelessOperator::list).collect(Collectors.joining("; "));
    }

    private boolean haveWrittenSince(long nanos) {
        return sites.both.stream()
                .filter(site -> TwoSites.primary(site).isPresent())
                .allMatch(site -> lastWriteNanos.getOrDefault(site.spec.name(), 0L) > nanos);
    }

    private boolean areWhole() {
        return operators.stream().allMatch(operator -> isWhole(operator.site));
    }

    /** Its leader is a primary or streams from the other cluster's, all other members stream from the leader, and no operation runs. */
    private boolean isWhole(World site) {
        var upstream = TwoSites.primary(sites.other(site)).map(Node::instance);
        return site.holder()
                .filter(leader -> leader.postgres().isWritable()
                        || upstream.filter(leader.postgres()::isStreamingFrom).isPresent())
                .filter(leader -> site.all().stream()
                        .allMatch(node -> node == leader || node.postgres().isStreamingFrom(leader.instance())))
                .filter(leader -> {
                    var state = site.state();
                    return state.isLedBy(leader.instance())
                            && !state.isOutdated()
                            && state.isStandby() != leader.postgres().isWritable()
                            && RunningOperations.ids(state, sites.time.instant())
                                    .isEmpty();
                })
                .isPresent();
    }

    private void pass(Duration length) {
        runtime.runUntil(now() + length.toNanos());
    }

    private long now() {
        return sites.time.nowNanos();
    }
}
