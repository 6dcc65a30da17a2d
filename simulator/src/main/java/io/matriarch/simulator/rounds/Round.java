package io.matriarch.simulator.rounds;

import io.matriarch.simulator.installation.InstallationFailure;
import io.matriarch.simulator.installation.RealTime;
import io.matriarch.simulator.lab.LabHost;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** One operation with one fault while clients write, and the checks afterwards. */
final class Round {

    private static final Duration RECENTLY = Duration.ofSeconds(1);
    private static final int MOST_EXITS = 3;

    private final Testbed bed;
    private final RoundPlan plan;
    private final RealTime time;
    private final LabHost victim;
    private final RoundWaits progress;
    private final RoundOperator commands;
    private final List<RoundViolation> violations = new ArrayList<>();
    private final List<String> exits = new ArrayList<>();
    private String phase = RoundResult.NONE;
    private String fault = RoundResult.NONE;
    private Duration outage = Duration.ZERO;
    private Duration limit;
    private boolean unmanaged;
    private boolean killedPostgres;
    private int discarded;

    Round(Testbed bed, RoundPlan plan) {
        this.bed = bed;
        this.plan = plan;
        time = bed.lab.time();
        limit = bed.lab.settings().rto();
        var primary = bed.primary();
        var standbys =
                bed.lab.hosts().stream().filter(host -> !host.equals(primary)).toList();
        var subject = standbys.getLast();
        victim = switch (plan.victim()) {
            case PRIMARY -> primary;
            case SUBJECT -> subject;
            case STANDBY -> standbys.getFirst();
        };
        progress = new RoundWaits(bed, subject);
        commands = new RoundOperator(bed, plan, progress, subject);
    }

    RoundResult run() throws InterruptedException {
        var began = time.now();
        var before = bed.ledger.writes().size();
        try {
            try (var _ = writers()) {
                progress.requireSettled("before the operation");
                operateWithFault();
            }
            // Before a rollback can hide a write that the upgrade has lost.
            inspect();
            if (violations.isEmpty() && finish()) {
                inspect();
            }
        } catch (InstallationFailure failed) {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            violations.add(new RoundViolation(RoundViolation.Check.STUCK, failed.sentence()));
        }
        return new RoundResult(
                plan.seed(),
                RoundResult.word(plan.scenario()),
                phase,
                fault,
                outage.toMillis(),
                limit.toMillis(),
                unmanaged,
                exits,
                bed.ledger.writes().size() - before + discarded,
                discarded,
                began.instant(),
                violations);
    }

    private void operateWithFault() throws InterruptedException {
        var id = commands.start();
        progress.awaitEvent(plan.trigger());
        time.sleep(plan.delay());
        var operations = bed.control.operations();
        var running = operations.stream()
                .filter(operation -> operation.id().equals(id))
                .findFirst()
                .or(() -> operations.stream().findFirst());
        phase = running.map(Snapshot.Running::phase)
                .orElse(plan.scenario() == Scenario.ADD ? "joining" : RoundResult.NONE);
        limit = Availability.limit(
                limit,
                running.flatMap(operation -> operation.deadline().map(end -> Duration.between(operation.since(), end)))
                        .orElse(Duration.ZERO));
        var struck = time.now();
        var outageWhileManaged = Optional.<Duration>empty();
        try {
            inject(running.map(Snapshot.Running::id).orElse(id));
            if (plan.fault().losesHost()) {
                keepHostAway(struck);
            }
            recover();
            if (bed.control.snapshot().isEmpty()) {
                outageWhileManaged = Optional.of(outageSince(struck));
                recoverUnmanaged();
            }
        } finally {
            outage = outageSince(struck);
            // Plain replication has no failover: restarting an unmanaged primary is its owner's outage.
            var judged = outageWhileManaged
                    .filter(_ -> killedPostgres && plan.victim() == RoundPlan.Victim.PRIMARY)
                    .orElse(outage);
            Availability.check(judged, limit).ifPresent(violations::add);
        }
    }

    private void inject(String operation) throws InterruptedException {
        var name = RoundResult.word(plan.fault());
        var onVictim = "%s %s (%s)".formatted(name, victim, RoundResult.word(plan.victim()));
        killedPostgres =
                plan.fault() == RoundPlan.Fault.HOST_CRASHED || plan.fault() == RoundPlan.Fault.POSTMASTER_KILLED;
        fault = switch (plan.fault()) {
            case HOST_CRASHED -> {
                victim.cut(true);
                victim.crash();
                yield onVictim;
            }
            case HOST_CUT -> {
                victim.cut(true);
                yield onVictim;
            }
            case AGENT_KILLED -> {
                var ran = victim.hasAgent();
                victim.killAgent();
                yield ran ? onVictim : crashInstead();
            }
            case POSTMASTER_KILLED -> victim.killPostmaster() ? onVictim : crashInstead();
            case ORCHESTRATOR_KILLED -> {
                bed.lab.orchestrator().kill();
                bed.lab.orchestrator().start();
                yield name;
            }
            case ABORT -> commands.abort(operation);
        };
    }

    /** The process does not run in this phase, and the round is still to have a fault. */
    private String crashInstead() {
        killedPostgres = true;
        victim.crash();
        victim.boot();
        return "host-rebooted %s (%s)".formatted(victim, RoundResult.word(plan.victim()));
    }

    /** Writes go on when a standby is lost, so the host stays away for longer than a lease even then, unless the operation ends. */
    private void keepHostAway(RealTime.Moment struck) throws InterruptedException {
        var beyondLease = bed.lab.settings().rto().dividedBy(2);
        while (outageSince(struck).compareTo(limit) <= 0
                && bed.control.snapshot().isPresent()) {
            var now = time.ticker().nanos();
            time.sleep(RECENTLY);
            if (bed.ledger.hasWriteAfter(now) && (progress.isPast(struck, beyondLease) || progress.isIdle())) {
                break;
            }
        }
        if (outageSince(struck).compareTo(limit) > 0) {
            bed.control
                    .snapshot()
                    .ifPresent(seen -> violations.add(new RoundViolation(
                            RoundViolation.Check.OUTAGE,
                            "with %s still away: %s; exits offered: %s"
                                    .formatted(
                                            victim,
                                            String.join("; ", seen.unsettled("")),
                                            offeredExits().toList()))));
        }
        victim.cut(false);
        if (plan.fault() == RoundPlan.Fault.HOST_CRASHED) {
            victim.boot();
        }
    }

    /** All hosts are up, so needing an exit is a violation. The exits are still taken, to test them and to check the data. */
    private void recover() throws InterruptedException {
        for (var stuck = progress.settle(); !stuck.isEmpty(); stuck = progress.settle()) {
            var exit =
                    offeredExits().filter(command -> !exits.contains(command)).findFirst();
            if (exit.isEmpty() || exits.size() == MOST_EXITS) {
                throw new InstallationFailure(String.join("; ", stuck) + "; no exit is left");
            }
            exits.add(exit.get());
            violations.add(new RoundViolation(
                    RoundViolation.Check.STUCK,
                    "%s; `%s` exited with %d"
                            .formatted(String.join("; ", stuck), exit.get(), commands.takeExit(exit.get()))));
        }
    }

    private Stream<String> offeredExits() {
        return bed.control.operations().stream()
                .flatMap(operation -> operation.exits().stream())
                .map(Snapshot.Exit::command);
    }

    private void recoverUnmanaged() throws InterruptedException {
        if (!plan.scenario().handsOver()) {
            throw new InstallationFailure("the orchestrator no longer knows the cluster");
        }
        unmanaged = true;
        if ((killedPostgres || !exits.isEmpty()) && victim.ask("select 1").isEmpty()) {
            bed.startPostgres(victim);
        }
        for (var host : bed.lab.hosts()) {
            progress.await("the unmanaged server on " + host, () -> RoundWaits.serves(host));
        }
        progress.awaitWrite();
    }

    private boolean finish() throws InterruptedException {
        try (var _ = writers()) {
            return commands.finish();
        }
    }

    private void inspect() throws InterruptedException {
        var members = bed.control.snapshot().map(progress::running).orElse(bed.lab.hosts());
        var found = Inspection.of(members.stream().map(bed::database).toList(), bed.ledger, commands.discard(), time);
        violations.addAll(found.violations());
        discarded += found.discarded();
    }

    private Writers writers() {
        return new Writers(bed.lab.hosts().stream().map(bed::database).toList(), bed.ledger, time);
    }

    private Duration outageSince(RealTime.Moment start) {
        return Availability.outage(
                bed.ledger.writes(), start.nanos(), time.ticker().nanos());
    }
}
