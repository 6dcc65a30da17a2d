package io.matriarch.simulator.live;

import io.matriarch.agent.postgres.TimelineHistory;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.simulator.check.Checkers;
import io.matriarch.simulator.fault.FaultPlan;
import io.matriarch.simulator.fault.PlannedFault;
import io.matriarch.simulator.history.Bounds;
import io.matriarch.simulator.history.History;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.installation.InstallationFailure;
import io.matriarch.simulator.installation.RealTime.Moment;
import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.invariant.Violation;
import io.matriarch.simulator.lab.Lab;
import io.matriarch.simulator.lab.LabHost;
import io.matriarch.simulator.live.LiveTrace.TimedEvent;
import io.matriarch.simulator.trial.Coverage;
import io.matriarch.simulator.trial.TrialResult;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/**
 * Runs trials on one real cluster, one after the other: injects the planned faults while clients write, heals them,
 * waits for the recovery, and checks the trace.
 */
public final class LiveTrial implements AutoCloseable {

    private static final String PERSISTENCE_ID = "cluster|";
    private static final Duration FIRST_WRITE = Duration.ofSeconds(10);

    /** The effect of a fault shows within this time, which exceeds a health check plus a report. */
    private static final Duration SETTLING = Duration.ofSeconds(4);

    /** How long the cluster has to be healthy without a break. */
    private static final Duration STEADY = Duration.ofSeconds(1);

    private static final Duration POLL = Duration.ofMillis(100);
    private static final Duration REPLAYED = Duration.ofSeconds(10);

    private final Lab lab;
    private final Duration timeout;
    private final JournalReader journal;
    private final LeaderKeyRecorder key;
    private final AtomicLong numbers = new AtomicLong();

    /**
     * The cluster has to be healthy.
     *
     * @param timeout how long its recovery may take
     */
    public LiveTrial(Lab lab, Duration timeout) {
        this.lab = lab;
        this.timeout = timeout;
        this.journal = new JournalReader(lab.api(), PERSISTENCE_ID + lab.cluster());
        this.key = new LeaderKeyRecorder(lab);
        LiveClients.prepare(lab, writable().orElseThrow(() -> new InstallationFailure("no instance accepts writes")));
    }

    /**
     * Runs one trial.
     *
     * @param seed only identifies the trial
     * @param listeners receive all events after the trial
     * @throws InstallationFailure if the lab itself fails
     */
    public LiveResult run(FaultPlan plan, long seed, History.Listener... listeners) throws InterruptedException {
        journal.readNew();
        return new Run(plan, seed, List.of(listeners)).run();
    }

    /** Leaves the lab running. */
    @Override
    public void close() {
        key.close();
    }

    private Optional<LabHost> writable() {
        return lab.hosts().stream()
                .filter(host -> host.ask("select pg_is_in_recovery()").equals(Optional.of("f")))
                .findFirst();
    }

    private final class Run {
        private final FaultPlan plan;
        private final long seed;
        private final List<History.Listener> listeners;
        private final List<Violation> violations = new ArrayList<>();
        private final Coverage coverage = new Coverage();
        private final Checkers checkers = Checkers.fromOutside(Bounds.of(lab.settings()), violations::add);
        private final WriteDurabilityCheck kept =
                new WriteDurabilityCheck(lab.settings().rpoBytes(), violations::add);
        private final Moment began = lab.time().now();
        private final LiveTrace observations = new LiveTrace(lab.time().ticker());
        private final LiveTrace inside = observations.beside();
        private final LiveClients clients = new LiveClients(lab, numbers, observations, inside);
        private final LiveInjection injection = new LiveInjection(lab, clients, observations);
        private final long firstWrite = numbers.get() + 1;
        private long wholeNanos;
        private long healedNanos;
        private boolean isWhole;

        Run(FaultPlan plan, long seed, List<History.Listener> listeners) {
            this.plan = plan;
            this.seed = seed;
            this.listeners = listeners;
            checkers.preload(journal.all());
        }

        LiveResult run() throws InterruptedException {
            try {
                key.tell(observations);
                clients.start();
                if (!lab.time().await(FIRST_WRITE, () -> clients.leader().isPresent())) {
                    throw new InstallationFailure("the clients cannot write, before any fault was injected");
                }
                observations.note(new TraceEvent.Built());
                injectFaults();
                awaitRecovery();
            } finally {
                clients.stop();
            }
            observations.note(new TraceEvent.TrialEnded());
            return judge();
        }

        /** The start or end of a fault. */
        private record Due(Duration at, Runnable what) {}

        private void injectFaults() throws InterruptedException {
            var start = observations.nowNanos();
            var due = plan.faults().stream()
                    .filter(fault -> Feasibility.obstacle(fault).isEmpty())
                    .flatMap(this::ofFault)
                    .sorted(Comparator.comparing(Due::at))
                    .toList();
            for (var next : due) {
                var wait = start + next.at().toNanos() - observations.nowNanos();
                if (wait > 0) {
                    lab.time().sleep(Duration.ofNanos(wait));
                }
                next.what().run();
            }
            injection.heal();
            healedNanos = observations.nowNanos();
            observations.note(new TraceEvent.Healed());
        }

        private Stream<Due> ofFault(PlannedFault fault) {
            return Stream.of(
                    new Due(fault.at(), () -> injection.begin(fault)),
                    new Due(fault.until(), () -> injection.end(fault)));
        }

        private void awaitRecovery() throws InterruptedException {
            injection.finish();
            wholeNanos = healedNanos;
            while (observations.nowNanos() - healedNanos < timeout.toNanos()) {
                lab.time().sleep(POLL);
                var now = observations.nowNanos();
                if (!lab.isHealthy()) {
                    wholeNanos = observations.nowNanos();
                } else if (now - healedNanos > SETTLING.toNanos() && now - wholeNanos > STEADY.toNanos()) {
                    isWhole = true;
                    return;
                }
            }
        }

        private LiveResult judge() throws InterruptedException {
            try {
                journal.readNew()
                        .forEach(event -> observations.noteAt(
                                began.until(event.event().at()).toNanos(), event));
            } catch (InstallationFailure silent) {
                isWhole = false;
            }
            var truth = LiveFinalState.of(lab, journal.events());
            var seen = observations.inOrder();
            for (var one : seen) {
                checkers.on(one.atNanos(), one.traceEvent());
                coverage.on(one.atNanos(), one.traceEvent());
            }
            checkers.end(truth);
            if (!isWhole && violations.isEmpty()) {
                violated(
                        Invariant.CONVERGES_AFTER_HEALING,
                        "not recovered %d s after the last fault ended".formatted(timeout.toSeconds()));
            }
            judgeInside(truth);
            judgeData(observations.inOrderWith(inside));
            judgeJournal();
            for (var listener : listeners) {
                seen.forEach(one -> listener.on(one.atNanos(), one.traceEvent()));
            }
            return new LiveResult(result(seen), notDone(), isWhole);
        }

        /** Checks the local clients' events for two writable servers, one of which remote clients cannot reach. */
        private void judgeInside(LiveFinalState truth) {
            if (violations.stream().anyMatch(Run::isOfTwoWriters)) {
                return;
            }
            var all = Checkers.fromOutside(Bounds.of(lab.settings()), violation -> {
                if (isOfTwoWriters(violation)) {
                    violations.add(violation);
                }
            });
            all.preload(journal.all());
            observations.inOrderWith(inside).forEach(one -> all.on(one.atNanos(), one.traceEvent()));
            all.end(truth);
        }

        private static boolean isOfTwoWriters(Violation violation) {
            return violation.invariant() == Invariant.NO_WRITE_ON_AN_OLD_TIMELINE;
        }

        private void judgeData(List<TimedEvent> seen) throws InterruptedException {
            var leader = writable();
            if (leader.isEmpty()) {
                return;
            }
            var found = writes(leader.get());
            kept.judge(seen, found, history(leader.get()));
            for (var host : lab.hosts()) {
                if (isWhole && !lab.time().await(REPLAYED, () -> writes(host).equals(found))) {
                    violated(
                            Invariant.CONVERGES_AFTER_HEALING,
                            "the rows of %s differ from those of %s: %s"
                                    .formatted(host, leader.get(), difference(host, found)));
                }
            }
        }

        private Set<Long> writes(LabHost host) {
            try {
                return LiveClients.writesOn(lab, host, firstWrite, numbers.get());
            } catch (SQLException noAnswer) {
                return Set.of();
            }
        }

        private String difference(LabHost host, Set<Long> found) {
            var here = writes(host);
            var missing = new HashSet<>(found);
            missing.removeAll(here);
            var more = new HashSet<>(here);
            more.removeAll(found);
            return "%d missing, %d extra".formatted(missing.size(), more.size());
        }

        private TimelineHistory history(LabHost leader) {
            return leader.ask("select ('x' || substr(pg_walfile_name(pg_current_wal_lsn()), 1, 8))::bit(32)::int")
                    .map(Integer::valueOf)
                    .flatMap(timeline -> leader.timelineHistory(timeline)
                            .map(text -> TimelineHistory.parse(new Timeline(timeline), text)))
                    .orElseGet(TimelineHistory::first);
        }

        private void judgeJournal() {
            try {
                var verification = lab.api().verify();
                if (!verification.holds()) {
                    violated(
                            Invariant.REPLAY_IS_LIVE_STATE,
                            "replaying %d events gives a different state: %s"
                                    .formatted(verification.sequence(), verification.differences()));
                }
            } catch (InstallationFailure silent) {
                violated(Invariant.CONVERGES_AFTER_HEALING, silent.sentence());
            }
        }

        private void violated(Invariant invariant, String what) {
            violations.add(new Violation(invariant, observations.nowNanos(), what));
        }

        private TrialResult result(List<TimedEvent> seen) {
            var counts = new TreeMap<>(coverage.counts());
            checkers.exempted().forEach((reason, often) -> counts.put(TrialResult.EXEMPTED + reason, often));
            return new TrialResult(
                    seed,
                    plan,
                    violations,
                    checkers.outages(),
                    kept.losses(),
                    0,
                    seen.size(),
                    observations.nowNanos(),
                    counts,
                    Duration.ofNanos(wholeNanos - healedNanos),
                    Optional.empty());
        }

        private List<String> notDone() {
            return plan.faults().stream()
                    .flatMap(fault -> Feasibility.obstacle(fault).stream()
                            .map(why -> fault.fault().word() + ": " + why))
                    .distinct()
                    .toList();
        }
    }
}
